package io.lynse.maintenance.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.logs.BlockExpiry;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.RetentionRule;
import io.lynse.model.logs.StreamPattern;
import io.lynse.query.api.NamePatterns;
import io.lynse.query.source.BlockSummary;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

class RetentionPlanTest {
    private static final long NOW_MILLIS = 10_000;
    private static final LogSettings DEFAULT = LogSettings.of(Duration.ofSeconds(5), 1);

    private static LogSettings with(
            LogSettings settings, String text, @Nullable Integer seconds, @Nullable Long bytes) {
        var pattern = new StreamPattern(text);
        return settings.withRule(
                pattern,
                new RetentionRule(
                        pattern, seconds == null ? null : Duration.ofSeconds(seconds), bytes));
    }

    private static BlockSummary sealed(String stream, long sequence, long arrival, long bytes) {
        return new BlockSummary(stream, sequence, arrival, arrival, true, 1, bytes, 0);
    }

    private static BlockSummary open(String stream, long sequence, long arrival, long bytes) {
        return new BlockSummary(stream, sequence, arrival, NOW_MILLIS, false, 1, bytes, 0);
    }

    /** Returns the blocks that the entries drop, which must be those that the preview counts. */
    private static List<Long> dropped(
            LogSettings settings, Map<String, List<BlockSummary>> blocks) {
        return new RetentionPlan(settings, NOW_MILLIS)
                .decide(blocks).entrySet().stream()
                        .flatMap(group -> {
                            BlockExpiry entry = group.getValue().expiry();
                            List<BlockSummary> byEntry =
                                    blocks.getOrDefault(group.getKey(), List.of()).stream()
                                            .filter(block ->
                                                    entry.drops(
                                                            block.firstSequence(),
                                                            block.lastArrivalMillis(),
                                                            entry.cutoffMillis(block.stream())))
                                            .toList();
                            assertThat(group.getValue().dropped())
                                    .containsExactlyInAnyOrderElementsOf(byEntry);
                            return byEntry.stream();
                        })
                        .map(BlockSummary::firstSequence)
                        .sorted()
                        .toList();
    }

    @Test
    void aRoundListsOnlyTheStreamsWhoseRulesItChecks() {
        LogSettings settings = with(with(DEFAULT, "audit", 9, null), "debug-*", null, 100L);
        var plan = new RetentionPlan(settings, NOW_MILLIS);
        assertThat(plan.streamsToList(true)).isEqualTo(NamePatterns.parse("audit,debug-*"));
        assertThat(plan.streamsToList(false)).isEqualTo(NamePatterns.parse("debug-*"));

        for (int i = 0; i < NamePatterns.PATTERNS_MAX; i++)
            settings = with(settings, "s" + i, 9, null);
        plan = new RetentionPlan(settings, NOW_MILLIS);
        assertThat(plan.streamsToList(true)).isEqualTo(NamePatterns.ALL);
        assertThat(plan.streamsToList(false)).isEqualTo(NamePatterns.parse("debug-*"));
    }

    @Test
    void aRuleKeepsAStreamLongerOrShorterAndInheritsNothingFromOtherRules() {
        LogSettings settings =
                with(with(with(DEFAULT, "audit", 3600, null), "a*", 1, null), "app", null, 100L);
        List<BlockSummary> blocks =
                List.of(
                        sealed("audit", 1, 1, 1),
                        sealed("api", 2, 8999, 1),
                        sealed("api", 3, 9000, 1),
                        sealed("app", 4, 4999, 1),
                        sealed("app", 5, 5000, 1),
                        sealed("main", 6, 4999, 1),
                        sealed("main", 7, 5000, 1));

        assertThat(dropped(settings, Map.of("g0", blocks))).containsExactly(2L, 4L, 6L);
    }

    @Test
    void aSizeLimitDropsTheOldestBlocksOfEachStreamAcrossGroups() {
        List<BlockSummary> first =
                List.of(
                        sealed("a", 1, 6000, 1),
                        sealed("a", 3, 8000, 40),
                        sealed("b", 5, 6000, 100));
        List<BlockSummary> second = List.of(sealed("a", 2, 7000, 30), sealed("a", 4, 9000, 60));
        Map<String, List<BlockSummary>> both = Map.of("g0", first, "g1", second);

        assertThat(dropped(with(DEFAULT, "*", null, 131L), both)).isEmpty();
        assertThat(dropped(with(DEFAULT, "*", null, 130L), both)).containsExactly(1L);
        assertThat(dropped(with(DEFAULT, "*", null, 129L), both)).containsExactly(1L, 2L);
        assertThat(dropped(with(DEFAULT, "a", null, 99L), both)).containsExactly(1L, 2L, 3L);
        assertThat(dropped(with(DEFAULT, "a", null, 60L), Map.of("g1", second)))
                .as("without g0")
                .containsExactly(2L);
    }

    @Test
    void openBlocksAreSealedAtATenthOfALimit() {
        LogSettings settings = with(with(DEFAULT, "age*", 10, null), "size*", null, 1000L);
        List<BlockSummary> blocks =
                List.of(
                        open("age1", 1, 9000, 1),
                        open("age2", 2, 9001, 500),
                        open("size1", 3, 9999, 50),
                        open("size2", 4, 1, 49),
                        open("main", 5, 1, 5000));

        var changes =
                new RetentionPlan(settings, NOW_MILLIS)
                        .decide(Map.of("g0", blocks, "g1", List.of()));

        assertThat(changes).containsOnlyKeys("g0");
        assertThat(changes.values())
                .singleElement()
                .satisfies(change -> {
                    assertThat(change.expiry().sealed()).containsExactlyInAnyOrder(1L, 3L);
                    assertThat(change.dropped()).isEmpty();
                });
    }

    @Test
    void onlyAChangeThatCanLowerALimitNeedsACompletePreview() {
        LogSettings before = with(with(DEFAULT, "a*", 60, null), "b*", 1, 100L);

        assertThat(mayDeleteMore(before, "main", 5, null)).isFalse();
        assertThat(mayDeleteMore(before, "b*", 2, 200L)).isFalse();
        assertThat(mayDeleteMore(before, "ab*", 60, null)).isFalse();
        assertThat(mayDeleteMore(before, "ab*", 59, null)).isTrue();
        assertThat(mayDeleteMore(before, "audit", 59, null)).isTrue();
        assertThat(mayDeleteMore(before, "main", 99, 1000L)).isTrue();
        var longer = new StreamPattern("a*");
        assertThat(LogSettingsPolicy.mayDeleteMore(before, before.withRule(longer, null), longer))
                .isTrue();
        var shorter = new StreamPattern("b*");
        assertThat(LogSettingsPolicy.mayDeleteMore(before, before.withRule(shorter, null), shorter))
                .isFalse();
    }

    private static boolean mayDeleteMore(
            LogSettings before, String pattern, int seconds, @Nullable Long bytes) {
        return LogSettingsPolicy.mayDeleteMore(
                before, with(before, pattern, seconds, bytes), new StreamPattern(pattern));
    }
}
