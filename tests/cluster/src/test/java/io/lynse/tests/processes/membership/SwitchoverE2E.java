package io.lynse.tests.processes.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;
import io.lynse.tests.processes.FileCorruption;
import io.lynse.tests.processes.ReplicatedGroup;
import io.lynse.tests.processes.Traffic;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Changes the primary of a two-member group while clients write and read: by an operator's command,
 * a shutdown, a kill, and data corruption.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SwitchoverE2E {

    private static final int CLIENTS = 3;
    private static final int ROUNDS = 3;
    private static final int WARM_REQUESTS = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final int OLD_ROWS = 20_000;
    private static final int FIRST_OLD_ROW = 1_000_000; // above the ids that the traffic writes

    private ReplicatedGroup group;

    @BeforeAll
    void start() throws IOException {
        var environment = new HashMap<>(Node.FAST_START_ENVIRONMENT);
        environment.put("LYNSE_STOP_WAIT", "60s");
        environment.put("LYNSE_SCRUB_INTERVAL", "10s");
        // Tolerate short stalls without a failover.
        group =
                new ReplicatedGroup("switchover", 2, environment, "--health-failures", "10")
                        .start();
    }

    @AfterAll
    void stop() {
        group.close();
    }

    @Test
    void anOperatorSwitchesOverAndNoRequestFails() throws IOException {
        group.awaitState(replica(), "active");
        underLoad(
                "operator",
                () -> {
                    for (int round = 0; round < ROUNDS; round++) {
                        Node next = replica();
                        JsonNode result =
                                group.awaitCommand(
                                        "switchover",
                                        round == 0
                                                ? Map.of("group", "sg0")
                                                : Map.of("group", "sg0", "to", next.uri()));
                        assertThat(result.path("primary").asString()).isEqualTo(next.uri());
                        assertThat(result.at("/replicas/0/state").asString())
                                .as("the old primary has every acknowledged write")
                                .isEqualTo("active");
                        group.awaitState(replica(), "active");
                    }
                });
        assertThat(group.promotions("switchover")).isGreaterThanOrEqualTo(ROUNDS);
    }

    /**
     * Mimics a rolling restart of a StatefulSet. The primary is stopped as soon as the replica is
     * ready, although the replica may not have caught up.
     */
    @Test
    void stoppingPrimaryWaitsForStaleReplicaThenHandsOver() throws IOException {
        underLoad(
                "rolling",
                () -> {
                    Node old = primary();
                    Node next = replica();
                    group.awaitState(next, "active");
                    next.stop();
                    group.awaitState(next, "stale");
                    next.start().awaitReady();
                    old.stop();
                    group.awaitState(next, "primary");
                    old.start().awaitReady();
                    group.awaitState(old, "active");
                });
        assertThat(group.promotions("stopped")).isPositive();
    }

    @Test
    void killedPrimaryRejoinsAsReplicaAndCanBePromotedAgain() throws IOException {
        underLoad(
                "killed",
                () -> {
                    for (int round = 0; round < 2; round++) {
                        Node old = primary();
                        Node next = replica();
                        group.awaitState(next, "active");
                        old.kill();
                        group.awaitState(next, "primary");
                        old.start();
                        group.awaitState(old, "active");
                    }
                });
        assertThat(group.promotions("silent")).isPositive();
    }

    /** Clients write to and read from the corrupted collection throughout. */
    @Test
    void corruptPrimaryHandsOverAndIsRebuilt() throws IOException {
        Map<String, ?> corrupted = group.createCollection("altered");
        List<Integer> ids =
                IntStream.range(FIRST_OLD_ROW, FIRST_OLD_ROW + OLD_ROWS).boxed().toList();
        group.api()
                .call(
                        "/upsert",
                        RequestBodies.merge(
                                corrupted,
                                Map.of(
                                        "ids",
                                        ids,
                                        "vectors",
                                        ids.stream().map(id -> List.of(id, 1)).toList())));
        Node old = primary();
        Node next = replica();
        group.awaitState(next, "active");
        group.api().call("/checkpoint", corrupted);
        int before = old.output().length();
        var traffic = new Traffic(group.coordinator(), corrupted);
        try (traffic) {
            underLoad(
                    "damaged",
                    () -> {
                        await("a file is corrupted")
                                .atMost(TIMEOUT)
                                .ignoreExceptions()
                                .untilAsserted(() ->
                                        FileCorruption.flipBitInLargestFile(
                                                old.dataDirectory().resolve("collections")));
                        group.awaitState(next, "primary");
                        await().atMost(TIMEOUT)
                                .until(() ->
                                        old.output()
                                                .substring(before)
                                                .contains(
                                                        "installed snapshot, replacing the"
                                                                + " local data"));
                        group.awaitState(old, "active");
                    });
        }
        assertThat(group.promotions("damaged")).isPositive();
        assertThat(group.count(corrupted)).isEqualTo(OLD_ROWS + traffic.requests() / 2);
        group.awaitSameRows(corrupted);
    }

    /** Runs the steps under load, and checks that all acknowledged rows exist afterwards. */
    private void underLoad(String name, ReplicatedGroup.Steps steps) throws IOException {
        var clients = new ArrayList<Traffic>();
        var collections = new ArrayList<Map<String, ?>>();
        for (int i = 0; i < CLIENTS; i++) collections.add(group.createCollection(name + i));
        for (Map<String, ?> collection : collections) {
            clients.add(new Traffic(group.coordinator(), collection));
        }
        try {
            // Warm up first, because cold code is slower than a switchover.
            await().atMost(TIMEOUT)
                    .until(() ->
                            clients.stream()
                                    .allMatch(client ->
                                            client.requests() >= WARM_REQUESTS
                                                    || !client.isAlive()));
            steps.run();
        } finally {
            for (Traffic client : clients) client.close();
        }
        for (int i = 0; i < CLIENTS; i++) {
            assertThat(group.count(collections.get(i))).isEqualTo(clients.get(i).requests() / 2);
        }
        System.out.printf(
                "%s: %d requests, none failed, longest latencies %s%n",
                name,
                clients.stream().mapToInt(Traffic::requests).sum(),
                List.copyOf(clients).stream().map(Traffic::longest).toList());
    }

    private Node primary() throws IOException {
        return group.state(group.member(0)).equals("primary") ? group.member(0) : group.member(1);
    }

    private Node replica() throws IOException {
        return group.state(group.member(0)).equals("primary") ? group.member(1) : group.member(0);
    }
}
