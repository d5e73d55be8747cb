/** Bad examples for the border rules. */
@NullMarked
package io.lynse.tests.architecture.bad.shard.metadata.raft;

import org.jspecify.annotations.NullMarked;
