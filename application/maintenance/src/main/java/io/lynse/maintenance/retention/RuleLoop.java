package io.lynse.maintenance.retention;

import io.lynse.error.LynseException;
import io.lynse.model.logs.BlockExpiry;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.source.BlockSummary;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Executes the {@link RetentionPlan} periodically. It replaces {@link RetentionLoop} while there
 * are rules, because a size limit needs the blocks of all shard groups at once. As in that loop, a
 * group that cannot be read gets the age limits at a limited rate.
 */
public final class RuleLoop implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RuleLoop.class);
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofMinutes(1);
    private static final Duration SIZE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration ENTRY_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration UNCHECKED_INTERVAL = Duration.ofSeconds(30);

    /** The shard groups whose blocks expire. */
    public interface Target {
        /** See {@link RetentionLoop.Target#shardsToExpire}. */
        List<QueryShard> shardsToExpire();

        /** Appends an {@code ApplyRetention} entry, and waits until it is applied. */
        void applyRetention(QueryShard shard, BlockExpiry expiry, Deadline deadline);
    }

    private final Target target;
    private final LogSettingsService settings;
    private final Map<String, Deadline> nextUnchecked = new ConcurrentHashMap<>();
    private final PeriodicTask task =
            new PeriodicTask("lynse-retention-rules", INTERVAL_MIN, this::runRoundIfDue);

    // Only the task's thread uses these fields.
    private @Nullable LogSettings applied;
    private Deadline due = Deadline.after(Duration.ZERO);

    public RuleLoop(Target target, LogSettingsService settings) {
        this.target = target;
        this.settings = settings;
    }

    public void start() {
        task.start();
    }

    private void runRoundIfDue() {
        // A coordinator that has the lease also has the latest rules, so this comes first.
        List<QueryShard> shards = target.shardsToExpire();
        RetentionPlan plan = settings.rulePlan().orElse(null);
        if (plan == null || shards.isEmpty()) {
            task.startSubtasks(Map.of());
        } else if (due.passed() || !plan.settings().equals(applied)) {
            Deadline next = Deadline.after(interval(plan.settings()));
            runRound(plan, shards);
            applied = plan.settings();
            due = next;
        }
    }

    private static Duration interval(LogSettings settings) {
        var limits = new ArrayList<>(List.of(INTERVAL_MAX, settings.retention().dividedBy(20)));
        for (RetentionRule rule : settings.rules()) {
            if (rule.retention() != null) limits.add(rule.retention().dividedBy(20));
            if (rule.rawBytesMax() != null) limits.add(SIZE_INTERVAL);
        }
        return Collections.min(limits);
    }

    private void runRound(RetentionPlan plan, List<QueryShard> shards) {
        GroupReads<List<BlockSummary>> reads =
                GroupReads.read(
                        shards,
                        DistributedQueries::blocks,
                        Deadline.after(GroupReads.GROUP_TIMEOUT));
        Map<String, RetentionPlan.GroupChange> changes = plan.decide(reads.byGroup());
        var entries = new HashMap<String, Runnable>();
        for (QueryShard shard : shards) {
            RetentionPlan.GroupChange change = changes.get(shard.name());
            if (change != null) {
                entries.put(shard.name(), () -> apply(shard, change));
            } else if (reads.unavailableGroups().contains(shard.name())
                    && isUncheckedEntryDue(shard)) {
                entries.put(
                        shard.name(),
                        () -> apply(shard, new RetentionPlan.GroupChange(plan.byAge(), List.of())));
            }
        }
        task.startSubtasks(entries);
    }

    private boolean isUncheckedEntryDue(QueryShard shard) {
        Deadline next = nextUnchecked.get(shard.name());
        if (next != null && !next.passed()) return false;
        nextUnchecked.put(shard.name(), Deadline.after(UNCHECKED_INTERVAL));
        return true;
    }

    private void apply(QueryShard shard, RetentionPlan.GroupChange change) {
        try {
            target.applyRetention(shard, change.expiry(), Deadline.after(ENTRY_TIMEOUT));
        } catch (LynseException unavailable) {
            // The health monitor reports unavailable groups, and the next round retries.
            log.atDebug()
                    .addKeyValue("group", shard.name())
                    .addKeyValue("reason", unavailable.getMessage())
                    .log("retention check failed");
            return;
        }
        if (change.dropped().isEmpty()) return;
        log.atInfo()
                .addKeyValue("group", shard.name())
                .addKeyValue(
                        "streams",
                        change.dropped().stream().map(BlockSummary::stream).distinct().count())
                .addKeyValue("blocks", change.dropped().size())
                .addKeyValue("over_size_limit", change.expiry().oversize().size())
                .log("expired blocks dropped");
    }

    @Override
    public void close() {
        task.close();
    }
}
