package io.lynse.coordinator.collection;

import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.GroupCalls.Result;
import io.lynse.coordinator.routing.Suspicions;
import io.lynse.coordinator.shardclient.Entry;
import io.lynse.coordinator.shardclient.EntryOutcome;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.Deadline;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends schema changes and compactions to shard groups as log entries. The calls are idempotent: creating something that exists, or dropping something that does not, counts as success. */
final class SchemaCalls {

    private static final Duration ATTEMPT_MAX = Duration.ofSeconds(15);

    private final GroupCalls groups;
    private final Suspicions suspicions;

    SchemaCalls(GroupCalls groups, Suspicions suspicions) {
        this.groups = groups;
        this.suspicions = suspicions;
    }

    /**
     * Applies an entry to the groups in parallel. A group that fails is reconciled when it responds again.
     *
     * @param lease the lease epoch of the decision; a group that has seen a later epoch rejects the entry
     * @throws LynseException the first failure, with the name of the group
     */
    void onAll(List<ShardGroupId> targets, Entry entry, LeaseEpoch lease, Deadline deadline) {
        List<Long> _ = groups.all(targets, group -> on(group, entry, lease, deadline));
    }

    /**
     * Compacts the groups in parallel. Unlike a schema change, a failed compaction is not retried by reconciliation.
     *
     * @return the number of rows removed
     * @throws LynseException the first failure; OutcomeUnknown if some group was or may have been compacted
     */
    long compact(List<ShardGroupId> targets, Entry compaction, Deadline deadline) {
        long removed = 0;
        boolean begun = false;
        LynseError first = null;
        for (Result<Long> result : groups.inParallel(targets, group -> on(group, compaction, null, deadline))) {
            switch (result) {
                case Result.Done<Long>(Long rows) -> {
                    removed += rows;
                    begun = true;
                }
                case Result.Failed<Long>(LynseError error) -> {
                    begun |= error instanceof LynseError.OutcomeUnknown;
                    if (first == null) first = error;
                }
            }
        }
        if (first == null) return removed;
        var failed = new LynseException(first);
        throw begun ? failed.after("other shard groups may already have been compacted") : failed;
    }

    private long on(ShardGroupId group, Entry entry, @Nullable LeaseEpoch lease, Deadline deadline) {
        try {
            return groups.write(group, ATTEMPT_MAX, deadline, append(entry, lease));
        } catch (LynseException failed) {
            suspicions.catalog(group);
            throw failed;
        }
    }

    /**
     * Applies one catalog repair.
     *
     * @throws LynseException NotFound, without a retry, if the collection or its database does not exist
     */
    void repair(ShardGroupId group, Entry entry, LeaseEpoch lease, Deadline deadline) {
        groups.repair(group, ATTEMPT_MAX, deadline, append(entry, lease));
    }

    private static GroupCalls.Attempt<EntryOutcome<Long>> append(Entry entry, @Nullable LeaseEpoch lease) {
        return (node, fence, attempt) -> {
            EntryOutcome<Long> outcome = node.append(lease == null ? fence : fence.under(lease), entry, attempt);
            boolean done = outcome instanceof EntryOutcome.Refused<Long>(LynseError refusal) && doneAlready(entry, refusal);
            return done ? new EntryOutcome.Done<>(0L) : outcome;
        };
    }

    private static boolean doneAlready(Entry entry, LynseError error) {
        return entry.creates() && error instanceof LynseError.AlreadyExists || entry.drops() && error instanceof LynseError.NotFound;
    }
}
