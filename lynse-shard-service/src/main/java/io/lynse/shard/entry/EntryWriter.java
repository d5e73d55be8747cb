package io.lynse.shard.entry;

import io.lynse.engine.Engine;
import io.lynse.engine.apply.VectorOperation;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.change.RowChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowErasure;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The write path of a shard node: validates an entry, submits it, and waits until it is applied.
 * HTTP writes to a standalone node and gRPC writes from a coordinator both take this path. Only the
 * submission differs between them.
 */
public abstract sealed class EntryWriter permits StandaloneWriter, ReplicatedWriter {

    /**
     * Writes an entry. Validation reads every byte, so it runs on the caller's thread before any
     * lock is taken.
     *
     * @param memory holds the payload; it is retained until the log no longer needs it, which may
     *     be after the deadline
     * @return the LSN and the result, which is {@link ApplyResult.Rejected} if the entry was
     *     rejected when it was applied
     * @throws LynseException InvalidArgument if the entry is invalid; OutcomeUnknown if it may have
     *     been appended but was not confirmed by the deadline; another error if this node does not
     *     accept the write
     */
    public final ApplyResult write(EncodedEntry entry, RequestMemory memory, Deadline deadline) {
        ParsedEntry parsed = EntryValidator.parse(entry);
        switch (parsed.decoded().entry()) {
            case VectorOperation.ChangeRows(CollectionId id, RowChange change, _) -> {
                engine().prepareChange(id, change, deadline);
                engine().awaitMemtableRoom(id, deadline);
            }
            case VectorOperation.WriteRows rows -> engine().awaitMemtableRoom(rows.id(), deadline);
            case VectorOperation.AttachVectors rows ->
                    engine().awaitMemtableRoom(rows.id(), deadline);
            default -> {}
        }
        return ApplyWaiter.await(
                engine().inFlightWrites().track(() -> checkAndSubmit(parsed, memory, deadline)),
                deadline);
    }

    private CompletableFuture<ApplyResult> checkAndSubmit(
            ParsedEntry entry, RequestMemory memory, Deadline deadline) {
        rejectRemovedVectors(entry);
        if (entry.decoded().entry() instanceof VectorOperation.EraseRows(var erasure)) {
            requireSingleGeneration(erasure);
            requirePurged(erasure);
        }
        Supplier<CompletableFuture<ApplyResult>> submission = () -> submit(entry, memory, deadline);
        // A retry must get the result of its first attempt, even if the filter is slower by now.
        return switch (entry.decoded().entry()) {
            case VectorOperation.DeleteMatching(CollectionId id, Ids ids, Condition where)
                    when isFirstAttempt(entry) ->
                    engine().submitFiltered(id, ids, where, memory, deadline, submission);
            case VectorOperation.ChangeRows(CollectionId id, RowChange change, _)
                    when change.where() instanceof Condition where && isFirstAttempt(entry) ->
                    engine().submitFiltered(id, change.ids(), where, memory, deadline, submission);
            default -> submission.get();
        };
    }

    /** A coordinator with outdated metadata could otherwise store vectors after their purge. */
    private void rejectRemovedVectors(ParsedEntry entry) {
        if (!(entry.decoded().entry() instanceof VectorOperation operation)
                || !(operation.targetCollection() instanceof CollectionId id)
                || engine().quarantine() != null) return;
        var removed = RemovedVectors.of(engine().catalog().properties(id));
        if (removed.isEmpty() || !isFirstAttempt(entry)) return;
        switch (operation) {
            case VectorOperation.WriteRows _ -> removed.requireMain();
            case VectorOperation.ChangeRows rows -> removed.requireWritable(rows.change());
            case VectorOperation.AttachVectors(_, AttachmentBatch.Named named, _) ->
                    removed.requireField(named.field());
            default -> {}
        }
    }

    /** An erasure would miss the rows of a generation whose drop has not reached this group. */
    private void requireSingleGeneration(RowErasure erasure) {
        for (CollectionInfo each : engine().catalog().generations()) {
            if (each.name().equals(erasure.name()) && !each.id().equals(erasure.collection())) {
                throw new LynseException(
                        new LynseError.Conflict(
                                "a shard group still has another generation of "
                                        + erasure.name()
                                        + "; repeat the erasure when its drop or resharding has"
                                        + " ended"));
            }
        }
    }

    /** The rewrite would copy the removed vectors that live rows still have. */
    private void requirePurged(RowErasure erasure) {
        if (erasure.collection() instanceof CollectionId id
                && !RemovedVectors.unpurged(engine().catalog().properties(id)).isEmpty()) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "a removed vector of "
                                    + erasure.name()
                                    + " is still being purged; repeat the erasure later"));
        }
    }

    private boolean isFirstAttempt(ParsedEntry entry) {
        return engine().log().duplicateResult(entry) == null;
    }

    abstract Engine engine();

    /** Submits a validated entry. The future completes when the entry is applied. */
    abstract CompletableFuture<ApplyResult> submit(
            ParsedEntry entry, RequestMemory memory, Deadline deadline);
}
