/** Bad examples for the architecture rules. */
@NullMarked
package io.lynse.tests.architecture.bad.shard.metadata.raft;

import org.jspecify.annotations.NullMarked;
