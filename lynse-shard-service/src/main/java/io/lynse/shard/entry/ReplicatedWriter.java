package io.lynse.shard.entry;

import io.lynse.engine.Engine;
import io.lynse.error.LynseError;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.request.Deadline;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.LeaseGate;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Submits one coordinator write to the replication protocol of this node's shard group. */
public final class ReplicatedWriter extends EntryWriter {

    /**
     * The reply to a retry that is outside the deduplication window. Applying it again could undo
     * newer writes.
     */
    private static final ApplyResult OUTSIDE_DEDUPLICATION_WINDOW =
            new ApplyResult(
                    Lsn.NONE,
                    new ApplyResult.Rejected(
                            new LynseError.OutcomeUnknown(
                                    "Write outcome unknown: the retry is outside the deduplication"
                                            + " window. Read the rows to check.")));

    private final Engine engine;
    private final MemberDriver member;
    private final LeaseGate leases;
    private final Conditions conditions;

    /**
     * The conditions under which the primary may append a coordinator's write.
     *
     * @param fence the shard group and primary epoch that the coordinator expects
     * @param lease the coordinator lease that the write depends on, or null if it depends on none
     * @param retrySince for a retry, an LSN at or below the group's committed LSN before the first
     *     attempt; otherwise null
     */
    public record Conditions(Fence fence, @Nullable LeaseEpoch lease, @Nullable Lsn retrySince) {}

    public ReplicatedWriter(
            Engine engine, MemberDriver member, LeaseGate leases, Conditions conditions) {
        this.engine = engine;
        this.member = member;
        this.leases = leases;
        this.conditions = conditions;
    }

    @Override
    CompletableFuture<ApplyResult> submit(
            ParsedEntry entry, RequestMemory memory, Deadline deadline) {
        EntryValidator.requireReplicable(entry);
        Lsn retrySince = conditions.retrySince();
        if ((retrySince != null && !engine.isWithinDeduplicationWindow(retrySince))
                || isLateRetryWithKey(entry)) {
            CompletableFuture<ApplyResult> firstAttempt = engine.log().duplicateResult(entry);
            return firstAttempt == null
                    ? CompletableFuture.completedFuture(OUTSIDE_DEDUPLICATION_WINDOW)
                    : firstAttempt;
        }
        Supplier<CompletableFuture<ApplyResult>> write =
                () -> member.write(conditions.fence(), entry, memory, deadline);
        LeaseEpoch lease = conditions.lease();
        return lease == null ? write.get() : leases.runChange(lease, deadline, write);
    }

    private boolean isLateRetryWithKey(ParsedEntry entry) {
        if (entry.decoded().digest() == 0) return false;
        member.requirePrimary(conditions.fence());
        return engine.log().isLateRetry(entry);
    }

    @Override
    Engine engine() {
        return engine;
    }
}
