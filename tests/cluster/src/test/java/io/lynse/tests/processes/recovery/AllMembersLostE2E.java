package io.lynse.tests.processes.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.status.ProblemCode;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;
import io.lynse.tests.StatusProblems;
import io.lynse.tests.processes.ReplicatedGroup;
import io.lynse.tests.processes.RowRouting;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * Kills all three members of a group, each while it is the primary, with a write before each kill.
 * A misses two writes, B misses one, and C has all. The members restart in every order, and the
 * group must continue with C's data.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AllMembersLostE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final int SIZE = 3;

    private ReplicatedGroup group;
    private Map<String, ?> rows;
    private long row;
    private int written;

    @BeforeAll
    void start() throws IOException {
        // Shorten the time for which a write waits for a restarting member. The test only needs to
        // see that no member can be promoted.
        group =
                new ReplicatedGroup("all-members-lost", SIZE, "--request-timeout-secs", "4")
                        .start();
        rows = group.createCollection("rows");
        RowRouting rowGroups = RowRouting.of(group.api(), "db", "rows");
        row =
                LongStream.range(0, 1_000)
                        .filter(id -> rowGroups.groupOf(id).equals("sg0"))
                        .findFirst()
                        .orElseThrow();
        write();
    }

    @AfterAll
    void stop() {
        group.close();
    }

    @ParameterizedTest(name = "restart order {0}")
    @ValueSource(strings = {"ABC", "ACB", "BAC", "BCA", "CAB", "CBA"})
    void waitsForTheMemberWithAllWrites(String order) throws IOException {
        List<Node> killed = killInTurn();
        Node last = killed.getLast();
        for (int restarted = 0; restarted < SIZE; restarted++) {
            Node node = killed.get(order.charAt(restarted) - 'A');
            node.start().awaitReady();
            if (order.substring(0, restarted + 1).indexOf('C') < 0) assertWaitsFor(last);
        }
        group.awaitState(last, "primary");
        assertThat(read()).isEqualTo(written);
        write();
        assertThat(read()).isEqualTo(written);
    }

    /** Kills each member while it is the primary. Returns the members in that order. */
    private List<Node> killInTurn() throws IOException {
        for (int i = 0; i < SIZE; i++) group.awaitState(group.member(i), "primary", "active");
        var killed = new ArrayList<Node>();
        while (killed.size() < SIZE) {
            Node primary =
                    await().atMost(TIMEOUT)
                            .ignoreExceptionsInstanceOf(IOException.class)
                            .until(this::primary, node -> !killed.contains(node));
            write();
            primary.kill();
            killed.add(primary);
        }
        return killed;
    }

    private Node primary() throws IOException {
        for (int i = 0; i < SIZE; i++) {
            if (group.state(group.member(i)).equals("primary")) return group.member(i);
        }
        throw new IOException("no primary");
    }

    private void assertWaitsFor(Node node) throws IOException {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    ApiResponse rejected = upsert(-1);
                    assertThat(rejected.status()).as("%s", rejected).isEqualTo(503);
                    assertThat(rejected.error()).contains("sg0", "waiting for " + node.uri());
                });
        StatusProblems.assertReports(
                group.api().clusterInfo(), ProblemCode.PRIMARY_UNAVAILABLE, "sg0", node.uri());
    }

    private void write() {
        written++;
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> upsert(written).status() == 200);
    }

    private ApiResponse upsert(int value) throws IOException {
        return group.api()
                .post(
                        "/upsert",
                        RequestBodies.merge(
                                rows,
                                Map.of(
                                        "ids",
                                        List.of(row),
                                        "vectors",
                                        List.of(List.of(value, 1)))));
    }

    private int read() {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> {
                            JsonNode item =
                                    group.api()
                                            .call(
                                                    "/read_by_only_id",
                                                    RequestBodies.merge(rows, Map.of("id", row)))
                                            .get("item");
                            return item.at("/0/0/0").intValue();
                        },
                        value -> true);
    }
}
