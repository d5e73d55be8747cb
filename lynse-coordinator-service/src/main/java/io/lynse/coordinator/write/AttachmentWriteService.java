package io.lynse.coordinator.write;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.routing.RowPartition;
import io.lynse.coordinator.shardclient.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.Condition;
import io.lynse.model.Deadline;
import io.lynse.model.FormatLevel;
import io.lynse.model.IdempotencyKey;
import io.lynse.model.Ids;
import io.lynse.model.RequestDigest;
import io.lynse.model.RequestId;
import io.lynse.model.Vectors;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.AttachmentRules;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.change.CostlyFilter;
import io.lynse.model.cluster.ShardGroupId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Attaches vectors to rows, deletes rows by filter, and writes blobs. Retries, idempotency keys and
 * partial writes are those of {@link WriteService}.
 */
public final class AttachmentWriteService {
    private final WriteService writes;
    private final FormatGate gate;

    public AttachmentWriteService(WriteService writes, FormatGate gate) {
        this.writes = writes;
        this.gate = gate;
    }

    /**
     * Replaces sparse vectors.
     *
     * @param requireRows throws if an id does not exist. It runs only if several groups are
     *     involved, because one group applies its part atomically.
     */
    public void attachSparse(
            CollectionImage collection,
            AttachmentBatch.Sparse batch,
            @Nullable IdempotencyKey key,
            Runnable requireRows,
            RequestMemory memory,
            Deadline deadline) {
        AttachmentRules.check(batch, collection.elementType());
        attach(
                collection,
                batch,
                key,
                requireRows,
                memory,
                deadline,
                (part, request) ->
                        OutgoingEntry.attachSparse(
                                collection.id(),
                                new AttachmentBatch.Sparse(
                                        batch.ids().pick(part.rows()),
                                        Arrays.stream(part.rows())
                                                .mapToObj(batch.vectors()::get)
                                                .toList()),
                                request));
    }

    /**
     * Adds vectors in a named field.
     *
     * @param requireRows as for {@link #attachSparse}
     */
    public void attachNamed(
            CollectionImage collection,
            VectorField field,
            AttachmentBatch.Named batch,
            @Nullable IdempotencyKey key,
            Runnable requireRows,
            RequestMemory memory,
            Deadline deadline) {
        Vectors vectors = batch.vectors();
        if (vectors.count() > 0 && vectors.dimension() != field.dimension()) {
            throw new LynseException(
                    LynseError.invalid(
                            "vectors",
                            "Dimension mismatch: expected "
                                    + field.dimension()
                                    + ", got "
                                    + vectors.dimension()));
        }
        AttachmentRules.check(batch, field.elementType());
        attach(
                collection,
                batch,
                key,
                requireRows,
                memory,
                deadline,
                (part, request) ->
                        OutgoingEntry.attachNamed(
                                collection.id(),
                                new AttachmentBatch.Named(
                                        batch.ids().pick(part.rows()),
                                        field.name(),
                                        pick(vectors, part.rows(), memory)),
                                field.elementType(),
                                request));
    }

    private void attach(
            CollectionImage collection,
            AttachmentBatch batch,
            @Nullable IdempotencyKey key,
            Runnable requireRows,
            RequestMemory memory,
            Deadline deadline,
            BiFunction<RowPartition.Part, RequestId, OutgoingEntry> entries) {
        if (batch.ids().size() == 0) return;
        List<RowPartition.Part> parts =
                partition(collection, batch.ids(), FormatLevel.ATTACHMENTS, deadline);
        if (parts.size() > 1) {
            WritePreparation.step(
                    () -> {
                        requireRows.run();
                        return true;
                    });
        }
        KeyedRequest keyed =
                key == null
                        ? null
                        : new KeyedRequest(collection.id(), key, RequestDigest.of(batch));
        PartWriteIds writeIds = writes.claimKey(collection, keyed, deadline);
        WriteService.throwIfFailed(
                writes.sendParts(parts, writeIds, entries, memory, deadline), batch.ids());
    }

