package io.lynse.maintenance.retention;

import io.lynse.model.logs.BlockExpiry;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.logs.StreamPattern;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.source.BlockSummary;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which blocks the retention rules drop and seal at one time.
 *
 * <p>A size limit keeps the newest blocks of a stream that fit, across all shard groups. A block is
 * dropped only because of its own size and that of newer blocks. If a group is missing from the
 * input, the plan therefore drops fewer blocks, and never other ones.
 *
 * @param nowMillis the time that retention has reached, in Unix time
 */
record RetentionPlan(LogSettings settings, long nowMillis) {
    /** The entry for one shard group, and the blocks that the entry drops. */
    record GroupChange(BlockExpiry expiry, List<BlockSummary> dropped) {}

    private record GroupBlock(String group, BlockSummary block) {}

    private static final Comparator<GroupBlock> NEWEST_FIRST =
            Comparator.comparingLong((GroupBlock each) -> each.block.lastArrivalMillis())
                    .thenComparingLong(each -> each.block.firstSequence())
                    .thenComparing(GroupBlock::group)
                    .reversed();

    /** Collects the change of one group. */
    private static final class Selection {
        final List<BlockSummary> dropped = new ArrayList<>();
        final Map<Long, Long> oversize = new HashMap<>();
        final Set<Long> sealed = new HashSet<>();
    }

    /** Returns the entry that applies only the age limits, which needs no list of blocks. */
    BlockExpiry byAge() {
        return new BlockExpiry(
                cutoffMillis(settings.retention()),
                settings.rules().stream()
                        .map(rule ->
                                new BlockExpiry.Cutoff(
                                        rule.pattern(),
                                        cutoffMillis(
                                                Objects.requireNonNullElse(
                                                        rule.retention(), settings.retention()))))
                        .toList(),
                Map.of(),
                Set.of());
    }

    private long cutoffMillis(Duration retention) {
        return Math.max(0, nowMillis - retention.toMillis());
    }

    /**
     * Returns the streams whose blocks a round must list. A stream without a rule is never sealed
     * early, and {@link #byAge} drops its blocks.
     *
     * @param checksAges false for a round that only checks the size limits
     */
    NamePatterns streamsToList(boolean checksAges) {
        List<StreamPattern> patterns =
                settings.rules().stream()
                        .filter(rule -> checksAges || rule.rawBytesMax() != null)
                        .map(RetentionRule::pattern)
                        .toList();
        return patterns.size() > NamePatterns.PATTERNS_MAX
                ? NamePatterns.ALL
                : new NamePatterns(patterns);
    }

    /** Returns the changes of the groups that need an entry, by the group's name. */
    Map<String, GroupChange> decide(Map<String, List<BlockSummary>> blocksByGroup) {
        var selections = new HashMap<String, Selection>();
        blocksByGroup.entrySet().stream()
                .flatMap(group ->
                        group.getValue().stream()
                                .map(block -> new GroupBlock(group.getKey(), block)))
                .sorted(NEWEST_FIRST)
                .collect(Collectors.groupingBy(each -> each.block.stream()))
                .forEach((stream, blocks) ->
                        select(stream, blocks, blocksByGroup.size(), selections));
        BlockExpiry byAge = byAge();
        var changes = new HashMap<String, GroupChange>();
        selections.forEach((group, each) ->
                changes.put(
                        group,
                        new GroupChange(
                                new BlockExpiry(
                                        byAge.arrivedBeforeMillis(),
                                        byAge.cutoffs(),
                                        each.oversize,
                                        each.sealed),
                                each.dropped)));
        return changes;
    }

    private void select(
            String stream,
            List<GroupBlock> newestFirst,
            int groupCount,
            Map<String, Selection> selections) {
        long cutoffMillis = cutoffMillis(settings.retentionOf(stream));
        long bytesMax =
                settings.ruleFor(stream).map(RetentionRule::rawBytesMax).orElse(Long.MAX_VALUE);
        long blockBytesMax = settings.blockBytesMax(stream, groupCount);
        long blockAgeMillisMax = settings.blockAgeMillisMax(stream);
        long bytes = 0;
        for (GroupBlock each : newestFirst) {
            BlockSummary block = each.block;
            bytes += block.rawBytes();
            boolean oversize = bytes > bytesMax;
            boolean drops = oversize || block.lastArrivalMillis() < cutoffMillis;
            boolean seals =
                    !block.sealed()
                            && (block.rawBytes() >= blockBytesMax
                                    || nowMillis - block.firstArrivalMillis() >= blockAgeMillisMax);
            if (!drops && !seals) continue;
            Selection selection = selections.computeIfAbsent(each.group, _ -> new Selection());
            if (drops) selection.dropped.add(block);
            if (oversize) selection.oversize.put(block.firstSequence(), block.lastArrivalMillis());
            // The entry keeps a block that has grown meanwhile, so a dropped block is sealed too.
            if (seals) selection.sealed.add(block.firstSequence());
        }
    }
}
