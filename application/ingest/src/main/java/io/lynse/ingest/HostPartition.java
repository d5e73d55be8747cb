package io.lynse.ingest;

import io.lynse.events.model.LogEvent;

/** Selects the home group of a log event by the 32-bit FNV-1a hash of its host. */
final class HostPartition {
    private static final int OFFSET_BASIS = 0x811C9DC5;
    private static final int PRIME = 16_777_619;

    private HostPartition() {}

    /** Returns the event's partition. An event without a host hashes as the empty string. */
    static int of(LogEvent event, int partitionCount) {
        int hash = OFFSET_BASIS;
        LogEvent.Field host = event.find(LogEvent.HOST);
        if (host != null) {
            for (int i = 0; i < host.length(); i++)
                hash = (hash ^ (host.bytes()[host.offset() + i] & 0xFF)) * PRIME;
        }
        return Integer.remainderUnsigned(hash, partitionCount);
    }
}
