package io.lynse.shard.replica;

import io.lynse.storage.apply.ReplicatedLog;

/** A log and the replication state that belongs to it. Installing a snapshot replaces the whole session. Except for the log, it is confined to the driver thread. */
record OwnCopy(ReplicatedLog log, OpenEntry open, Followers followers) {

    static OwnCopy of(ReplicatedLog log) {
        return new OwnCopy(log, new OpenEntry(log), new Followers(log));
    }
}
