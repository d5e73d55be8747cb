package io.lynse.shard.entry;

import com.google.protobuf.MessageLite;

import io.lynse.memory.RequestMemory;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.EntryType;

import java.nio.ByteBuffer;

/** An encoded entry that has not been appended to the log yet. */
public record EncodedEntry(int type, int version, ByteBuffer payload) {

    /** The entry version that this build reads and writes. */
    public static final int VERSION = 1;

    /**
     * Encodes an entry.
     *
     * @param memory the request memory from which the payload is allocated
     */
    public static EncodedEntry of(EntryType type, BulkMessage message, RequestMemory memory) {
        ByteBuffer payload = memory.allocate(message.size());
        message.writeTo(payload);
        return new EncodedEntry(type.getNumber(), VERSION, payload.flip());
    }

    /** Encodes an entry without a memory limit. */
    public static EncodedEntry of(EntryType type, MessageLite message) {
        return of(type, new BulkMessage(message), RequestMemory.unbounded());
    }
}
