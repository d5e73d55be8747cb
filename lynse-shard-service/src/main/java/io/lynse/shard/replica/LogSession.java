package io.lynse.shard.replica;

import io.lynse.storage.apply.ReplicatedLog;

/**
 * A log and the replication state that belongs to it. Installing a checkpoint replaces the whole
 * session. Except for the log, it is confined to the member loop.
 */
record LogSession(ReplicatedLog log, PartialEntry partialEntry, FollowerRetention followers) {

    static LogSession of(ReplicatedLog log) {
        return new LogSession(log, new PartialEntry(log), new FollowerRetention(log));
    }
}
