package io.lynse.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.lynse.backend.saved.SavedObjects;
import io.lynse.error.LynseException;
import io.lynse.maintenance.retention.AgreedTime;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** Runs a rule in virtual time. All times are in seconds, and a window ends every 10 seconds. */
class RuleRunnerTest {
    private static final Deadline DEADLINE = Deadline.after(Duration.ofHours(1));

    private final InMemoryObjects objects = new InMemoryObjects();
    private final AlertStore store = new AlertStore(new SavedObjects(objects));
    private final Receiver webhook = new Receiver(Destination.Kind.WEBHOOK);
    private final Receiver alertmanager = new Receiver(Destination.Kind.ALERTMANAGER);
    private long now;
    private long clockError;
    private boolean disputed;
    private boolean leads = true;
    private boolean slotsTaken;
    private StateSize otherRules = StateSize.ZERO;
    private String summary = "";
    private LongFunction<List<String>> hostsByEnd = _ -> List.of();
    private final RuleRunner.Services services =
            new RuleRunner.Services(
                    store,
                    (_, end, _) -> {
                        if (slotsTaken) throw new RuleRunner.NoQuerySlotException();
                        return matches(end);
                    },
                    List.of(webhook, alertmanager),
                    () -> leads,
                    new AlertMeters(new SimpleMeterRegistry()),
                    this::totalSize,
                    () -> new AgreedTime((now + clockError) * 1000, disputed),
                    () -> now * 1_000_000_000);
    private RuleRunner runner = new RuleRunner("r", services);

    private static final class Receiver implements Destination {
        final List<String> received = new ArrayList<>();
        final Kind kind;
        boolean down;

        Receiver(Kind kind) {
            this.kind = kind;
        }

        @Override
        public Kind kind() {
            return kind;
        }

        @Override
        public void send(List<Notification> batch, long nowMillis) throws IOException {
            if (down) throw new IOException("down");
            for (Notification each : batch) {
                String host = each.alert().labels().get("host");
                long millis = requireNonNullElse(each.endMillis(), each.alert().sinceMillis());
                received.add(
                        (each.resolves() ? "-" : "+")
                                + (host == null
                                        ? each.alert().labels().get(Alert.NAME_LABEL)
                                        : host + "@" + millis / 1000));
            }
        }

        List<String> about(String subject) {
            return received.stream().filter(each -> each.startsWith(subject, 1)).toList();
        }
    }

    @Test
    void pendingTimeSurvivesAFailover() throws Exception {
        define(30, 0, true);
        burst(10, 60);
        runUntil(25);
        failOverAt(35);
        runUntil(100);
        assertThat(webhook.received).containsExactly("+a@40", "-a@70");
    }

    @Test
    void evaluationsWithoutATransitionWriteNothingAndOnlyAlertmanagerGetsRepeats()
            throws Exception {
        define(0, 0, true);
        burst(0, 1000);
        runUntil(5);
        int writes = objects.writes;
        runUntil(590);
        assertThat(objects.writes).isEqualTo(writes);
        assertThat(webhook.received).containsExactly("+a@0");
        assertThat(alertmanager.received).hasSize(20).containsOnly("+a@0");
    }

    @Test
    void aNewLeaderRepeatsFewWindowsOfARuleWithAShortInterval() throws Exception {
        var options = new LogQlOptions("A", null, 0, 0, Map.of(), null);
        store.put(
                AlertRule.ofLogQl("r", "x", 1000, 0, 0, Map.of(), Map.of(), true, options),
                0,
                DEADLINE);
        runUntil(590);
        var ends = new HashSet<Long>();
        hostsByEnd =
                end -> {
                    ends.add(end);
                    return List.of();
                };
        failOverAt(590);
        runUntil(700);
        assertThat(ends).contains(590L, 699L);
        assertThat(ends.stream().filter(end -> end < 590).count()).isLessThanOrEqualTo(60);
    }

    @Test
    void aBurstWithoutALeaderFiresAndStaysInAlertmanagerForItsDuration() throws Exception {
        define(0, 0, true);
        runUntil(5);
        burst(50, 100);
        failOverAt(300);
        runUntil(350);
        assertThat(webhook.received).containsExactly("+a@50", "-a@110");
        assertThat(alertmanager.received).containsExactly("+a@50");
        runUntil(370);
        assertThat(alertmanager.received).containsExactly("+a@50", "-a@110");
    }