    /** Deletes those of the given rows that match the filter, and returns their number. */
    public long deleteMatching(
            CollectionImage collection, Ids ids, Condition where, Deadline deadline) {
        if (ids.size() == 0) return 0;
        List<PartOutcome> outcomes =
                sendDeleteMatching(collection, ids, where, deadline).stream()
                        .map(
                                outcome ->
                                        repeatIfCostly(
                                                outcome,
                                                ids,
                                                part -> {
                                                    List<PartOutcome> repeated =
                                                            sendDeleteMatching(
                                                                    collection,
                                                                    part,
                                                                    where,
                                                                    deadline);
                                                    WriteService.throwIfFailed(repeated, part);
                                                    return repeated.getFirst().changed();
                                                }))
                        .toList();
        WriteService.throwIfFailed(outcomes, ids);
        return outcomes.stream().mapToLong(PartOutcome::changed).sum();
    }

    /** Repeats only the rows of the group that refused them, so that the count stays exact. */
    private static PartOutcome repeatIfCostly(
            PartOutcome outcome, Ids ids, ToLongFunction<Ids> write) {
        LynseError error = outcome.error();
        if (error == null || !CostlyFilter.isRefusal(error)) return outcome;
        try {
            long changed = CostlyFilter.writeInParts(ids.pick(outcome.part().rows()), write);
            return new PartOutcome(outcome.part(), null, changed);
        } catch (LynseException failed) {
            return new PartOutcome(outcome.part(), failed.error());
        }
    }

    private List<PartOutcome> sendDeleteMatching(
            CollectionImage collection, Ids ids, Condition where, Deadline deadline) {
        return writes.sendParts(
                partition(collection, ids, where.formatLevel(), deadline),
                _ -> writes.randomRequestId(),
                (part, request) ->
                        OutgoingEntry.deleteMatching(
                                collection.id(), ids.pick(part.rows()), where, request),
                RequestMemory.unbounded(),
                deadline);
    }

    public void writeBlob(
            CollectionImage collection, String key, ByteBuffer content, Deadline deadline) {
        sendBlobEntry(
                collection,
                key,
                OutgoingEntry.writeBlob(collection.id(), key, content, writes.randomRequestId()),
                deadline);
    }

    /** Deletes a blob, and returns whether it existed. */
    public boolean deleteBlob(CollectionImage collection, String key, Deadline deadline) {
        return sendBlobEntry(
                        collection,
                        key,
                        OutgoingEntry.deleteBlob(collection.id(), key, writes.randomRequestId()),
                        deadline)
                > 0;
    }

    private long sendBlobEntry(
            CollectionImage collection, String key, OutgoingEntry entry, Deadline deadline) {
        ShardGroupId group = RowPartition.groupOfBlob(collection, key);
        gate.requireForEntries(FormatLevel.ATTACHMENTS, Set.of(group), deadline);
        return writes.send(group, entry, deadline);
    }

    /** Splits the ids by group, and checks that each of those groups supports the entries. */
    private List<RowPartition.Part> partition(
            CollectionImage collection, Ids ids, int level, Deadline deadline) {
        List<RowPartition.Part> parts = RowPartition.of(collection, ids);
        gate.requireForEntries(
                level,
                parts.stream().map(RowPartition.Part::group).collect(Collectors.toSet()),
                deadline);
        return parts;
    }

    private static Vectors pick(Vectors vectors, int[] rows, RequestMemory memory) {
        if (rows.length == vectors.count()) return vectors;
        ByteBuffer data = memory.allocate((long) rows.length * vectors.rowBytes());
        for (int row : rows) data.put(vectors.rowData(row));
        return new Vectors(rows.length, vectors.dimension(), vectors.encoding(), data.flip());
    }
}
