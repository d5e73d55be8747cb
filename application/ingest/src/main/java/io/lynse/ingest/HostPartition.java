package io.lynse.ingest;

import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;

/** Selects the home group of a log event by the 32-bit FNV-1a hash of its host. */
final class HostPartition {
    private static final int OFFSET_BASIS = 0x811C9DC5;
    private static final int PRIME = 16_777_619;

    private HostPartition() {}

    /** Returns the event's partition. An event without a host hashes as the empty string. */
    static int of(LogEvent event, int partitionCount) {
        LogEvent.Field host = event.find(LogEvent.HOST);
        return of(
                host == null ? null : new TextSlice(host.bytes(), host.offset(), host.length()),
                partitionCount);
    }

    static int of(@Nullable TextSlice host, int partitionCount) {
        int hash = OFFSET_BASIS;
        if (host != null) {
            for (int i = 0; i < host.length(); i++)
                hash = (hash ^ (host.bytes()[host.offset() + i] & 0xFF)) * PRIME;
        }
        return Integer.remainderUnsigned(hash, partitionCount);
    }
}
