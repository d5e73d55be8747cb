package io.lynse.tests.processes.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.model.cluster.GrpcPort;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.StatusProblems;
import io.lynse.wire.v1.DescribeOwnerRequest;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.OwnerReport;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * A cluster with three metadata owners that store no rows, one single-node group and a coordinator.
 * The tests kill one, two and all owners, and wipe the disk of one.
 *
 * <p>The tests print their timings. The targets are a gap of at most 3 s in control requests after
 * losing one owner, an explicit rejection within 3 s after losing two, and a first successful
 * request within 15 s of restarting all three. The assertions allow for a busy machine, but stay
 * far below the request deadline.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OwnersLostE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Duration GAP_MAX = Duration.ofSeconds(15);
    private static final Duration REJECTION_TIME_MAX = Duration.ofSeconds(10);
    private static final Map<String, Object> ROWS =
            Map.of("database_name", "kept", "collection_name", "rows");

    private final List<Node> owners = new ArrayList<>();
    private Cluster cluster;
    private Node coordinator;

    @BeforeAll
    void start() throws IOException {
        cluster =
                Cluster.builder("owners-lost")
                        .singleNodeGroups(1)
                        .metadataOwners("owner0", "owner1", "owner2")
                        .build();
        for (int i = 0; i < 3; i++) owners.add(cluster.node("owner" + i));
        coordinator = cluster.coordinator();
        cluster.start().awaitReady();
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        coordinator
                                        .api()
                                        .post("/create_database", Map.of("database_name", "kept"))
                                        .status()
                                == 200);
        coordinator
                .api()
                .callWithRetry("/required_collection", RequestBodies.merge(ROWS, Map.of("dim", 1)));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    @Tag("long")
    @Tag("timing")
    void controlRequestsSurviveLossOfTheRaftLeader() throws IOException {
        try (MetadataLoad load = MetadataLoad.start(coordinator.api())) {
            awaitMoreSuccesses(load, 20);
            killAndRestart(load, leader());
            assertFailuresAreExplicit(load);
        }
    }

    @Test
    @Tag("long")
    @Tag("timing")
    void controlRequestsSurviveLossOfAnyOneOwner() throws IOException {
        try (MetadataLoad load = MetadataLoad.start(coordinator.api())) {
            awaitMoreSuccesses(load, 20);
            for (Node owner : owners) killAndRestart(load, owner);
            assertFailuresAreExplicit(load);
        }
    }

    private void killAndRestart(MetadataLoad load, Node owner) throws IOException {
        boolean wasLeader = owner.equals(leader());
        long killed = System.nanoTime();
        owner.kill();
        awaitMoreSuccesses(load, 20);
        Duration gap = load.longestGap(killed);
        System.out.printf(
                "%s killed%s: longest gap %d ms%n",
                owner.name(), wasLeader ? ", the leader" : "", gap.toMillis());
        assertThat(gap).isLessThan(GAP_MAX);
        owner.start().awaitReady();
        await().atMost(TIMEOUT).until(() -> isOwner(owner));
    }

    private static void assertFailuresAreExplicit(MetadataLoad load) {
        System.out.printf(
                "%d control requests, failed: %s%n", load.successCount(), load.failures());
        assertThat(load.failures())
                .allMatch(failure -> failure.status() == 503 || failure.status() == 504);
    }

    private static void awaitMoreSuccesses(MetadataLoad load, int more) {
        int target = load.successCount() + more;
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> load.successCount() >= target);
    }

    @Test
    @Tag("long")
    @Tag("timing")
    void withoutQuorumChangesAreRejectedAndRowsAreStillServed() throws IOException {
        Node survivor = leader();
        List<Node> lost = owners.stream().filter(owner -> !owner.equals(survivor)).toList();
        lost.forEach(Node::kill);
        for (int i = 0; i < 3; i++) {
            long sentAt = System.nanoTime();
            ApiResponse response =
                    coordinator.api().post("/create_database", Map.of("database_name", "more" + i));
            long took = millisSince(sentAt);
            System.out.printf(
                    "two of three owners lost: %d after %d ms: %s%n",
                    response.status(), took, response.text());
            assertThat(took).isLessThan(REJECTION_TIME_MAX.toMillis());
            // A proposal that the leader logged before it noticed the lost quorum may still be
            // committed later.
            assertThat(response.status()).isIn(i == 0 ? List.of(503, 504) : List.of(503));
            assertThat(response.error()).contains(lost.getFirst().uri(), lost.getLast().uri());
            if (i > 0) {
                assertThat(response.error())
                        .contains(
                                "the metadata owners have no quorum",
                                "known collections continue",
                                "2 of 3",
                                "start the missing owners");
            }
            writeAndRead("row-" + i);
        }
        StatusProblems.assertReports(
                status(), ProblemCode.OWNER_UNRESPONSIVE, "bin/lynse cluster change-owners");
        ApiResponse unconfirmed =
                coordinator
                        .api()
                        .post("/search", RequestBodies.merge(ROWS, Map.of("vector", List.of(1.0))));
        assertThat(unconfirmed.headers().firstValue("X-Lynse-Unconfirmed").orElse(""))
                .contains("no quorum", "may be stale");
        for (Node owner : lost) owner.start();
        lost.forEach(Node::awaitReady);
        awaitCreated("two-again");
    }

    @Test
    void recoversAfterAllOwnersAreKilled() throws IOException {
        owners.forEach(Node::kill);
        writeAndRead("without-owners");
        long start = System.nanoTime();
        for (Node owner : owners) owner.start();
        awaitCreated("all-again");
        System.out.printf(
                "all three owners killed and started: first control request after %d ms%n",
                millisSince(start));
        owners.forEach(Node::awaitReady);
    }

    @Test
    void anOwnerWhoseDiskWasLostIsRepaired() throws IOException {
        Node lost = owners.getLast();
        String before = awaitReport(lost).getNodeId();
        try (MetadataLoad load = MetadataLoad.start(coordinator.api())) {
            awaitMoreSuccesses(load, 20);
            lost.kill();
            Repository.deleteAll(lost.dataDirectory());
            long start = System.nanoTime();
            lost.start();
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(50)).until(this::degraded);
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> isOwner(lost) && !degraded());
            System.out.printf(
                    "an owner's disk wiped: three owners again %d ms after its start, longest gap"
                            + " meanwhile %d ms%n",
                    millisSince(start), load.longestGap(start).toMillis());
            assertThat(awaitReport(lost).getNodeId()).isNotEqualTo(before);
            assertThat(awaitReport(leader()).getOwnersList())
                    .hasSize(3)
                    .noneMatch(owner -> owner.getNodeId().equals(before));
            awaitMoreSuccesses(load, 20);
            assertFailuresAreExplicit(load);
        }
    }

    private boolean degraded() throws IOException {
        return status().at("/degraded").booleanValue();
    }

    private JsonNode status() throws IOException {
        return coordinator.api().coordinatorStatus().path("metadata");
    }

    private static boolean isOwner(Node node) {
        return describe(node)
                .filter(report -> report.hasLeader() && !report.getClusterId().isEmpty())
                .isPresent();
    }

    private void writeAndRead(String id) throws IOException {
        long sentAt = System.nanoTime();
        coordinator
                .api()
                .call(
                        "/upsert",
                        RequestBodies.merge(
                                ROWS,
                                Map.of("ids", List.of(id), "vectors", List.of(List.of(1.0)))));
        assertThat(
                        coordinator
                                .api()
                                .call(
                                        "/read_by_only_id",
                                        RequestBodies.merge(ROWS, Map.of("id", id)))
                                .get("item"))
                .isNotEmpty();
        assertThat(
                        coordinator
                                .api()
                                .call(
                                        "/search",
                                        RequestBodies.merge(
                                                ROWS, Map.of("vector", List.of(1.0), "k", 1)))
                                .at("/items/ids"))
                .hasSize(1);
        System.out.printf("  a write, a read and a search meanwhile: %d ms%n", millisSince(sentAt));
    }

    private void awaitCreated(String database) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() ->
                        coordinator
                                        .api()
                                        .post("/create_database", Map.of("database_name", database))
                                        .status()
                                == 200);
    }

    private static long millisSince(long start) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    }

    private Node leader() {
        return await().atMost(TIMEOUT)
                .until(
                        () ->
                                IntStream.range(0, owners.size())
                                        .mapToObj(owners::get)
                                        .filter(owner ->
                                                describe(owner)
                                                        .filter(report ->
                                                                report.getRole().equals("leader"))
                                                        .isPresent())
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private static OwnerReport awaitReport(Node owner) {
        return await().atMost(TIMEOUT)
                .until(() -> describe(owner), Optional::isPresent)
                .orElseThrow();
    }

    /** Returns the owner's status, or empty if it did not respond in time. */
    private static Optional<OwnerReport> describe(Node owner) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", GrpcPort.of(owner.port()))
                        .usePlaintext()
                        .build();
        try {
            return Optional.of(
                    MetadataOwnerGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(2, TimeUnit.SECONDS)
                            .describe(DescribeOwnerRequest.getDefaultInstance()));
        } catch (StatusRuntimeException unresponsive) {
            return Optional.empty();
        } finally {
            channel.shutdownNow();
        }
    }
}
