package io.lynse.coordinator.collection;

import io.lynse.coordinator.routing.FailureReports;
import io.lynse.coordinator.routing.GenerationWrite;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.GroupCalls.Result;
import io.lynse.coordinator.shardclient.data.EntryOutcome;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.RequestId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * Sends schema changes and compactions to shard groups as log entries. The calls are idempotent:
 * creating something that exists, or dropping something that does not, counts as success.
 */
final class SchemaCalls {

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);

    private final GroupCalls groups;
    private final FailureReports failureReports;

    SchemaCalls(GroupCalls groups, FailureReports failureReports) {
        this.groups = groups;
        this.failureReports = failureReports;
    }

    /**
     * Applies an entry to the groups in parallel. A group that fails is reconciled when it responds
     * again.
     *
     * @param lease the lease epoch of the decision; a group that has seen a later epoch rejects the
     *     entry
     * @throws LynseException the first failure, with the name of the group
     */
    void applyToAll(
            List<ShardGroupId> targets, OutgoingEntry entry, LeaseEpoch lease, Deadline deadline) {
        List<Long> _ = groups.allOrThrow(targets, group -> apply(group, entry, lease, deadline));
    }

    /**
     * Compacts the groups in parallel. Unlike a schema change, a failed compaction is not retried
     * by reconciliation. If a resharding replaces the generation meanwhile, all its new groups are
     * compacted.
     *
     * @return the number of rows removed
     * @throws LynseException the first failure; OutcomeUnknown if some group was or may have been
     *     compacted
     */
    long compact(
            CollectionImage collection,
            Supplier<ClusterImage> image,
            Supplier<byte[]> writeIds,
            Deadline deadline) {
        long removed = 0;
        boolean partlyApplied = false;
        LynseError first = null;
        Optional<GenerationWrite> next = Optional.of(GenerationWrite.first(collection, false));
        while (next.isPresent()) {
            GenerationWrite write = next.get();
            boolean moved = false;
            first = null;
            for (Result<Long> result : compactGroups(write, writeIds.get(), deadline)) {
                switch (result) {
                    case Result.Done<Long>(Long rows) -> {
                        removed += rows;
                        partlyApplied = true;
                    }
                    case Result.Failed<Long>(LynseError error) -> {
                        partlyApplied |= error instanceof LynseError.OutcomeUnknown;
                        moved |= error instanceof LynseError.Sealed;
                        if (first == null) first = error;
                    }
                }
            }
            next = moved ? write.successor(image.get()) : Optional.empty();
        }
        if (first == null) return removed;
        var failed = new LynseException(first);
        throw partlyApplied
                ? failed.afterCompletedStep("other shard groups may already have been compacted")
                : failed;
    }

    private List<Result<Long>> compactGroups(
            GenerationWrite write, byte[] writeId, Deadline deadline) {
        var attempt = append(OutgoingEntry.compact(write.collection().id(), writeId), null);
        return groups.inParallel(
                write.collection().table().groups(),
                group ->
                        reportingFailure(
                                group,
                                () ->
                                        groups.write(
                                                write, group, ATTEMPT_TIMEOUT, deadline, attempt)));
    }

    private long apply(
            ShardGroupId group, OutgoingEntry entry, LeaseEpoch lease, Deadline deadline) {
        return reportingFailure(
                group, () -> groups.write(group, ATTEMPT_TIMEOUT, deadline, append(entry, lease)));
    }

    private long reportingFailure(ShardGroupId group, Supplier<Long> write) {
        try {
            return write.get();
        } catch (LynseException failed) {
            failureReports.reportCatalog(group);
            throw failed;
        }
    }

    /**
     * Applies one catalog repair.
     *
     * @throws LynseException NotFound, without a retry, if the collection or its database does not
     *     exist
     */
    void repair(ShardGroupId group, OutgoingEntry entry, LeaseEpoch lease, Deadline deadline) {
        groups.repair(group, ATTEMPT_TIMEOUT, deadline, append(entry, lease));
    }

    private static GroupCalls.Attempt<EntryOutcome<Long>> append(
            OutgoingEntry entry, @Nullable LeaseEpoch lease) {
        return (node, fence, attempt) -> {
            EntryOutcome<Long> outcome =
                    node.append(lease == null ? fence : fence.withLease(lease), entry, attempt);
            boolean done =
                    outcome instanceof EntryOutcome.Rejected<Long>(LynseError rejection)
                            && isAlreadyApplied(entry, rejection);
            return done ? new EntryOutcome.Done<>(0L) : outcome;
        };
    }

    /** Returns the entry that creates a field or sets its index. It is idempotent. */
    static OutgoingEntry define(CollectionId collection, VectorField field) {
        var writeId = new byte[RequestId.WRITE_ID_BYTES];
        ThreadLocalRandom.current().nextBytes(writeId);
        return OutgoingEntry.defineVectorField(collection, field, true, new RequestId(writeId, 0));
    }

    private static boolean isAlreadyApplied(OutgoingEntry entry, LynseError error) {
        return entry.isCreate() && error instanceof LynseError.AlreadyExists
                || entry.isDrop() && error instanceof LynseError.NotFound;
    }
}