    @Test
    void aNewLeaderWaitsForEventsThatShippersRetry() throws Exception {
        define(0, 30, true);
        runUntil(5);
        failOverAt(300);
        runUntil(320);
        burst(50, 50);
        runUntil(340);
        assertThat(webhook.received).containsExactly("+a@50", "-a@60");
    }

    @Test
    void aFailedQueryIsNotifiedAndResolvesNothing() throws Exception {
        define(0, 0, true);
        burst(0, 0);
        runUntil(5);
        hostsByEnd =
                _ -> {
                    throw new QueryException(QueryException.Code.SHARDS_UNAVAILABLE, "down", null);
                };
        runUntil(100);
        assertThat(webhook.received).containsExactly("+a@0", "+" + RuleState.FAILED);
        hostsByEnd = end -> end == 50 ? List.of("a", "b") : List.of("a");
        runUntil(130);
        assertThat(webhook.received)
                .containsExactly(
                        "+a@0", "+" + RuleState.FAILED, "-" + RuleState.FAILED, "+b@50", "-b@60");
    }

    @Test
    void aRuleThatWaitsForAQuerySlotDoesNotFailAndEvaluatesEachWindowOnce() throws Exception {
        define(0, 0, true);
        var ends = new ArrayList<Long>();
        hostsByEnd =
                end -> {
                    ends.add(end);
                    return List.of("a");
                };
        runUntil(5);
        slotsTaken = true;
        runUntil(45);
        assertThat(alertmanager.received).containsExactly("+a@0", "+a@0");
        slotsTaken = false;
        runUntil(46);
        assertThat(ends).containsExactly(0L, 10L, 20L, 30L, 40L);
        assertThat(webhook.received).containsExactly("+a@0");
    }

    @Test
    void aRuleWithoutAQuerySlotForFiveMinutesFailsAndLosesNoWindow() throws Exception {
        define(0, 0, true);
        burst(50, 50);
        runUntil(5);
        slotsTaken = true;
        runUntil(310);
        assertThat(webhook.received).isEmpty();
        runUntil(330);
        assertThat(webhook.received).containsExactly("+" + RuleState.FAILED);
        slotsTaken = false;
        runUntil(335);
        assertThat(webhook.about("a")).containsExactly("+a@50", "-a@60");
        assertThat(webhook.about(RuleState.FAILED))
                .containsExactly("+" + RuleState.FAILED, "-" + RuleState.FAILED);
    }

    @Test
    void aWindowThatAlwaysFailsIsReportedAndSkipped() throws Exception {
        define(0, 0, true);
        hostsByEnd =
                end -> {
                    if (end == 20)
                        throw new QueryException(
                                QueryException.Code.QUERY_MEMORY_EXCEEDED, "too large", null);
                    return end >= 30 ? List.of("a") : List.of();
                };
        runUntil(60);
        assertThat(webhook.received)
                .contains("+" + RuleState.SKIPPED, "+a@30", "-" + RuleState.FAILED);
    }

    @Test
    void aClockJumpIsReportedAndTheRuleContinuesAfterItsCorrection() throws Exception {
        define(0, 0, true);
        failOverAt(1_000_000);
        runUntil(1_000_005);
        assertThat(webhook.about(RuleState.SKIPPED)).hasSize(2);
        failOverAt(100);
        burst(120, 200);
        runUntil(130);
        assertThat(webhook.about("a")).containsExactly("+a@120");
    }

    @ParameterizedTest(name = "{0} s ahead")
    @ValueSource(longs = {40, 600})
    void windowsThatAClockEvaluatedTooEarlyAreReportedAfterItsCorrection(long ahead)
            throws Exception {
        define(0, 0, true);
        runUntil(5);
        clockError = ahead;
        runUntil(300);
        assertThat(webhook.received).isEmpty();

        clockError = 0;
        burst(310, 310);
        runUntil(330);

        assertThat(webhook.received)
                .containsExactly(
                        "+" + RuleState.SKIPPED, "-" + RuleState.SKIPPED, "+a@310", "-a@320");
    }

