package io.lynse.tests.streams;

import static io.lynse.tests.streams.NumberedEvents.numbers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.peer.HttpPeers;
import io.lynse.coordinator.restore.RestoreService;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.stream.ClusterLogBackend;
import io.lynse.coordinator.stream.ClusterLogDeployment;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.OlderCluster;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The events of one host on three shard groups, through two coordinators. The first tests simulate
 * an upgrade, and the last one stops the primary of the first group.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SpreadEventsIT {
    private static final int BATCH = 50;
    private static final int BATCHES = 12;
    private static final int EVENTS = BATCH * BATCHES;
    private static final String HOST = "busy";
    private static final String FINALIZE = "/cluster/finalize-upgrade";
    private static final LeaseImage.Holder OLD = new LeaseImage.Holder("old", "1");

    /** Is after the start of Loki's time slices. */
    private static final Instant LATER = Instant.parse("2200-01-01T00:00:00Z");

    private ShardNodes nodes;
    private Server leader;
    private Server standby;
    private int syslogPort;

    @BeforeAll
    void start(@TempDir Path directory) {
        nodes = new ShardNodes(directory.resolve("nodes"), 4);
        List<NodeAddress> at = nodes.addresses();
        List<Map<String, ?>> groups =
                List.of(
                        Map.of("primary", at.get(0).uri(), "replicas", List.of(at.get(1).uri())),
                        Map.of("primary", at.get(2).uri()),
                        Map.of("primary", at.get(3).uri()));
        OlderCluster.form(StreamCoordinators.config(directory, groups), at.get(2), directory);
        leader = StreamCoordinators.start(directory, "c1", groups, at.get(2), Map.of());
        StreamCoordinators.awaitStatus(leader.api(), "healthy");
        syslogPort = FreePorts.find(1).getFirst();
        standby =
                StreamCoordinators.start(
                        directory,
                        "c2",
                        groups,
                        at.get(2),
                        Map.of(
                                "lynse.syslog.tcp",
                                "127.0.0.1:" + syslogPort,
                                "lynse.syslog.index",
                                "syslog"));
        StreamCoordinators.awaitStatus(standby.api(), "healthy");
    }

    @AfterAll
    void stop() {
        standby.close();
        leader.close();
        nodes.close();
    }

    @Test
    @Order(1)
    void aKeyedRetryFollowsItsFirstAttemptInBothDirectionsOfAnUpgrade() throws IOException {
        List<Long> start = eventsByGroup();
        sendBatches(SpreadProtocol.LINES, via(leader, "rotated"), HOST, true);
        assertThat(growthSince(start)).doesNotContain(0L);

        announceOldCoordinator();
        start = eventsByGroup();
        sendBatches(SpreadProtocol.LINES, via(standby, "rotated"), HOST, true);
        sendBatches(SpreadProtocol.LINES, via(leader, "at-home"), HOST, true);
        assertThat(growthSince(start)).containsExactlyInAnyOrder(0L, 0L, (long) EVENTS);
        assertThat(sendLines(via(leader, "mixed"), numbers(0, BATCH), null))
                .as("an older node must accept the context")
                .doesNotContain("~");

        retireOldCoordinator();
        sendBatches(SpreadProtocol.LINES, via(standby, "at-home"), HOST, true);
        for (String stream : List.of("rotated", "at-home"))
            assertThat(inQueryOrder(via(leader, stream))).isEqualTo(numbers(0, EVENTS));
        assertThat(authority(leader).image().formatLevel())
                .as("a rollback is still possible")
                .isLessThan(FormatLevel.LOKI.number());

        ApiResponse reused =
                SpreadProtocol.LINES.send(
                        via(leader, "rotated"), numbers(1000, 1100), LATER, HOST, "rotated-0");
        assertThat(reused.status()).isEqualTo(422);
        assertThat(via(leader, "rotated").count()).isEqualTo(EVENTS);
    }

    @Test
    @Order(2)
    void aPushFromBeforeTheSlicesIsStillRecognized() throws IOException {
        for (int attempt = 0; attempt < 2; attempt++)
            SpreadProtocol.LOKI.store(via(leader, "held"), batch(0), LATER, HOST, null);
        assertThat(via(leader, "held").count())
                .as("a push starts no content ids")
                .isEqualTo(2 * BATCH);

        authority(leader)
                .propose(
                        new Command.RaiseFormatLevel(FormatLevel.LOKI.number()),
                        Deadline.after(Server.TIMEOUT));
        awaitImage(image -> image.formatLevel() == FormatLevel.LOKI.number());
        assertThat(deployment().isReadyForSlices()).as("slices start by themselves").isFalse();
        announceOldCoordinator();
        Instant now = Instant.now();
        for (int batch = 0; batch < BATCHES; batch++)
            SpreadProtocol.LOKI.store(
                    via(leader, "early"), batch(batch), now.minusSeconds(batch), HOST, null);
        List<Long> start = eventsByGroup();
        pushLinesWithHosts(via(leader, "hosts"), now);
        assertThat(growthSince(start)).as("the routing of release 0.5.0").doesNotContain(0L);
        assertThat(standby.api().post(FINALIZE, Map.of()).status()).isEqualTo(503);
        assertThat(hasSlices(authority(leader).image())).isFalse();

        retireOldCoordinator();
        standby.api().call(FINALIZE, Map.of());
        awaitImage(SpreadEventsIT::hasSlices);
        assertThat(authority(leader).image().formatLevel()).isEqualTo(FormatLevel.CURRENT.number());
        for (int batch = 0; batch < BATCHES; batch++)
            SpreadProtocol.LOKI.store(
                    via(standby, "early"), batch(batch), now.minusSeconds(batch), HOST, null);
        assertThat(via(leader, "early").stored()).isEqualTo(numbers(0, EVENTS));
        pushLinesWithHosts(via(standby, "hosts"), now);
        assertThat(via(leader, "hosts").count()).isEqualTo(BATCH);
    }

    @Test
    @Order(3)
    void hostsInTheLinesDoNotSplitAPushAfterTheFinalization() throws IOException {
        startSlices();
        List<Long> start = eventsByGroup();
        pushLinesWithHosts(via(leader, "labels"), LATER);
        pushLinesWithHosts(via(standby, "labels"), LATER);

        assertThat(growthSince(start)).containsExactlyInAnyOrder(0L, 0L, (long) BATCH);
        assertThat(inQueryOrder(via(leader, "labels"))).isEqualTo(batch(0));
    }

    @Test
    @Order(3)
    void thePushesOfAHostStayInOneGroupForMinutes() throws IOException {
        startSlices();
        LogSettings settings = Objects.requireNonNull(authority(leader).image().logSettings());
        // This is 34 minutes into a long slice, and over a day after the finalization.
        Instant time = Instant.ofEpochMilli(settings.slicedFromMillis()).plus(Duration.ofHours(25));
        List<Long> start = eventsByGroup();
        for (Server coordinator : List.of(leader, standby)) {
            for (int batch = 0; batch < BATCHES; batch++)
                SpreadProtocol.LOKI.store(
                        via(coordinator, "pod"),
                        batch(batch),
                        time.plusSeconds(30L * batch),
                        HOST,
                        null);
        }
        assertThat(growthSince(start)).containsExactlyInAnyOrder(0L, 0L, (long) EVENTS);
    }

    @ParameterizedTest
    @EnumSource
    @Order(3)
    void oneHostAndNoHostSpreadInOrderAndOnce(SpreadProtocol protocol) throws IOException {
        if (protocol == SpreadProtocol.LOKI) startSlices();
        for (String host : new String[] {HOST, null}) {
            // The name determines the keys, and so the groups.
            String stream = protocol + "." + host;
            boolean keyed = protocol != SpreadProtocol.LOKI;
            List<Long> start = eventsByGroup();
            sendBatches(protocol, via(leader, stream), host, keyed);
            sendBatches(protocol, via(standby, stream), host, keyed);

            assertThat(growthSince(start)).as(stream).doesNotContain(0L);
            assertThat(inQueryOrder(via(standby, stream))).isEqualTo(numbers(0, EVENTS));
        }
    }

    /** The keys are random. By chance, a group gets no batch once in 10^10 runs. */
    @Test
    @Order(3)
    void requestsWithoutAKeySpreadAndATailKeepsEachInOrder() throws Exception {
        NumberedEvents events = via(leader, "unkeyed");
        List<Long> start = eventsByGroup();
        int batches = 60;
        try (var tail = new NumberedTail(via(standby, "unkeyed"))) {
            for (int batch = 0; batch < batches; batch++)
                SpreadProtocol.HEC.store(events, batch(batch), LATER, HOST, null);

            assertThat(tail.awaitNumbers(batches * BATCH)).isEqualTo(numbers(0, batches * BATCH));
            assertEachBatchIsInOrder(tail.received());
        }
        assertEachBatchIsInOrder(inQueryOrder(events));
        assertThat(growthSince(start)).doesNotContain(0L);
    }

    @Test
    @Order(3)
    void aContinuedLogSpreadsAndKeepsEqualTimesInOrder() throws IOException {
        NumberedEvents events = via(leader, "continued");
        List<Long> start = eventsByGroup();
        String context = null;
        for (int batch = 0; batch < BATCHES; batch++) {
            String next = sendLines(events, batch(batch), context);
            assertThat(sendLines(via(standby, "continued"), batch(batch), context))
                    .as("the context of a retry")
                    .isEqualTo(next);
            context = next;
        }
        assertThat(growthSince(start)).doesNotContain(0L);
        assertThat(inQueryOrder(events)).isEqualTo(numbers(0, EVENTS));
    }

    @Test
    @Order(3)
    void syslogSpreadsAndKeepsEqualTimesInOrder() throws IOException {
        NumberedEvents events = via(leader, "syslog");
        List<Long> start = eventsByGroup();
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), syslogPort)) {
            for (int batch = 0; batch < BATCHES; batch++) {
                for (long n : batch(batch))
                    socket.getOutputStream()
                            .write(
                                    "<13>1 %s %s app - - - n=%d\n"
                                            .formatted(timeOfLine(n), HOST, n)
                                            .getBytes(StandardCharsets.UTF_8));
                long sent = (batch + 1L) * BATCH;
                awaitTrue(() -> events.count() == sent);
            }
        }
        assertThat(growthSince(start)).doesNotContain(0L);
        assertThat(inQueryOrder(events)).isEqualTo(numbers(0, EVENTS));
    }

    @Test
    @Order(3)
    void smallRequestsCopiesAndDocumentsWithIdsStayWithTheirHost() throws IOException {
        NumberedEvents events = via(leader, "staying");
        List<Long> start = eventsByGroup();
        for (int batch = 0; batch < BATCHES; batch++) {
            SpreadProtocol.LINES.store(events, numbers(1, BATCH), timeOfBatch(batch), HOST, null);
            List<Map<String, String>> copies =
                    batch(batch).stream()
                            .map(n ->
                                    Map.of(
                                            "_raw",
                                            "copy",
                                            "_time",
                                            timeOfLine(n).toString(),
                                            "index",
                                            "staying",
                                            "host",
                                            HOST))
                            .toList();
            events.api()
                    .send(
                            "POST",
                            "/api/v1/ingest?verbatim=true",
                            Map.of(),
                            Api.JSON.writeValueAsBytes(copies))
                    .orFail("copy");
            Instant time = timeOfBatch(batch);
            String documents =
                    batch(0).stream()
                            .map(n ->
                                    "{\"create\":{\"_id\":\"%d\"}}\n{\"host\":\"%s\",\"@timestamp\":\"%s\"}\n"
                                            .formatted(n, HOST, time))
                            .collect(Collectors.joining());
            ApiResponse bulk =
                    events.api()
                            .send(
                                    "POST",
                                    "/staying/_bulk",
                                    Map.of(),
                                    documents.getBytes(StandardCharsets.UTF_8));
            assertThat(NumberedEvents.statuses(bulk)).containsOnly(batch == 0 ? 201 : 409);
        }
        assertThat(growthSince(start))
                .containsExactlyInAnyOrder(0L, 0L, 2L * EVENTS - BATCHES + BATCH);
    }

    @Test
    @Order(4)
    void retriesAfterAFailoverAreStoredOnceAlsoInOtherBatches() throws IOException {
        startSlices();
        sendBatches(SpreadProtocol.OTLP, via(leader, "keys"), HOST, true);
        sendBatches(SpreadProtocol.LOKI, via(leader, "pushes"), HOST, false);

        nodes.stop(0);

        sendBatches(SpreadProtocol.OTLP, via(standby, "keys"), HOST, true);
        for (int batch = 0; batch < BATCHES; batch++)
            SpreadProtocol.LOKI.store(
                    via(standby, "pushes"),
                    batch(batch).subList(batch, 20),
                    hourOfBatch(batch),
                    HOST,
                    null);
        for (String stream : List.of("keys", "pushes"))
            assertThat(inQueryOrder(via(leader, stream))).isEqualTo(numbers(0, EVENTS));
    }

    private static NumberedEvents via(Server coordinator, String stream) {
        return new NumberedEvents(coordinator.api(), stream);
    }

    private static List<Long> batch(int batch) {
        return numbers((long) batch * BATCH, (batch + 1L) * BATCH);
    }

    private static Instant timeOfBatch(int batch) {
        return LATER.plusSeconds(4L * batch);
    }

    /** The Loki entries of a host need hours to reach all groups. */
    private static Instant hourOfBatch(int batch) {
        return LATER.plus(Duration.ofHours(batch));
    }

    /** Runs of equal times span the ends of the batches. */
    private static Instant timeOfLine(long n) {
        return LATER.plusSeconds(4 * (n / 70));
    }

    private static void sendBatches(
            SpreadProtocol protocol, NumberedEvents events, @Nullable String host, boolean keyed)
            throws IOException {
        for (int batch = 0; batch < BATCHES; batch++)
            protocol.store(
                    events,
                    batch(batch),
                    protocol == SpreadProtocol.LOKI && host != null
                            ? hourOfBatch(batch)
                            : timeOfBatch(batch),
                    host,
                    keyed ? events.stream() + "-" + batch : null);
    }

    private static void pushLinesWithHosts(NumberedEvents events, Instant time) throws IOException {
        String nanos = time.getEpochSecond() + "000000000";
        List<List<String>> values =
                batch(0).stream().map(n -> List.of(nanos, "host=web" + n + " n=" + n)).toList();
        Map<String, String> labels = Map.of("index", events.stream(), "node", "a");
        Map<String, ?> body =
                Map.of("streams", List.of(Map.of("stream", labels, "values", values)));
        assertThat(events.api().post("/loki/api/v1/push", body).status()).isEqualTo(204);
    }

    /** Sends a part of a log as {@code lynse ingest} does, and returns the next context. */
    private static String sendLines(
            NumberedEvents events, List<Long> numbers, @Nullable String context)
            throws IOException {
        var headers =
                new HashMap<>(
                        Map.of(
                                "X-Index",
                                events.stream(),
                                "X-Host",
                                HOST,
                                "Idempotency-Key",
                                events.stream() + "-" + numbers.getFirst()));
        if (context != null) headers.put("X-Lynse-Line-Context", context);
        String lines =
                numbers.stream()
                        .map(n -> (n % 70 == 0 ? timeOfLine(n) + " n=" : "  at n=") + n)
                        .collect(Collectors.joining("\n"));
        return events.api()
                .send("POST", "/api/v1/ingest/raw", headers, lines.getBytes(StandardCharsets.UTF_8))
                .orFail("ingest")
                .headers()
                .firstValue("X-Lynse-Line-Context")
                .orElseThrow();
    }

    private static List<Long> inQueryOrder(NumberedEvents events) throws IOException {
        return events.query("where true")
                .orFail("query")
                .json()
                .at("/data/events")
                .valueStream()
                .map(NumberedEvents::number)
                .toList();
    }

    private static void assertEachBatchIsInOrder(List<Long> numbers) {
        assertThat(numbers.stream().collect(Collectors.groupingBy(n -> n / BATCH)).values())
                .isNotEmpty()
                .allSatisfy(batch -> assertThat(batch).hasSize(BATCH).isSorted());
    }

    private List<Long> eventsByGroup() {
        Callable<List<JsonNode>> groups =
                () ->
                        StreamCoordinators.status(leader.api())
                                .at("/events/groups")
                                .valueStream()
                                .toList();
        return await()
                .atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        groups,
                        all -> all.stream().allMatch(each -> each.path("current").asBoolean()))
                .stream()
                .map(group -> group.path("events").asLong())
                .toList();
    }

    private List<Long> growthSince(List<Long> start) {
        List<Long> now = eventsByGroup();
        return IntStream.range(0, now.size()).mapToObj(i -> now.get(i) - start.get(i)).toList();
    }

    private void startSlices() throws IOException {
        leader.api().call(FINALIZE, Map.of());
        SpreadProtocol.LOKI.store(
                via(leader, "first-push"),
                List.of(0L),
                Instant.ofEpochSecond(1_700_000_000),
                HOST,
                null);
        awaitImage(SpreadEventsIT::hasSlices);
    }

    private ClusterLogDeployment deployment() {
        var beans = leader.context();
        return new ClusterLogDeployment(
                authority(leader),
                beans.getBean(LeaseElector.class),
                beans.getBean(ClusterHealth.class),
                beans.getBean(HttpPeers.class),
                _ -> Optional.empty(),
                beans.getBean(ClusterLogBackend.class),
                beans.getBean(RestoreService.class));
    }

    private static boolean hasSlices(ClusterImage image) {
        LogSettings settings = image.logSettings();
        return settings != null && settings.slicedFromMillis() != 0;
    }

    private void announceOldCoordinator() {
        authority(leader)
                .propose(
                        new Command.AnnounceCoordinator(
                                OLD, standby.api().base(), FormatLevel.LOKI.number()),
                        Deadline.after(Server.TIMEOUT));
        awaitImage(image -> image.coordinators().containsKey(OLD));
    }

    private void retireOldCoordinator() {
        authority(leader)
                .propose(new Command.RetireCoordinator(OLD, 1), Deadline.after(Server.TIMEOUT));
        awaitImage(image -> !image.coordinators().containsKey(OLD));
    }

    private void awaitImage(Predicate<ClusterImage> condition) {
        awaitTrue(() ->
                condition.test(authority(leader).image())
                        && condition.test(authority(standby).image()));
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        await().atMost(Server.TIMEOUT).pollInterval(Duration.ofMillis(20)).until(condition);
    }

    private static MetadataAuthority authority(Server coordinator) {
        return coordinator.context().getBean(MetadataAuthority.class);
    }
}
