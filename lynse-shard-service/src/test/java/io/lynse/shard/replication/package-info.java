/** Table and scenario tests for the rules of the replication protocol. */
@NullMarked
package io.lynse.shard.replication;

import org.jspecify.annotations.NullMarked;
