package io.lynse.shard.database;

import com.google.protobuf.MessageLite;

import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.RequestId;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.entry.EntryWriter;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ApplyResult.Result;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.EntryType;

import java.nio.ByteBuffer;
import java.util.UUID;

/** Appends the log entries of a standalone node, which orders its own writes. */
final class StandaloneEntries {

    private final EntryWriter writer;

    StandaloneEntries(EntryWriter writer) {
        this.writer = writer;
    }

    /**
     * Appends an entry and waits until it is applied. Throws the error if the entry is rejected.
     */
    Result apply(EntryType type, MessageLite message, Deadline deadline) {
        return apply(type, new BulkMessage(message), RequestMemory.unbounded(), deadline);
    }

    /**
     * Appends an entry that is encoded into request memory, and waits until it is applied.
     *
     * @param memory holds the entry until it is applied, which may be after the request has timed
     *     out
     */
    Result apply(EntryType type, BulkMessage message, RequestMemory memory, Deadline deadline) {
        Result result =
                writer.write(EncodedEntry.of(type, message, memory), memory, deadline).result();
        if (result instanceof ApplyResult.Rejected(var error)) throw new LynseException(error);
        return result;
    }

    /** Returns a random id for a request without an idempotency key. */
    static RequestId randomRequestId() {
        UUID id = UUID.randomUUID();
        byte[] bytes =
                ByteBuffer.allocate(RequestId.WRITE_ID_BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits())
                        .array();
        return new RequestId(bytes, 0);
    }

    static <R extends Result> R expect(Class<R> type, Result result) {
        if (type.isInstance(result)) return type.cast(result);
        throw new IllegalStateException(
                "expected " + type.getSimpleName() + " but the apply result is " + result);
    }
}
