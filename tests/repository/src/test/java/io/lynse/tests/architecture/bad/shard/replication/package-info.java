/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.shard.replication;

import org.jspecify.annotations.NullMarked;