    @Test
    void disputedClocksFailTheRuleAndNoWindowIsLost() throws Exception {
        define(0, 0, true);
        runUntil(5);
        clockError = 600;
        disputed = true;
        runUntil(300);
        assertThat(webhook.received).containsExactly("+" + RuleState.FAILED);

        clockError = 0;
        disputed = false;
        burst(50, 50);
        runUntil(330);

        assertThat(webhook.received)
                .containsExactly("+" + RuleState.FAILED, "-" + RuleState.FAILED, "+a@50", "-a@60");
    }

    @Test
    void anAlertIsNotSentBeforeItIsStoredButTheFailureIs() throws Exception {
        define(0, 0, true);
        runUntil(5);
        burst(10, 10);
        objects.rejectsWrites = true;
        runUntil(50);
        assertThat(webhook.received).containsExactly("+" + RuleState.FAILED);
        objects.rejectsWrites = false;
        runUntil(80);
        assertThat(webhook.received).contains("+a@10", "-a@20", "-" + RuleState.FAILED);
    }

    @Test
    void changingDisablingAndDeletingResolve() throws Exception {
        burst(0, 1000);
        define(0, 0, true);
        runUntil(10);
        define(0, 0, true);
        runUntil(20);
        define(10, 0, true);
        runUntil(50);
        define(0, 0, false);
        runUntil(70);
        define(0, 0, true);
        runUntil(90);
        store.delete("r", DEADLINE);
        failOverAt(100);
        runUntil(120);
        assertThat(webhook.received)
                .containsExactly("+a@0", "-a@10", "+a@30", "-a@40", "+a@70", "-a@70");
        assertThat(runner.step(null)).isFalse();
        assertThat(objects.values).isEmpty();
    }

    @Test
    void aDeposedLeaderNeitherWritesNorSends() throws Exception {
        define(0, 0, true);
        runUntil(5);
        int writes = objects.writes;
        hostsByEnd =
                _ -> {
                    leads = false;
                    return List.of("a");
                };
        runUntil(50);
        assertThat(objects.writes).isEqualTo(writes);
        assertThat(webhook.received).isEmpty();
    }

    @Test
    void tooManyGroupsFireUpToTheLimitAndFailTheRule() throws Exception {
        define(0, 0, true);
        hostsByEnd = _ -> IntStream.range(0, 150).mapToObj(i -> "a" + i).toList();
        runUntil(30);
        assertThat(webhook.about("a")).hasSize(RuleState.ALERTS_MAX);
        assertThat(webhook.about(RuleState.FAILED)).hasSize(1);
    }

