package io.lynse.tests.processes.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.lynse.model.GrpcPort;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.docs.Troubleshooting;
import io.lynse.wire.v1.DescribeOwnerRequest;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.OwnerReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/**
 * A cluster with three metadata owners that store no rows, one single-node group and a coordinator. The tests kill one, two and all owners, and wipe the disk of one.
 *
 * <p>The tests print their timings. The targets are a gap of at most 3 s in control requests after losing one owner, an explicit rejection within 3 s after losing two, and a first successful request within 15 s of restarting all three. The assertions allow for a busy machine, but stay far below the request deadline.
 */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OwnersLostE2E {

    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final Duration GAP_MAX = Duration.ofSeconds(15);
    private static final Duration REFUSAL_MAX = Duration.ofSeconds(10);
    private static final Map<String, Object> ROWS = Map.of("database_name", "kept", "collection_name", "rows");

    private final List<Node> owners = new ArrayList<>();
    private Cluster cluster;
    private Node coordinator;

    @BeforeAll
    void start() throws IOException {
        cluster = Cluster.builder("owners-lost").singleNodeGroups(1).metadataOwners("owner0", "owner1", "owner2").build();
        for (int i = 0; i < 3; i++) owners.add(cluster.node("owner" + i));
        coordinator = cluster.coordinator();
        cluster.start().awaitReady();
        await().atMost(PATIENCE).ignoreExceptionsInstanceOf(IOException.class).until(() -> coordinator.api().post("/create_database", Map.of("database_name", "kept")).status() == 200);
        coordinator.api().decided("/required_collection", RequestBodies.merge(ROWS, Map.of("dim", 1)));
    }

    @AfterAll
    void end() {
        cluster.close();
    }

    @Test
    void controlRequestsGoOnWithoutTheLeader() throws IOException {
        try (ControlLoad load = ControlLoad.start(coordinator.api())) {
            awaitMore(load, 20);
            killAndRestart(load, leader());
            assertFailuresAreClear(load);
        }
    }

    @Test
    void controlRequestsGoOnWithoutAnyOneOwner() throws IOException {
        try (ControlLoad load = ControlLoad.start(coordinator.api())) {
            awaitMore(load, 20);
            for (Node owner : owners) killAndRestart(load, owner);
            assertFailuresAreClear(load);
        }
    }

    private void killAndRestart(ControlLoad load, Node owner) throws IOException {
        boolean led = owner.equals(leader());
        long killed = System.nanoTime();
        owner.kill();
        awaitMore(load, 20);
        Duration gap = load.longestGap(killed);
        System.out.printf("%s killed%s: longest gap %d ms%n", owner.name(), led ? ", the leader" : "", gap.toMillis());
        assertThat(gap).isLessThan(GAP_MAX);
        owner.start().awaitReady();
        await().atMost(PATIENCE).until(() -> isOwner(owner));
    }

    private static void assertFailuresAreClear(ControlLoad load) {
        System.out.printf("%d control requests, failed: %s%n", load.count(), load.failures());
        assertThat(load.failures()).allMatch(failure -> failure.status() == 503 || failure.status() == 504);
    }

    private static void awaitMore(ControlLoad load, int more) {
        int enough = load.count() + more;
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(() -> load.count() >= enough);
    }

    @Test
    void withoutAMajorityChangesAreRefusedAndRowsAreStillServed() throws IOException {
        Node left = leader();
        List<Node> lost = owners.stream().filter(owner -> !owner.equals(left)).toList();
        lost.forEach(Node::kill);
        for (int i = 0; i < 3; i++) {
            long asked = System.nanoTime();
            ApiResponse answer = coordinator.api().post("/create_database", Map.of("database_name", "more" + i));
            long took = millisSince(asked);
            System.out.printf("two of three owners lost: %d after %d ms: %s%n", answer.status(), took, answer.text());
            assertThat(took).isLessThan(REFUSAL_MAX.toMillis());
            // A proposal that the leader logged before it noticed the lost quorum may still be committed later.
            assertThat(answer.status()).isIn(i == 0 ? List.of(503, 504) : List.of(503));
            assertThat(answer.error()).contains(lost.getFirst().uri(), lost.getLast().uri());
            if (i > 0) Troubleshooting.assertTold("Metadata owner is unreachable", answer.error());
            writeAndRead("row-" + i);
        }
        Troubleshooting.assertTold("`metadata.degraded` is true", status().at("/degraded_reasons").toString());
        ApiResponse unconfirmed = coordinator.api().post("/search", RequestBodies.merge(ROWS, Map.of("vector", List.of(1.0))));
        Troubleshooting.assertTold("Search misses recent writes", unconfirmed.headers().firstValue("X-Lynse-Unconfirmed").orElse(""));
        for (Node owner : lost) owner.start();
        lost.forEach(Node::awaitReady);
        awaitCreated("two-again");
    }

    @Test
    void allThreeKilledAtOnceComeBack() throws IOException {
        owners.forEach(Node::kill);
        writeAndRead("without-owners");
        long begun = System.nanoTime();
        for (Node owner : owners) owner.start();
        awaitCreated("all-again");
        System.out.printf("all three owners killed and started: first control request after %d ms%n", millisSince(begun));
        owners.forEach(Node::awaitReady);
    }

    @Test
    void anOwnerWhoseDiskWasLostIsRepaired() throws IOException {
        Node lost = owners.getLast();
        String before = described(lost).getNodeId();
        try (ControlLoad load = ControlLoad.start(coordinator.api())) {
            awaitMore(load, 20);
            lost.kill();
            Repository.deleteAll(lost.dataFolder());
            long begun = System.nanoTime();
            lost.start();
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(50)).until(this::degraded);
            await().atMost(PATIENCE).pollInterval(Duration.ofMillis(50)).until(() -> isOwner(lost) && !degraded());
            System.out.printf("an owner's disk wiped: three owners again %d ms after its start, longest gap meanwhile %d ms%n",
                    millisSince(begun), load.longestGap(begun).toMillis());
            assertThat(described(lost).getNodeId()).isNotEqualTo(before);
            assertThat(described(leader()).getOwnersList()).hasSize(3).noneMatch(owner -> owner.getNodeId().equals(before));
            awaitMore(load, 20);
            assertFailuresAreClear(load);
        }
    }

    private boolean degraded() throws IOException {
        return status().at("/degraded").booleanValue();
    }

    private JsonNode status() throws IOException {
        return coordinator.api().coordinatorStatus().path("metadata");
    }

    private static boolean isOwner(Node node) {
        return describe(node).filter(report -> report.hasLeader() && !report.getClusterId().isEmpty()).isPresent();
    }

    private void writeAndRead(String id) throws IOException {
        long asked = System.nanoTime();
        coordinator.api().call("/upsert", RequestBodies.merge(ROWS, Map.of("ids", List.of(id), "vectors", List.of(List.of(1.0)))));
        assertThat(coordinator.api().call("/read_by_only_id", RequestBodies.merge(ROWS, Map.of("id", id))).get("item")).isNotEmpty();
        assertThat(coordinator.api().call("/search", RequestBodies.merge(ROWS, Map.of("vector", List.of(1.0), "k", 1))).at("/items/ids")).hasSize(1);
        System.out.printf("  a write, a read and a search meanwhile: %d ms%n", millisSince(asked));
    }

    private void awaitCreated(String database) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(50)).ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> coordinator.api().post("/create_database", Map.of("database_name", database)).status() == 200);
    }

    private static long millisSince(long begun) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
    }

    private Node leader() {
        return await().atMost(PATIENCE).until(
                () -> IntStream.range(0, owners.size()).mapToObj(owners::get)
                        .filter(owner -> describe(owner).filter(report -> report.getRole().equals("leader")).isPresent()).findFirst(),
                Optional::isPresent).orElseThrow();
    }

    private static OwnerReport described(Node owner) {
        return await().atMost(PATIENCE).until(() -> describe(owner), Optional::isPresent).orElseThrow();
    }

    /** Returns the owner's status, or empty if it did not respond in time. */
    private static Optional<OwnerReport> describe(Node owner) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", GrpcPort.of(owner.port())).usePlaintext().build();
        try {
            return Optional.of(MetadataOwnerGrpc.newBlockingStub(channel).withDeadlineAfter(2, TimeUnit.SECONDS).describe(DescribeOwnerRequest.getDefaultInstance()));
        } catch (StatusRuntimeException silent) {
            return Optional.empty();
        } finally {
            channel.shutdownNow();
        }
    }
}
