package io.lynse.tests.streams;

import static io.lynse.tests.streams.NumberedEvents.numbers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.stream.ClusterLogBackend;
import io.lynse.events.model.Rotation;
import io.lynse.model.logs.LogSettings;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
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
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Events stay in their home group if the other group could reject them. The home of events without
 * a host is the second of the two groups.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SpreadPauseIT {
    private static final int BATCH = Rotation.EVENTS_MIN;
    private static final int BATCHES = 12;
    private static final int EVENTS = BATCH * BATCHES;

    /** Is after the start of Loki's time slices. */
    private static final Instant LATER = Instant.parse("2200-01-01T00:00:00Z");

    private ShardNodes nodes;
    private Server coordinator;
    private int syslogPort;

    @BeforeAll
    void start(@TempDir Path directory) {
        nodes = new ShardNodes(directory.resolve("nodes"), 2);
        List<NodeAddress> at = nodes.addresses();
        syslogPort = FreePorts.find(1).getFirst();
        coordinator =
                StreamCoordinators.start(
                        directory,
                        "c",
                        List.of(
                                Map.of("primary", at.get(0).uri()),
                                Map.of("primary", at.get(1).uri())),
                        at.get(1),
                        Map.of(
                                "lynse.syslog.tcp",
                                "127.0.0.1:" + syslogPort,
                                "lynse.syslog.index",
                                "syslog"));
        StreamCoordinators.awaitStatus(coordinator.api(), "healthy");
    }

    @AfterAll
    void stop() {
        coordinator.close();
        nodes.close();
    }

    @Test
    @Order(1)
    void anOutageOfAnotherGroupDelaysNoEvent() throws IOException {
        SpreadProtocol.LINES.store(stream("first"), List.of(0L), LATER, null, null);
        nodes.stop(0);
        awaitTrue(() -> !backend().maySpread());
        sendBatches(SpreadProtocol.HEC, "unkeyed", false);
        sendSyslog();
        awaitTrue(() -> eventsInGroup(1) == 1 + 2 * EVENTS);

        nodes.start(0);
        awaitTrue(backend()::maySpread);
        assertThat(stream("unkeyed").stored()).isEqualTo(numbers(0, EVENTS));
        assertThat(stream("syslog").stored()).isEqualTo(numbers(0, EVENTS));
    }

    @Test
    @Order(2)
    void aCrowdedGroupEndsSpreadingButRetriesFollowTheirFirstAttempt() throws IOException {
        SpreadProtocol.LOKI.store(stream("first"), List.of(1L), Instant.now(), null, null);
        awaitTrue(this::hasSlices);
        awaitTrue(backend()::maySpread);
        sendBatches(SpreadProtocol.LINES, "before", true);
        long spread = eventsInGroup(0);
        assertThat(spread).isGreaterThanOrEqualTo(BATCH);

        // Documents with an _id stay in their home group.
        String documents =
                IntStream.range(0, Rotation.CROWDED_STREAMS)
                        .mapToObj(
                                "{\"index\":{\"_index\":\"day-%d\",\"_id\":\"1\"}}\n{\"n\":1}\n"
                                        ::formatted)
                        .collect(Collectors.joining());
        assertThat(NumberedEvents.statuses(post("/_bulk", Map.of(), documents))).containsOnly(201);
        awaitTrue(() -> !backend().hasRoomToSpread());

        sendBatches(SpreadProtocol.LINES, "before", true);
        sendBatches(SpreadProtocol.LINES, "keyed", true);
        sendBatches(SpreadProtocol.BULK, "bulk", false);
        sendBatches(SpreadProtocol.LOKI, "pushed", false);
        String context = null;
        for (int batch = 0; batch < BATCHES; batch++) context = sendLines(batch, context);

        assertThat(eventsInGroup(0)).isEqualTo(spread);
        for (String name : List.of("before", "keyed", "bulk", "pushed", "continued"))
            assertThat(stream(name).stored()).as(name).isEqualTo(numbers(0, EVENTS));
    }

    private NumberedEvents stream(String name) {
        return new NumberedEvents(coordinator.api(), name);
    }

    private static List<Long> batch(int batch) {
        return numbers((long) batch * BATCH, (batch + 1L) * BATCH);
    }

    private static Instant timeOf(long n) {
        return LATER.plusSeconds(4 * (n / BATCH));
    }

    private void sendBatches(SpreadProtocol protocol, String name, boolean keyed)
            throws IOException {
        for (int i = 0; i < BATCHES; i++) {
            List<Long> batch = batch(i);
            protocol.store(
                    stream(name), batch, timeOf(batch.getFirst()), null, keyed ? name + i : null);
        }
    }

    /** The host "b" has the same home group as the events without a host. */
    private void sendSyslog() throws IOException {
        String messages =
                numbers(0, EVENTS).stream()
                        .map(n -> "<13>1 %s b app - - - n=%d\n".formatted(timeOf(n), n))
                        .collect(Collectors.joining());
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), syslogPort)) {
            socket.getOutputStream().write(messages.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Returns the context for the next lines. */
    private String sendLines(int batch, @Nullable String context) throws IOException {
        var headers = new HashMap<>(Map.of("X-Index", "continued"));
        if (context != null) headers.put("X-Lynse-Line-Context", context);
        String lines =
                batch(batch).stream()
                        .map(n -> timeOf(n) + " n=" + n)
                        .collect(Collectors.joining("\n"));
        return post("/api/v1/ingest/raw", headers, lines)
                .headers()
                .firstValue("X-Lynse-Line-Context")
                .orElseThrow();
    }

    private ApiResponse post(String path, Map<String, String> headers, String body)
            throws IOException {
        return coordinator
                .api()
                .send("POST", path, headers, body.getBytes(StandardCharsets.UTF_8))
                .orFail("ingest");
    }

    private long eventsInGroup(int group) {
        Callable<JsonNode> status =
                () -> StreamCoordinators.status(coordinator.api()).at("/events/groups/" + group);
        return await().atMost(Server.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(status, each -> each.path("current").asBoolean())
                .path("events")
                .asLong();
    }

    private boolean hasSlices() {
        LogSettings settings =
                coordinator.context().getBean(MetadataAuthority.class).image().logSettings();
        return settings != null && settings.slicedFromMillis() != 0;
    }

    private ClusterLogBackend backend() {
        return coordinator.context().getBean(ClusterLogBackend.class);
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        await().atMost(Server.TIMEOUT).pollInterval(Duration.ofMillis(20)).until(condition);
    }
}