    @Test
    void aFullOutboxKeepsWhatStillFiresAndDoesNotAffectTheOtherDestination() throws Exception {
        define(0, 0, true);
        webhook.down = true;
        hostsByEnd =
                end ->
                        IntStream.range(0, 81)
                                .mapToObj(i -> i == 0 ? "a" : "b" + end + "." + i)
                                .toList();
        runUntil(35);
        assertThat(runner.state().outbox().queue()).hasSize(Outbox.NOTIFICATIONS_MAX);
        assertThat(services.meters().dropped.count()).isEqualTo(61);
        assertThat(Set.copyOf(alertmanager.received)).hasSize(561);
        webhook.down = false;
        failOverAt(36);
        runUntil(37);
        assertThat(webhook.received).contains("+a@0");
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void faultsAndASecondLeaderLoseNoTransition(long seed) throws Exception {
        var random = new Random(seed);
        var matching = new HashSet<Long>();
        var expected = new ArrayList<String>();
        int streak = 0;
        for (long end = 0; end <= 400; end += 10) {
            if (end < 400 && random.nextInt(3) > 0) {
                matching.add(end);
                if (++streak == 2) expected.add("+a@" + end);
            } else {
                if (streak >= 2) expected.add("-a@" + end);
                streak = 0;
            }
        }
        BooleanSupplier fault = () -> now < 400 && random.nextInt(6) == 0;
        hostsByEnd =
                end -> {
                    if (fault.getAsBoolean())
                        throw new QueryException(
                                QueryException.Code.SHARDS_UNAVAILABLE, "down", null);
                    return matching.contains(end) ? List.of("a") : List.of();
                };
        define(10, 0, true);
        RuleRunner deposed = runner;
        while (now < 900) {
            objects.rejectsWrites = fault.getAsBoolean();
            objects.losesResponses = fault.getAsBoolean();
            webhook.down = fault.getAsBoolean();
            alertmanager.down = fault.getAsBoolean();
            if (fault.getAsBoolean()) {
                deposed = runner;
                failOverAt(now + random.nextInt(30));
            }
            if (fault.getAsBoolean()) deposed.step(store.rule("r", DEADLINE));
            runUntil(now + 2);
        }
        assertThat(webhook.about("a").stream().distinct()).containsExactlyElementsOf(expected);
        assertThat(alertmanager.about("a")).hasSameElementsAs(expected);
        assertThat(store.state("r", DEADLINE).outbox()).isEqualTo(Outbox.EMPTY);
    }

    @Test
    void readsVersionOneOfTheStoredFormatAndRefusesALaterOne() throws Exception {
        String rule =
                """
                {"updated_millis": 0, "rule": {"name": "r", "query": "x", "condition": "count > 0",
                 "group_by": [], "window_millis": 10000, "interval_millis": 10000, "for_millis": 0,
                 "delay_millis": 0, "labels": {}, "annotations": {}, "enabled": true}}
                """;
        String alert =
                """
                {"labels": {"host": "a"}, "annotations": {}, "value": "1", "firing": true, "since_millis": 0}
                """;
        putObject("alerts/rules", 1, "[" + rule + "]");
        putObject(
                "alerts/state/r",
                1,
                """
                {"saved": %1$s, "cursor_millis": 0, "alerts": [%2$s], "failure": null,
                 "outbox": {"accepted_millis": {}, "dropped": 0, "queue": [
                   {"alert": %2$s, "end_millis": null, "queued_millis": 0, "recipients": ["webhook"]}]}}
                """
                        .formatted(rule, alert));
        runUntil(20);
        assertThat(webhook.received).containsExactly("+a@0", "-a@10");
        putObject("alerts/rules", 3, "[]");
        assertThatThrownBy(() -> define(0, 0, true)).isInstanceOf(LynseException.class);
    }

    @Test
    void keepFiringForBridgesAGapAndSurvivesAFailover() throws Exception {
        defineLogQl(0, 30, 0);
        hostsByEnd = end -> end == 10 || end == 40 ? List.of("a") : List.of();
        runUntil(65);
        failOverAt(66);
        runUntil(130);
        assertThat(webhook.received).containsExactly("+a@10", "-a@80");
    }

    @Test
    void keepFiringForDoesNotHoldAPendingAlert() throws Exception {
        defineLogQl(20, 60, 0);
        hostsByEnd = end -> end == 20 || end > 40 ? List.of() : List.of("a");
        runUntil(130);
        assertThat(webhook.received).isEmpty();
    }

    @Test
    void aRuleOverItsLimitHasNoAlertsAndCountsThoseThatItKeepsFiring() throws Exception {
        defineLogQl(0, 60, 2);
        hostsByEnd = end -> end < 20 ? List.of("a") : List.of("b", "c");
        runUntil(25);
        assertThat(webhook.received).containsExactly("+a@0", "-a@20", "+" + RuleState.FAILED);
        runUntil(35);
        assertThat(webhook.received).endsWith("+b@30", "+c@30", "-" + RuleState.FAILED);
    }

    @Test
    void aNewLeaderWaitsForShippersAlthoughALogQlRuleHasNoDelay() throws Exception {
        defineLogQl(0, 0, 0);
        runUntil(5);
        failOverAt(300);
        runUntil(320);
        burst(50, 50);
        runUntil(340);
        assertThat(webhook.received).containsExactly("+a@50", "-a@60");
    }

    @Test
    void onlyObjectsWithALogQlRuleHaveTheSecondVersion() throws Exception {
        burst(0, 1000);
        defineLogQl(0, 0, 0);
        runUntil(5);
        assertThat(List.of(readObject("alerts/rules"), readObject("alerts/state/r")))
                .allMatch(json -> json.startsWith("{\"version\":2,"));
        define(0, 0, true);
        runUntil(10);
        assertThat(List.of(readObject("alerts/rules"), readObject("alerts/state/r")))
                .allMatch(json -> json.startsWith("{\"version\":1,"))
                .noneMatch(json -> json.contains("logql") || json.contains("absent_since"));
    }

    @Test
    void theLargestRuleIsNotLimitedWhileOtherRulesLeaveRoom() throws Exception {
        summary = "x".repeat(16_000);
        hostsByEnd = _ -> hosts(RuleState.ALERTS_MAX);
        define(0, 0, true);
        runUntil(5);
        assertThat(webhook.received).hasSize(RuleState.ALERTS_MAX);
        assertThat(runner.state().failure()).isNull();
    }

    @Test
    void atTheTotalLimitAlertsStayButDoNotGrow() throws Exception {
        summary = "x".repeat(10_000);
        hostsByEnd = _ -> hosts(5);
        define(0, 0, true);
        runUntil(5);
        StateSize before = runner.size();

        otherRules = StateSize.TOTAL_MAX;
        summary = "x".repeat(16_000);
        hostsByEnd = _ -> hosts(6);
        runUntil(15);
        assertThat(runner.size()).isEqualTo(before);
        assertThat(webhook.received).hasSize(6).endsWith("+" + RuleState.FAILED);

        otherRules = StateSize.ZERO;
        runUntil(60);
        assertThat(runner.state().alerts()).hasSize(6);
        assertThat(runner.state().failure()).isNull();
    }

    @Test
    void atTheTotalLimitASmallRuleFiresAndLosesOnlyItsOldestNotifications() throws Exception {
        otherRules = StateSize.TOTAL_MAX;
        summary = "x".repeat(16_000);
        hostsByEnd = end -> List.of("h" + end);
        webhook.down = true;
        define(0, 0, true);
        runUntil(105);
        assertThat(runner.state().failure()).isNull();
        assertThat(runner.size().notificationBytes()).isBetween(100L << 10, 128L << 10);
        assertThat(runner.state().outbox().dropped()).isPositive();
        assertThat(runner.state().outbox().queue().getLast().alert().labels())
                .containsValue("h100");
    }

    private StateSize totalSize() {
        return otherRules.plus(runner.size());
    }

    private static List<String> hosts(int count) {
        return IntStream.range(0, count).mapToObj(i -> "h" + i).toList();
    }

    private String readObject(String key) {
        return new String(requireNonNull(new SavedObjects(objects).read(key, DEADLINE)), UTF_8);
    }

    private void defineLogQl(long forSeconds, long keepFiringSeconds, int limit) {
        var options = new LogQlOptions("A", null, keepFiringSeconds * 1000, limit, Map.of(), null);
        store.put(
                AlertRule.ofLogQl(
                        "r", "x", 10_000, forSeconds * 1000, 0, Map.of(), Map.of(), true, options),
                now * 1000,
                DEADLINE);
    }

    private void putObject(String key, int version, String content) {
        new SavedObjects(objects)
                .put(
                        key,
                        "{\"version\": %d, \"content\": %s}"
                                .formatted(version, content)
                                .getBytes(UTF_8),
                        DEADLINE);
    }

    private List<Alert> matches(long endMillis) {
        return hostsByEnd.apply(endMillis / 1000).stream()
                .map(host ->
                        new Alert(
                                Map.of("host", host),
                                summary.isEmpty() ? Map.of() : Map.of(Alert.SUMMARY, summary),
                                Long.toString(endMillis),
                                false,
                                endMillis))
                .toList();
    }

    private void define(long forSeconds, long delaySeconds, boolean enabled) {
        store.put(
                new AlertRule(
                        "r",
                        "x",
                        "count > 0",
                        List.of(),
                        10_000,
                        10_000,
                        forSeconds * 1000,
                        delaySeconds * 1000,
                        Map.of(),
                        Map.of(),
                        enabled,
                        null),
                now * 1000,
                DEADLINE);
    }

    private void burst(long firstEnd, long lastEnd) {
        hostsByEnd = end -> end >= firstEnd && end <= lastEnd ? List.of("a") : List.of();
    }

    private void failOverAt(long time) {
        now = time;
        runner = new RuleRunner("r", services);
    }

    private void runUntil(long time) throws InterruptedException {
        SavedRule saved = store.rules(DEADLINE).get("r");
        for (; now < time; now++) runner.step(saved);
    }
}
