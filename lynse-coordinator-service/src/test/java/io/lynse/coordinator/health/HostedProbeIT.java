package io.lynse.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lynse.coordinator.shardclient.HostedClusters;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.tls.Tls;
import io.lynse.wire.v1.DescribeHostRequest;
import io.lynse.wire.v1.HostGrpc;
import io.lynse.wire.v1.HostReport;
import io.lynse.wire.v1.ProbeMembersReply;
import io.lynse.wire.v1.ProbeMembersRequest;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ShardGrpc;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Tests the clients of one host and its members over a real socket. */
class HostedProbeIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Metadata.Key<String> MEMBER =
            Metadata.Key.of(HostedUri.HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final Set<String> CREATED = Set.of("g00-1", "g01-2");

    private final Set<String> connections = ConcurrentHashMap.newKeySet();
    private final ShardClients shards = ShardClients.overNetwork(null, Tls.NONE);
    private final NodeProbe probe = NodeProbe.over(shards, Tls.NONE);
    private final List<StreamObserver<ProbeMembersReply>> batches = new CopyOnWriteArrayList<>();
    private final Server server;
    private final String host;

    HostedProbeIT() throws IOException {
        server =
                NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                        .addService(
                                ServerInterceptors.intercept(new FakeMember(), new MemberCheck()))
                        .addService(new FakeHost())
                        .build()
                        .start();
        host = "grpc://127.0.0.1:" + server.getPort();
    }

    @AfterEach
    void stop() {
        shards.close();
        server.shutdownNow();
    }

    @Test
    void missingMemberIsUnresponsiveAndKeepsTheSharedConnection() {
        assertThat(probe("g00-1")).isInstanceOf(ProbeResult.Responded.class);
        assertThat(probe("g02-3")).isInstanceOf(ProbeResult.Unresponsive.class);
        assertThat(probe("g01-2")).isInstanceOf(ProbeResult.Responded.class);
        assertThat(connections).hasSize(1);
    }

    @Test
    void stoppedHostIsReportedForEveryMemberAndRefusesProbes() throws InterruptedException {
        Set<String> lost = ConcurrentHashMap.newKeySet();
        shards.onConnectionLost(lost::add);
        shards.host(host);
        CREATED.forEach(this::probe);

        server.shutdownNow().awaitTermination();

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(lost)
                                .containsExactlyInAnyOrder(host + "/g00-1", host + "/g01-2"));
        await().atMost(TIMEOUT)
                .until(() -> probe("g00-1") instanceof ProbeResult.ConnectionRefused);
    }

    @Test
    void connectionClosesWithTheLastClientOfTheHost() {
        CREATED.forEach(this::probe);

        shards.removeIf(uri -> uri.endsWith("g00-1"));
        assertThat(probe("g01-2")).isInstanceOf(ProbeResult.Responded.class);
        assertThat(connections).hasSize(1);

        shards.removeIf(_ -> true);
        assertThat(probe("g01-2")).isInstanceOf(ProbeResult.Responded.class);
        assertThat(connections).hasSize(2);
    }

    @Test
    void describeSendsTheApplicantAndTheDialBackAddress() {
        HostStatus status =
                shards.host(host)
                        .describe(HostedClusters.host("b"), "b:9400", Deadline.after(TIMEOUT));

        assertThat(status.applicants()).containsExactly(HostedClusters.host("b"));
        assertThat(status.dialBackNodeId()).isEqualTo(new NodeId("b"));
    }

    @Test
    void membersShareOneCallAndOnlyAHungMemberTimesOut() {
        List<CompletableFuture<ProbeResult>> results = startBatch();
        var reply = ProbeMembersReply.newBuilder();
        reply.addResultsBuilder()
                .setIndex(1)
                .getReplyBuilder()
                .setNodeId("member")
                .setRole("replica");

        batches.getFirst().onNext(reply.build());

        assertThat(results.get(1))
                .succeedsWithin(TIMEOUT)
                .isInstanceOf(ProbeResult.Responded.class);
        assertThat(results.get(0)).isNotDone();

        batches.getFirst().onError(Status.DEADLINE_EXCEEDED.asException());

        assertThat(results.get(0))
                .succeedsWithin(TIMEOUT)
                .isInstanceOf(ProbeResult.Unresponsive.class);
        assertThat(batches).hasSize(1);
    }

    @Test
    void membersOfAnOlderHostAreProbedAlone() {
        List<CompletableFuture<ProbeResult>> results = startBatch();

        batches.getFirst().onError(Status.UNIMPLEMENTED.asException());

        for (CompletableFuture<ProbeResult> result : results) {
            assertThat(result).succeedsWithin(TIMEOUT).isInstanceOf(ProbeResult.Responded.class);
        }
    }

    private List<CompletableFuture<ProbeResult>> startBatch() {
        var results = new ArrayList<CompletableFuture<ProbeResult>>();
        var requests = new ArrayList<NodeProbe.Request>();
        for (String member : CREATED) {
            var result = new CompletableFuture<ProbeResult>();
            results.add(result);
            requests.add(
                    new NodeProbe.Request(
                            host + "/" + member,
                            assignment(),
                            result::complete,
                            _ -> Thread.startVirtualThread(() -> result.complete(probe(member)))));
        }
        probe.startAll(requests, TIMEOUT);
        await().atMost(TIMEOUT).until(() -> !batches.isEmpty());
        return results;
    }

    private ProbeResult probe(String member) {
        return probe.probe(host + "/" + member, assignment(), TIMEOUT);
    }

    private GroupAssignment assignment() {
        ClusterImage image = HostedClusters.image("a");
        return new GroupAssignment(image, image.group(new ShardGroupId("g00")), "", List.of(host));
    }

    private final class MemberCheck implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            connections.add(
                    String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
            if (CREATED.contains(String.valueOf(headers.get(MEMBER)))) {
                return next.startCall(call, headers);
            }
            call.close(Status.UNAVAILABLE.withDescription("no such member"), new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }

    private static final class FakeMember extends ShardGrpc.ShardImplBase {
        @Override
        public void probe(ProbeRequest request, StreamObserver<ProbeReply> reply) {
            reply.onNext(ProbeReply.newBuilder().setNodeId("member").setRole("replica").build());
            reply.onCompleted();
        }
    }

    private final class FakeHost extends HostGrpc.HostImplBase {
        @Override
        public void probeMembers(
                ProbeMembersRequest request, StreamObserver<ProbeMembersReply> reply) {
            batches.add(reply);
        }

        @Override
        public void describe(DescribeHostRequest request, StreamObserver<HostReport> reply) {
            reply.onNext(
                    HostReport.newBuilder()
                            .setName("a")
                            .setNodeId("a")
                            .addApplicants(request.getApplicant())
                            .setDialBackNodeId(request.getDialBack().equals("b:9400") ? "b" : "")
                            .build());
            reply.onCompleted();
        }
    }
}
