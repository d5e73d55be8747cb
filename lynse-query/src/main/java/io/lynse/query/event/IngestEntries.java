package io.lynse.query.event;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.IdempotencyKey;
import io.lynse.model.RequestDigest;
import io.lynse.model.RequestId;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.StreamBatch;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Builds the log entries of one ingest request, and counts the events that are stored. Thread-safe.
 *
 * <p>With an idempotency key, a write id depends only on the key, the shard and the part number, so
 * a retry through any node produces the same ids.
 */
public final class IngestEntries {
    private final long arrivalMillis;
    private final long blockBytesMax;
    private final @Nullable IdempotencyKey key;
    private final long digest;
    private final long totalEvents;
    private final AtomicLong storedEvents = new AtomicLong();

    /**
     * Prepares a request.
     *
     * @param requestDigest identifies the content of a request that has a key
     * @param blockBytesMax the raw bytes at which a stream's block is sealed
     */
    public IngestEntries(
            List<IngestPart> parts,
            long arrivalMillis,
            @Nullable IdempotencyKey key,
            long requestDigest,
            long blockBytesMax) {
        this.arrivalMillis = arrivalMillis;
        this.blockBytesMax = blockBytesMax;
        this.key = key;
        this.digest = key == null ? 0 : digest(requestDigest, parts);
        this.totalEvents = parts.stream().mapToLong(IngestEntries::events).sum();
    }

    /**
     * The digest also covers how the request was split. If a group was added before a retry, a
     * write id would stand for other events, and a cached result would acknowledge events that are
     * not stored.
     */
    private static long digest(long requestDigest, List<IngestPart> parts) {
        int[] split =
                parts.stream()
                        .sorted(
                                Comparator.comparingInt(IngestPart::shard)
                                        .thenComparingInt(IngestPart::number))
                        .flatMapToInt(part -> IntStream.of(part.shard(), events(part)))
                        .toArray();
        return RequestDigest.ofPart(requestDigest, split);
    }

    private static int events(IngestPart part) {
        return part.streams().stream().mapToInt(IngestPart.StreamEvents::count).sum();
    }

    /** Returns the id under which a coordinator claims the key, or empty if there is no key. */
    public Optional<RequestId> claim() {
        return Optional.ofNullable(key)
                .map(given -> new RequestId(given.streamWriteId("claim"), digest));
    }

    /**
     * Returns the {@code AppendEvents} message of a part. Without a key, each call draws a random
     * write id, so all attempts must send the same message.
     */
    public BulkMessage append(IngestPart part) {
        var entry =
                AppendEvents.newBuilder()
                        .setWriteId(ByteString.copyFrom(writeId(part)))
                        .setRequestDigest(digest)
                        .setArrivalMillis(arrivalMillis)
                        .setBlockBytesMax(blockBytesMax);
        for (IngestPart.StreamEvents events : part.streams()) {
            // Protobuf may read a wrapped buffer by its address, which is unsafe for request
            // memory.
            ByteBuffer batch = events.batch().duplicate();
            entry.addStreams(
                    StreamBatch.newBuilder()
                            .setStream(events.stream())
                            .setEvents(
                                    batch.hasArray()
                                            ? UnsafeByteOperations.unsafeWrap(batch)
                                            : ByteString.copyFrom(batch)));
        }
        return new BulkMessage(entry.build());
    }

    private byte[] writeId(IngestPart part) {
        if (key != null)
            return key.streamWriteId("part " + part.number() + " of shard " + part.shard());
        UUID id = UUID.randomUUID();
        return ByteBuffer.allocate(RequestId.WRITE_ID_BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }

    /** Records that a shard group has acknowledged the part. */
    public void markStored(IngestPart part) {
        storedEvents.addAndGet(events(part));
    }

    /**
     * Returns the error of the whole request.
     *
     * @param causes the errors of the failed parts, at least one
     * @return the first cause if nothing was stored; otherwise an error that says what was stored
     */
    public LynseException failure(List<LynseError> causes) {
        long stored = storedEvents.get();
        Optional<LynseError> inDoubt =
                causes.stream().filter(LynseError.OutcomeUnknown.class::isInstance).findFirst();
        LynseError cause = inDoubt.orElse(causes.getFirst());
        if (stored == 0 && inDoubt.isEmpty()) return new LynseException(cause);
        String progress =
                "%d of %d events were stored%s"
                        .formatted(
                                stored,
                                totalEvents,
                                inDoubt.isPresent() ? ", and more may have been" : "");
        return new LynseException(
                switch (cause) {
                    // A retry would fail again, so the error must remain a client error.
                    case LynseError.InvalidArgument(String field, String reason) ->
                            LynseError.invalid(field, progress + ": " + reason);
                    case LynseError.Conflict _, LynseError.KeyReused _ ->
                            new LynseError.Conflict(progress + ": " + cause.message());
                    default ->
                            new LynseError.OutcomeUnknown(
                                    progress
                                            + ": "
                                            + cause.message()
                                            + ". "
                                            + (key == null
                                                    ? "A retry stores these events again, because"
                                                            + " the request has no Idempotency-Key."
                                                    : "Retry with the same Idempotency-Key to store"
                                                            + " the rest."));
                });
    }
}
