package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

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
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Log streams through a leading and a standby coordinator. Group {@code sg0} has nodes 0 and 1, and
 * {@code sg1} has node 2. Node 3 joins later. The tests share the cluster, and the later ones stop
 * its nodes.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterStreamsIT {
    private ShardNodes nodes;
    private Server leader;
    private Server standby;

    @BeforeAll
    void start(@TempDir Path directory) {
        nodes = new ShardNodes(directory.resolve("nodes"), 4);
        List<NodeAddress> at = nodes.addresses();
        List<Map<String, ?>> groups =
                List.of(
                        Map.of(
                                "name",
                                "sg0",
                                "primary",
                                at.get(0).uri(),
                                "replicas",
                                List.of(at.get(1).uri())),
                        Map.of("name", "sg1", "primary", at.get(2).uri()));
        leader = StreamCoordinators.start(directory, "c1", groups, at.get(2), "7d");
        StreamCoordinators.awaitStatus(leader.api(), "healthy");
        standby = StreamCoordinators.start(directory, "c2", groups, at.get(2), "7d");
        StreamCoordinators.awaitStatus(standby.api(), "healthy");
    }

    @AfterAll
    void stop() {
        standby.close();
        leader.close();
        nodes.close();
    }

    private static NumberedEvents via(Server coordinator, String stream) {
        return new NumberedEvents(coordinator.api(), stream);
    }

    @Test
    @Order(1)
    void statusShowsSkewIfSmallRequestsHaveNoHost() throws IOException {
        for (int request = 0; request < 50; request++)
            via(standby, "hostless")
                    .sendLines(Collections.nCopies(40, "no host"), null)
                    .orFail("ingest");

        JsonNode status = StreamCoordinators.status(leader.api());
        assertThat(status.path("index_count").asInt()).isEqualTo(1);
        assertThat(
                        status.at("/events/groups")
                                .valueStream()
                                .map(group -> group.path("events").asLong()))
                .containsExactly(0L, 2000L);
        assertThat(status.at("/events/skewed").asBoolean()).isTrue();
        assertThat(status.at("/events/advice").asString()).contains("sg1", "X-Host");
    }

    @Test
    @Order(2)
    void eachCoordinatorReadsWhatTheOtherAcknowledged() throws IOException {
        via(standby, "shared").send(0, 100, null).orFail("ingest");
        assertThat(via(leader, "shared").stored()).isEqualTo(NumberedEvents.numbers(0, 100));
        via(leader, "shared").send(0, 100, null).orFail("ingest");
        assertThat(via(standby, "shared").count())
                .as("equal lines are separate events")
                .isEqualTo(200);
    }

    @Test
    @Order(3)
    void aReusedKeyStoresNothingInAnyGroup() throws IOException {
        via(leader, "keyed").sendLines(List.of("n=0 host=web-0"), "key").orFail("ingest");
        via(standby, "keyed").sendLines(List.of("n=0 host=web-0"), "key").orFail("retry");

        ApiResponse reused = via(standby, "keyed").send(0, 100, "key");

        assertThat(reused.json().at("/error/code").asString()).isEqualTo("IDEMPOTENCY_KEY_REUSED");
        assertThat(via(leader, "keyed").stored()).containsExactly(0L);
    }

    @Test
    @Order(4)
    void aMemberRejectsDirectLogRequests() throws IOException {
        var member = new NumberedEvents(Api.at(nodes.addresses().get(2).httpPort()), "direct");

        assertThat(member.send(0, 10, null).status()).isEqualTo(409);
        assertThat(member.query("stats count").status()).isEqualTo(409);
        assertThat(via(leader, "direct").count()).isZero();
    }

    @Test
    @Order(4)
    void aSizeLimitKeepsTheNewestEventsOfAllGroups() throws IOException {
        standby.api()
                .callWithRetry(
                        "/cluster/set-retention",
                        Map.of("stream", "sized*", "max_size", "200", "confirm", true));
        NumberedEvents events = via(leader, "sized");
        for (int n = 10; n < 40; n++) // each line has 20 bytes, and fills a block
        events.sendLines(List.of("n=%d host=web-%d a=1".formatted(n, n)), null).orFail("ingest");

        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(30, 40)));
        leader.api()
                .callWithRetry(
                        "/cluster/set-retention",
                        Map.of("stream", "sized*", "remove", true, "confirm", true));
    }

    @Test
    @Order(5)
    void eventsKeysAndATailSurviveAFailover() throws Exception {
        NumberedEvents events = via(standby, "failover");
        assertThat(
                        NumberedEvents.statuses(
                                via(leader, "ids")
                                        .bulk(
                                                "index",
                                                NumberedEvents.numbers(0, 50),
                                                true,
                                                Map.of())))
                .containsOnly(201);
        assertThat(via(leader, "pushed").push(0, 50).status()).isEqualTo(204);
        via(leader, "dropped").send(0, 100, null).orFail("ingest");
        StreamCoordinators.drop(standby.api(), "dropped").orFail("drop");
        via(leader, "dropped").send(100, 110, null).orFail("ingest");
        try (var tail = new NumberedTail(events)) {
            events.send(0, 200, "before").orFail("ingest");
            nodes.stop(0);
            assertThat(events.count()).isEqualTo(200);
            events.send(0, 200, "before").orFail("retry");
            events.send(200, 400, "after").orFail("ingest");

            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, 400));
            assertThat(tail.awaitNumbers(400)).isEqualTo(NumberedEvents.numbers(0, 400));
        }
        assertThat(via(leader, "dropped").stored()).isEqualTo(NumberedEvents.numbers(100, 110));
        NumberedEvents ids = via(standby, "ids");
        assertThat(
                        NumberedEvents.statuses(
                                ids.bulk("index", NumberedEvents.numbers(0, 100), true, Map.of())))
                .containsOnly(200, 201);
        assertThat(ids.stored()).isEqualTo(NumberedEvents.numbers(0, 100));
        NumberedEvents pushed = via(standby, "pushed");
        assertThat(pushed.push(25, 100).status()).isEqualTo(204);
        assertThat(pushed.stored()).isEqualTo(NumberedEvents.numbers(0, 100));
    }

    @Test
    @Order(6)
    void aRetryAfterAGroupWasAddedStoresNothing() throws IOException {
        NumberedEvents events = via(leader, "regrouped");
        int keys = 16;
        for (int n = 0; n < keys; n++) events.send(n, n + 1, "regrouped-" + n).orFail("ingest");
        Map<String, ?> group = Map.of("name", "sg2", "primary", nodes.addresses().get(3).uri());
        leader.api().callWithRetry("/cluster/add-group", group);

        for (int n = 0; n < keys; n++) {
            int number = n;
            int status =
                    await().atMost(Server.TIMEOUT)
                            .pollDelay(Duration.ZERO)
                            .until(
                                    () ->
                                            events.send(number, number + 1, "regrouped-" + number)
                                                    .status(),
                                    code -> code != 503);
            assertThat(status).isEqualTo(422);
        }

        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, keys)));
    }

    @Test
    @Order(7)
    void aGroupThatIsDownFailsQueriesButNotTheStatus() throws IOException {
        long total = StreamCoordinators.status(leader.api()).at("/events/total").asLong();
        nodes.stop(1);
        StreamCoordinators.awaitStatus(leader.api(), "down");

        JsonNode events = StreamCoordinators.status(leader.api()).path("events");
        assertThat(events.at("/groups/0/current").asBoolean()).isFalse();
        assertThat(events.path("total").asLong()).isEqualTo(total);
        JsonNode error = via(leader, "failover").query("stats count").json().path("error");
        assertThat(error.path("code").asString()).isEqualTo("SHARDS_UNAVAILABLE");
        assertThat(error.path("message").asString()).contains("sg0");
    }

    @Test
    @Order(8)
    void retriesWithoutAKeyWhileAGroupIsDownStoreEachEventOnce() throws IOException {
        // The earlier tests have stopped these nodes, unless this test runs alone.
        nodes.stop(0);
        nodes.stop(1);
        StreamCoordinators.awaitStatus(leader.api(), "down");
        List<Long> numbers = NumberedEvents.numbers(0, 100);
        Map<String, String> syslogNg = Map.of("User-Agent", "syslog-ng 3.38");
        NumberedEvents items = via(leader, "items");
        List<Long> pending = numbers;
        for (int attempt = 0; attempt < 5; attempt++) {
            // A load balancer sends a retry to any coordinator.
            Server coordinator = attempt == 1 ? standby : leader;
            assertThat(via(coordinator, "lines").send(0, 100, null).status()).isEqualTo(503);
            if (attempt < 2) {
                assertThat(
                                via(coordinator, "whole")
                                        .bulk("index", numbers, false, syslogNg)
                                        .status())
                        .isEqualTo(503);
                assertThat(
                                NumberedEvents.statuses(
                                        via(leader, "repeated")
                                                .bulk("index", numbers, false, Map.of())))
                        .containsOnly(201, 429);
                ApiResponse response = items.bulk("index", pending, false, Map.of());
                assertThat(response.status()).isEqualTo(attempt == 0 ? 200 : 503);
                assertThat(response.json().path("errors").asBoolean()).isTrue();
                pending = failed(pending, response);
                assertThat(pending).isNotEmpty().hasSizeLessThan(100);
            }
        }

        nodes.start(1);
        await().atMost(Server.TIMEOUT)
                .until(() -> via(leader, "lines").send(0, 100, null).status() == 200);
        via(leader, "whole").bulk("index", numbers, false, syslogNg).orFail("bulk");
        assertThat(failed(numbers, via(leader, "repeated").bulk("index", numbers, false, Map.of())))
                .isEmpty();
        assertThat(failed(pending, items.bulk("index", pending, false, Map.of()))).isEmpty();

        for (String stream : List.of("lines", "whole", "repeated", "items"))
            assertThat(via(leader, stream).stored()).as(stream).isEqualTo(numbers);
    }

    private static List<Long> failed(List<Long> sent, ApiResponse bulk) {
        List<Integer> statuses = NumberedEvents.statuses(bulk);
        assertThat(statuses).hasSameSizeAs(sent);
        return IntStream.range(0, sent.size())
                .filter(i -> statuses.get(i) != 201)
                .mapToObj(sent::get)
                .toList();
    }
}
