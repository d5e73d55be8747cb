/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.shard.node;

import org.jspecify.annotations.NullMarked;
