/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.shard.grpc;

import org.jspecify.annotations.NullMarked;
