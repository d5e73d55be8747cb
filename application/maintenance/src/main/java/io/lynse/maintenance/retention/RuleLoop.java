package io.lynse.maintenance.retention;

import io.lynse.error.LynseException;
import io.lynse.model.logs.BlockExpiry;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.api.QueryShard;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.source.BlockSummary;
import io.lynse.query.source.StreamSummary;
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
 *
 * <p>A round lists only the blocks of the streams that have a rule. The frequent rounds between two
 * checks of the age limits list only those of the streams that have a size limit.
 */
public final class RuleLoop implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RuleLoop.class);
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofMinutes(1);
    private static final Duration SIZE_INTERVAL = Duration.ofSeconds(5);
    private static final Duration ENTRY_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration UNCHECKED_INTERVAL = Duration.ofSeconds(30);

    /** A failover makes a group miss fewer consecutive rounds. */
    private static final int MISSED_ROUNDS_LOGGED = 5;

    /**
     * One group's response in a round.
     *
     * @param blocks the blocks of the listed streams
     * @param expiring the blocks that the default retention drops from the other streams
     */
    private record GroupState(List<BlockSummary> blocks, List<StreamSummary> expiring) {}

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
    private Deadline agesDue = Deadline.after(Duration.ZERO);
    private Deadline sizesDue = Deadline.after(Duration.ZERO);
    private final Map<String, Integer> missedRounds = new HashMap<>();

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
            return;
        }
        boolean checksAges = agesDue.passed() || !plan.settings().equals(applied);
        if (!checksAges
                && (!sizesDue.passed() || plan.streamsToList(false).equals(NamePatterns.NONE)))
            return;
        Deadline nextAges = checksAges ? Deadline.after(ageInterval(plan.settings())) : agesDue;
        Deadline nextSizes = Deadline.after(SIZE_INTERVAL);
        runRound(plan, shards, checksAges);
        applied = plan.settings();
        agesDue = nextAges;
        sizesDue = nextSizes;
    }

    private static Duration ageInterval(LogSettings settings) {
        var limits = new ArrayList<>(List.of(INTERVAL_MAX, settings.retention().dividedBy(20)));
        for (RetentionRule rule : settings.rules()) {
            if (rule.retention() != null) limits.add(rule.retention().dividedBy(20));
        }
        return Collections.min(limits);
    }

    private void runRound(RetentionPlan plan, List<QueryShard> shards, boolean checksAges) {
        GroupReads<GroupState> reads =
                GroupReads.read(
                        () -> shards,
                        (group, deadline) -> read(group, plan, checksAges, deadline),
                        Deadline.after(GroupReads.GROUP_TIMEOUT));
        countMissedRounds(reads.failures());
        var blocks = new HashMap<String, List<BlockSummary>>();
        reads.byGroup().forEach((group, state) -> blocks.put(group, state.blocks));
        Map<String, RetentionPlan.GroupChange> changes = plan.decide(blocks);
        var byAge = new RetentionPlan.GroupChange(plan.byAge(), List.of());
        var entries = new HashMap<String, Runnable>();
        for (QueryShard shard : shards) {
            GroupState state = reads.byGroup().get(shard.name());
            if (state == null) {
                if (isUncheckedEntryDue(shard))
                    entries.put(shard.name(), () -> apply(shard, byAge, List.of()));
            } else if (changes.containsKey(shard.name()) || !state.expiring.isEmpty()) {
                RetentionPlan.GroupChange change = changes.getOrDefault(shard.name(), byAge);
                entries.put(shard.name(), () -> apply(shard, change, state.expiring));
            }
        }
        task.startSubtasks(entries);
    }

    private static GroupState read(
            DistributedQueries group, RetentionPlan plan, boolean checksAges, Deadline deadline) {
        NamePatterns listed = plan.streamsToList(checksAges);
        List<BlockSummary> blocks = group.blocks(listed, deadline);
        if (!checksAges || listed.equals(NamePatterns.ALL))
            return new GroupState(blocks, List.of());
        return new GroupState(
                blocks,
                group.expiring(plan.byAge().arrivedBeforeMillis(), deadline).stream()
                        .filter(stream -> !listed.matches(stream.name()))
                        .toList());
    }

    /** A group can be healthy and still time out here, so no other report covers this. */
    private void countMissedRounds(Map<String, Throwable> failures) {
        missedRounds.keySet().retainAll(failures.keySet());
        failures.forEach((group, failure) -> {
            if (missedRounds.merge(group, 1, Integer::sum) != MISSED_ROUNDS_LOGGED) return;
            log.atWarn()
                    .addKeyValue("group", group)
                    .addKeyValue("reason", failure.getMessage())
                    .log(
                            "cannot list the log blocks of a shard group; size limits do"
                                    + " not apply to the group until it responds");
        });
    }

    private boolean isUncheckedEntryDue(QueryShard shard) {
        Deadline next = nextUnchecked.get(shard.name());
        if (next != null && !next.passed()) return false;
        nextUnchecked.put(shard.name(), Deadline.after(UNCHECKED_INTERVAL));
        return true;
    }

    private void apply(
            QueryShard shard, RetentionPlan.GroupChange change, List<StreamSummary> expiring) {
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
        if (change.dropped().isEmpty() && expiring.isEmpty()) return;
        log.atInfo()
                .addKeyValue("group", shard.name())
                .addKeyValue(
                        "streams",
                        change.dropped().stream().map(BlockSummary::stream).distinct().count()
                                + expiring.size())
                .addKeyValue(
                        "blocks",
                        change.dropped().size()
                                + expiring.stream().mapToInt(StreamSummary::blocks).sum())
                .addKeyValue("over_size_limit", change.expiry().oversize().size())
                .log("expired blocks dropped");
    }

    @Override
    public void close() {
        task.close();
    }
}
