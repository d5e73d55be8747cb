/** Tests of shard groups with real logs, disks and gRPC, all in one process. */
@NullMarked
package io.lynse.tests.replication;

import org.jspecify.annotations.NullMarked;
