package io.lynse.coordinator.write;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.routing.RowPartition;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.coordinator.write.WriteService.PartEncoder;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.AttachmentRules;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.change.CostlyFilter;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.RequestDigest;
import io.lynse.model.row.Ids;
import io.lynse.model.row.Vectors;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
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
                (generation, part, request) ->
                        OutgoingEntry.attachSparse(
                                generation,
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
                (generation, part, request) ->
                        OutgoingEntry.attachNamed(
                                generation,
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
            PartEncoder entries) {
        if (batch.ids().size() == 0) return;
        List<RowPartition.Part> parts =
                partition(collection, batch.ids(), FormatLevel.ATTACHMENTS, deadline);
        var split =
                new SplitCheck(() ->
                        WritePreparation.step(() -> {
                            requireRows.run();
                            return true;
                        }));
        split.runIfSplit(parts);
        KeyedRequest keyed = KeyedRequest.of(key, _ -> RequestDigest.of(batch));
        WriteService.throwIfFailed(
                writes.sendParts(collection, batch.ids(), keyed, split, entries, memory, deadline),
                batch.ids());
    }

    /** Deletes those of the given rows that match the filter, and returns their number. */
    public long deleteMatching(
            CollectionImage collection, Ids ids, Condition where, Deadline deadline) {
        if (ids.size() == 0) return 0;
        return countDeleted(
                collection,
                ids,
                where,
                sendDeleteMatching(collection, ids, where, deadline),
                deadline);
    }

    private long countDeleted(
            CollectionImage collection,
            Ids ids,
            Condition where,
            List<PartOutcome> sent,
            Deadline deadline) {
        ToLongFunction<Ids> repeat =
                part -> {
                    List<PartOutcome> repeated =
                            sendDeleteMatching(collection, part, where, deadline);
                    // A resharding can split the rows of one group.
                    return repeated.size() > 1
                            ? countDeleted(collection, part, where, repeated, deadline)
                            : sumOrThrow(repeated, part);
                };
        return sumOrThrow(
                sent.stream().map(outcome -> repeatIfCostly(outcome, ids, repeat)).toList(), ids);
    }

    private static long sumOrThrow(List<PartOutcome> outcomes, Ids ids) {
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
        var _ = partition(collection, ids, where.formatLevel(), deadline);
        return writes.sendParts(
                collection,
                ids,
                null,
                SplitCheck.none(),
                (generation, part, request) ->
                        OutgoingEntry.deleteMatching(
                                generation, ids.pick(part.rows()), where, request),
                RequestMemory.unbounded(),
                deadline);
    }

    public void writeBlob(
            CollectionImage collection, String key, ByteBuffer content, Deadline deadline) {
        sendBlobEntry(
                collection,
                key,
                (generation, _, request) ->
                        OutgoingEntry.writeBlob(generation, key, content, request),
                deadline);
    }

    /** Deletes a blob, and returns whether it existed. */
    public boolean deleteBlob(CollectionImage collection, String key, Deadline deadline) {
        return sendBlobEntry(
                        collection,
                        key,
                        (generation, _, request) ->
                                OutgoingEntry.deleteBlob(generation, key, request),
                        deadline)
                > 0;
    }

    private long sendBlobEntry(
            CollectionImage collection, String key, PartEncoder entry, Deadline deadline) {
        Ids ids = RowPartition.idsOfBlob(key);
        var _ = partition(collection, ids, FormatLevel.ATTACHMENTS, deadline);
        return sumOrThrow(
                writes.sendParts(
                        collection,
                        ids,
                        null,
                        SplitCheck.none(),
                        entry,
                        RequestMemory.unbounded(),
                        deadline),
                ids);
    }

    /** Splits the ids by group, and checks that each of those groups supports the entries. */
    private List<RowPartition.Part> partition(
            CollectionImage collection, Ids ids, FormatLevel level, Deadline deadline) {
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
