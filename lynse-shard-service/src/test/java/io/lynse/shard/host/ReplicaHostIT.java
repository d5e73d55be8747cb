package io.lynse.shard.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.lynse.config.settings.ApiKeys;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.metadata.wire.HostWire;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.net.NodeHostName;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.grpc.MemberClients;
import io.lynse.shard.grpc.transport.Credentials;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.shard.member.MemberSettings;
import io.lynse.shard.membership.Fence;
import io.lynse.storage.disk.Watermarks;
import io.lynse.tls.Tls;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DescribeHostRequest;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.GroupView;
import io.lynse.wire.v1.HostGrpc;
import io.lynse.wire.v1.HostReport;
import io.lynse.wire.v1.MemberProbeResult;
import io.lynse.wire.v1.MemberRef;
import io.lynse.wire.v1.NumberedSearch;
import io.lynse.wire.v1.ProbeMembersRequest;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.WriteChunk;
import io.lynse.wire.v1.WriteHeader;
import io.lynse.wire.v1.WriteReply;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class ReplicaHostIT {

    private static final String KEY = "cluster-key";
    private static final String CLUSTER = "cluster-1";
    private static final String FIRST = "g00-1";
    private static final String SECOND = "g01-2";
    private static final Set<HostRole> ROLES = Set.of(HostRole.values());

    @TempDir Path root;

    private MemberSettings memberSettings = MemberSettings.DEFAULT;
    private ReplicaHost host;
    private ManagedChannel channel;
    private int port;

    @BeforeEach
    void startWithTwoMembers() {
        start(0);
        host.reconcile(image(CLUSTER, 10, 3, FIRST, SECOND));
        awaitMembers(FIRST, SECOND);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        host.close();
    }

    @Test
    void membersBehindOnePortHaveTheirOwnIdAndLog() {
        var registry = new SimpleMeterRegistry();
        host.bindTo(registry);
        probe(FIRST, view(FIRST).build());
        createDatabase(FIRST, "docs");

        assertThat(
                        List.of(
                                host.nodeId().value(),
                                status(FIRST).getNodeId(),
                                status(SECOND).getNodeId()))
                .doesNotHaveDuplicates();
        assertThat(status(FIRST).getLastLsn()).isPositive();
        assertThat(status(SECOND).getLastLsn()).isZero();
        assertThat(registry.get("lynse.host.members").gauge().value()).isEqualTo(2);
        assertThat(registry.get("lynse.member.last.lsn").tag("member", FIRST).gauge().value())
                .isEqualTo((double) status(FIRST).getLastLsn());
        assertAbsent("g02-3");
    }

    @Test
    void onlyTheOwnClusterGetsTheSettingsReport() {
        host.offerSettingsReport(() -> "{}");
        var poll = DescribeHostRequest.newBuilder();

        assertThat(describe(poll.setPollingClusterId(CLUSTER).build()).getSettingsReport())
                .isEqualTo("{}");
        assertThat(describe(poll.setPollingClusterId("other").build()).getSettingsReport())
                .isEmpty();
        assertThat(describe().getSettingsReport()).isEmpty();
    }

    @Test
    void membersDigestChangesWithAWriteButNotWithARepeatedProbe() {
        var poll = DescribeHostRequest.newBuilder().setPollingClusterId(CLUSTER).build();
        probe(FIRST, view(FIRST).build());
        createDatabase(FIRST, "first");
        probe(FIRST, view(FIRST).build());
        long before = describe(poll).getMembersDigest();

        probe(FIRST, view(FIRST).build());
        assertThat(describe(poll).getMembersDigest()).isEqualTo(before);

        createDatabase(FIRST, "second");
        eventually().until(() -> describe(poll).getMembersDigest() != before);
        assertThat(describe().hasMembersDigest()).isFalse();
    }

    @Test
    void oneCallDeliversViewsAndReportsEachMember() {
        var request = ProbeMembersRequest.newBuilder();
        request.addProbesBuilder()
                .setMember(FIRST)
                .getRequestBuilder()
                .setView(view(FIRST))
                .setUri(uri(FIRST));
        request.addProbesBuilder().setMember("g02-3");
        request.addProbesBuilder().setMember(SECOND);

        // The first call starts the member's thread, and the second one runs on that thread.
        for (int call = 0; call < 2; call++) {
            var results = new MemberProbeResult[3];
            HostGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(1, TimeUnit.MINUTES)
                    .probeMembers(request.build())
                    .forEachRemaining(reply ->
                            reply.getResultsList()
                                    .forEach(each -> results[each.getIndex()] = each));

            assertThat(results[0].getReply().getRole()).isEqualTo("primary");
            assertThat(results[1].getFailure()).contains("g02-3");
            assertThat(results[2].getReply().getNodeId()).isEqualTo(status(SECOND).getNodeId());
        }
    }

    @Test
    void aMultiplexedSearchReachesItsMemberAndEndsWhenTheMemberStops() throws Exception {
        probe(FIRST, view(FIRST).build());
        var call =
                ShardGrpc.newBlockingV2Stub(channelTo(FIRST))
                        .withDeadlineAfter(5, TimeUnit.MINUTES)
                        .multiplexSearch();
        var search = NumberedSearch.newBuilder();
        search.getRequestBuilder().getFenceBuilder().setGroup(groupOf(FIRST)).setPrimaryEpoch(1);
        search.getRequestBuilder().getOptionsBuilder().setCollectionId(7);
        call.write(search.build());
        assertThat(call.read().getError().getNotFound().getKind()).isEqualTo("collection");

        host.reconcile(image(CLUSTER, 11, 3, SECOND));
        assertStatus(call::read, Status.Code.UNAVAILABLE);
    }

    @Test
    void eachOpenMemberHasItsOwnMetricsAndTheDiskHasOneSeries() {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        host.bindTo(registry);
        registry.getPrometheusRegistry().register(host.indexMetrics());
        probe(FIRST, view(FIRST).build());
        createDatabase(FIRST, "docs");
        assertThat(registry.scrape())
                .contains(
                        "lynsedb_open_databases_total{group=\"g00\",member=\"g00-1\"} 1.0",
                        "lynsedb_open_databases_total{group=\"g01\",member=\"g01-2\"} 0.0",
                        "lynse_role{group=\"g00\",member=\"g00-1\",role=\"primary\"} 1.0")
                .containsOnlyOnce("\nlynse_disk_free_bytes ")
                .containsOnlyOnce("\nlynse_index_build_heap_max_bytes ");

        host.reconcile(image(CLUSTER, 11, 4, SECOND, "g02-3"));

        eventually()
                .untilAsserted(() ->
                        assertThat(registry.scrape())
                                .doesNotContain(FIRST)
                                .contains(
                                        "lynse_rows{group=\"g01\",member=\"g01-2\"} 0.0",
                                        "lynse_rows{group=\"g02\",member=\"g02-3\"} 0.0"));
    }

    @Test
    void theMembersUseTheConfiguredWatermarks() {
        stop();
        var watermarks = new Watermarks(1L << 60, 1);
        memberSettings =
                new MemberSettings(
                        directory ->
                                EngineSettings.builder(directory)
                                        .diskWatermarks(watermarks)
                                        .build(),
                        memberSettings.streams(),
                        memberSettings.replication(),
                        memberSettings.catchUp(),
                        Duration.ZERO,
                        ConfiguredStore.NONE);
        start(0);
        var registry = new SimpleMeterRegistry();
        host.bindTo(registry);

        eventually()
                .until(() ->
                        registry.get("lynse.disk.level").tag("level", "low").gauge().value() == 1);
        assertThat(registry.get("lynse.disk.hard.free").gauge().value()).isEqualTo(1);
    }

    @Test
    void membersReplicateAndLeaseCheckpointsThroughHostedUris() {
        GroupView.Builder view = view(FIRST);
        view.addReplicasBuilder().setMember(member(SECOND)).setState("active");
        probe(SECOND, view.build());
        probe(FIRST, view.build());

        createDatabase(FIRST, "docs");

        assertThat(status(SECOND).getLastLsn()).isPositive().isEqualTo(status(FIRST).getLastLsn());
        try (var clients =
                MemberClients.multiplexed(
                        new Credentials(ApiKeys.of(KEY), Tls.NONE, NodeHostName.ANY, ""))) {
            var source =
                    clients.checkpointSources(new NodeId("receiver"))
                            .of(uri(FIRST), new Fence(new ShardGroupId("g00"), new Epoch(1)));
            assertThat(source.acquireLease(true).manifest().lsn().value()).isPositive();
        }
    }

    @Test
    void aRestartOpensTheMembersWithoutAnImage() {
        probe(FIRST, view(FIRST).build());
        createDatabase(FIRST, "docs");
        ProbeReply before = status(FIRST);
        NodeId hostId = host.nodeId();

        stop();
        start(0);

        awaitMembers(FIRST, SECOND);
        assertThat(host.nodeId()).isEqualTo(hostId);
        assertThat(host.clusterId()).contains(CLUSTER);
        assertThat(status(FIRST).getNodeId()).isEqualTo(before.getNodeId());
        assertThat(status(FIRST).getLastLsn()).isEqualTo(before.getLastLsn());
    }

    @Test
    void onlyAnImageThatAssignedTheSerialDeletesAMember() throws IOException {
        // Without a stored placement, the host cannot tell that the counter has decreased.
        stop();
        Files.delete(root.resolve("data/placement"));
        start(0);

        // The image lacks both members, but predates the second one.
        host.reconcile(image(CLUSTER, 11, 2, "g02-0"));

        eventually()
                .untilAsserted(() ->
                        assertThat(root.resolve("data/members").toFile().list())
                                .containsExactlyInAnyOrder(SECOND, "g02-0"));
        assertAbsent(FIRST);
        stop();
        assertThat(directoryOf(SECOND)).exists();
    }

    @Test
    void rolledBackMetadataDeletesNothingEvenAfterRestarts() {
        stop();
        start(port);
        // The restored metadata has assigned the serial of the second member again.
        host.reconcile(image(CLUSTER, 20, 4, FIRST, "g02-2"));
        stop();
        start(port);
        host.reconcile(image(CLUSTER, 30, 9, "g02-8"));

        stop();
        assertThat(directoryOf(FIRST)).exists();
        assertThat(directoryOf(SECOND)).exists();
    }

    @Test
    void aMemberThatWasRetiredWhileTheHostWasDownIsDeleted() {
        stop();
        start(port);

        host.reconcile(image(CLUSTER, 20, 9, FIRST, "g02-8"));

        eventually().until(() -> !Files.exists(directoryOf(SECOND)));
    }

    @Test
    void anOlderImageDoesNotBringBackADeletedMember() {
        var registry = new SimpleMeterRegistry();
        host.bindTo(registry);
        host.reconcile(image(CLUSTER, 11, 3, SECOND));
        eventually().until(() -> registry.get("lynse.member.last.lsn").gauges().size() == 1);

        host.reconcile(image(CLUSTER, 10, 3, FIRST, SECOND));

        stop();
        assertThat(directoryOf(FIRST)).doesNotExist();
    }

    @Test
    void deletingAMemberEndsItsOpenCallsWithoutADefiniteError() {
        probe(FIRST, view(FIRST).build());
        var reply = new CompletableFuture<WriteReply>();
        openWrite(FIRST, reply).onNext(header(entry("unfinished")));
        createDatabase(FIRST, "docs");

        host.reconcile(image(CLUSTER, 11, 3, SECOND));

        Throwable failure = reply.handle((_, thrown) -> thrown).join();
        assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(GrpcErrors.fromGrpc(failure)).isEmpty();
        eventually().until(() -> !Files.exists(directoryOf(FIRST)));
    }

    @Test
    void anImageOfAnotherClusterChangesNothing() {
        assertRejected(
                () -> host.reconcile(image("cluster-2", 99, 99, "g05-9")), CLUSTER, "cluster-2");

        stop();
        assertThat(root.resolve("data/members").toFile().list())
                .containsExactlyInAnyOrder(FIRST, SECOND);
    }

    @Test
    void anInterruptedDeletionIsCompletedAtStart() throws IOException {
        stop();
        Path leftover = Files.move(directoryOf(FIRST), directoryOf(FIRST + ".deleted"));

        start(0);

        assertThat(leftover).doesNotExist();
        awaitMembers(SECOND);
    }

    @Test
    void aMemberThatCannotOpenIsRetriedWhileTheOthersServe() throws IOException {
        stop();
        Path corrupt = Files.writeString(directoryOf(FIRST).resolve("membership"), "garbage");

        start(0);

        awaitMembers(SECOND);
        assertAbsent(FIRST);
        Files.delete(corrupt);
        awaitMembers(FIRST, SECOND);
    }

    @Test
    void aUsedPortOrDirectoryIsRejected() {
        assertRejected(() -> startHost("other", "node-2", port), "port " + port);
        assertThat(root.resolve("other")).doesNotExist();
        assertRejected(() -> startHost("data", "node-1", 0), "in use");
    }

    @Test
    void theNameCanChangeUntilTheNodeJoinsACluster() throws IOException {
        Path data = root.resolve("renamed");
        HostDirectory.open(data, "duplicate").close();
        try (HostDirectory directory = HostDirectory.open(data, "node-2")) {
            directory.joinCluster(CLUSTER);
        }

        assertRejected(() -> HostDirectory.open(data, "duplicate").close(), "node-2", "duplicate");
    }

    @Test
    void theDirectoryOfAnotherNodeIsRejected() throws IOException {
        stop();
        assertRejected(() -> startHost("data", "node-2", 0), "node-1", "node-2");

        Path identity = root.resolve("data/host");
        Files.writeString(identity, Files.readString(identity).replace(CLUSTER, "cluster-2"));
        assertRejected(() -> startHost("data", "node-1", 0), identity.toString(), "corrupt");

        Path standalone = root.resolve("standalone");
        Engine.open(EngineSettings.of(standalone)).close();
        String[] files = standalone.toFile().list();
        assertRejected(() -> startHost("standalone", "node-1", 0), "lynse serve");
        assertThat(standalone.toFile().list()).containsExactlyInAnyOrder(files);
    }

    @Test
    void describeRemembersAnApplicantAndDialsBack() {
        var request = DescribeHostRequest.newBuilder();
        try (ReplicaHost joining = startHost("other", "node-2", 0)) {
            String address = "127.0.0.1:" + joining.port();
            var applicant =
                    HostWire.host(
                            new HostImage(
                                    "node-2",
                                    joining.nodeId(),
                                    "grpc://" + address,
                                    ROLES,
                                    "",
                                    false));

            HostReport report =
                    describe(request.setApplicant(applicant).setDialBack(address).build());

            assertThat(report.getApplicantsList()).containsExactly(applicant);
            assertThat(report.getCallerAddress()).isEqualTo("127.0.0.1");
            assertThat(report.getClusterId()).isEqualTo(CLUSTER);
            eventually()
                    .until(() ->
                            describe(request.build())
                                    .getDialBackNodeId()
                                    .equals(joining.nodeId().value()));
        }
        assertThat(describe(request.build()).getDialBackNodeId()).isEmpty();
        assertStatus(
                () -> describe(request.setDialBack("no-port").build()),
                Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void callsWithoutTheClusterKeyAreRejected() {
        channel.shutdownNow();
        channel = NodeChannels.factory(null, Tls.NONE).apply("127.0.0.1:" + port);

        assertStatus(this::describe, Status.Code.UNAUTHENTICATED);
        assertStatus(() -> status(FIRST), Status.Code.UNAUTHENTICATED);
    }

    @Test
    void aDrainingHostReportsThatItIsStopping() {
        probe(FIRST, view(FIRST).build());
        assertThat(describe().getStopping()).isFalse();

        host.drain(Duration.ZERO);

        assertThat(describe().getStopping()).isTrue();
        assertThat(status(FIRST).getDraining()).isTrue();
    }

    private void start(int grpcPort) {
        host = startHost("data", "node-1", grpcPort);
        port = host.port();
        channel = NodeChannels.factory(KEY, Tls.NONE).apply("127.0.0.1:" + port);
    }

    private ReplicaHost startHost(String directory, String name, int grpcPort) {
        var settings =
                new HostSettings(
                        root.resolve(directory),
                        name,
                        "127.0.0.1",
                        grpcPort,
                        List.of(),
                        ROLES,
                        "",
                        2,
                        1);
        return ReplicaHost.start(
                settings,
                memberSettings,
                new Credentials(ApiKeys.of(KEY), Tls.NONE, NodeHostName.ANY, ""),
                RequestMemory::unbounded);
    }

    /** Returns an image in which each of the members is alone in its group. */
    private ClusterImage image(
            String clusterId, long metaEpoch, long nextSerial, String... members) {
        var hosts =
                List.of(
                        new HostImage(
                                "node-1",
                                host.nodeId(),
                                "grpc://127.0.0.1:" + port,
                                ROLES,
                                "",
                                false));
        var groups = new LinkedHashMap<ShardGroupId, ShardGroupImage>();
        for (String member : members) {
            var id = new ShardGroupId(groupOf(member));
            groups.put(
                    id,
                    new ShardGroupImage(
                            id, new MemberImage(uri(member), null), new Epoch(1), 1, List.of()));
        }
        ClusterImage empty = ClusterImage.initial(clusterId, 16, 1, 1, List.of(), hosts);
        return new ClusterImage(
                clusterId,
                metaEpoch,
                empty.bucketCount(),
                empty.durability(),
                empty.databases(),
                empty.collections(),
                groups,
                empty.nextCollectionId(),
                empty.lease(),
                empty.coordinators(),
                Topology.of(1, List.of(), nextSerial, hosts));
    }

    private static String groupOf(String member) {
        return member.substring(0, member.indexOf('-'));
    }

    private String uri(String member) {
        return new HostedUri(false, "127.0.0.1", port, member).toString();
    }

    private Path directoryOf(String member) {
        return root.resolve("data/members").resolve(member);
    }

    private HostReport describe() {
        return describe(DescribeHostRequest.getDefaultInstance());
    }

    private HostReport describe(DescribeHostRequest request) {
        return HostGrpc.newBlockingStub(channel)
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .describe(request);
    }

    private Channel channelTo(String member) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of(HostedUri.HEADER, Metadata.ASCII_STRING_MARSHALLER), member);
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private ShardGrpc.ShardBlockingStub stub(String member) {
        return ShardGrpc.newBlockingStub(channelTo(member)).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    private ProbeReply status(String member) {
        return stub(member).probe(ProbeRequest.getDefaultInstance());
    }

    private void probe(String member, GroupView view) {
        stub(member).probe(ProbeRequest.newBuilder().setView(view).setUri(uri(member)).build());
    }

    private MemberRef member(String name) {
        return MemberRef.newBuilder().setUri(uri(name)).setNodeId(status(name).getNodeId()).build();
    }

    private GroupView.Builder view(String primary) {
        return GroupView.newBuilder()
                .setClusterId(CLUSTER)
                .setGroup("g00")
                .setPrimaryEpoch(1)
                .setMetaEpoch(1)
                .setPrimary(member(primary));
    }

    private static EncodedEntry entry(String database) {
        return EncodedEntry.of(
                EntryType.CREATE_DATABASE,
                CreateDatabase.newBuilder().setDatabase(database).build());
    }

    private static WriteChunk header(EncodedEntry entry) {
        var header =
                WriteHeader.newBuilder()
                        .setEntryType(entry.type())
                        .setEntryVersion(entry.version())
                        .setEntryBytes(entry.payload().remaining());
        header.getFenceBuilder().setGroup("g00").setPrimaryEpoch(1);
        return WriteChunk.newBuilder().setHeader(header).build();
    }

    private void createDatabase(String member, String database) {
        EncodedEntry entry = entry(database);
        var reply = new CompletableFuture<WriteReply>();
        StreamObserver<WriteChunk> out = openWrite(member, reply);
        out.onNext(header(entry));
        out.onNext(
                WriteChunk.newBuilder()
                        .setData(ByteString.copyFrom(entry.payload().duplicate()))
                        .build());
        out.onCompleted();
        reply.join();
    }

    private StreamObserver<WriteChunk> openWrite(
            String member, CompletableFuture<WriteReply> reply) {
        return ShardGrpc.newStub(channelTo(member))
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .write(
                        new StreamObserver<>() {
                            @Override
                            public void onNext(WriteReply value) {
                                reply.complete(value);
                            }

                            @Override
                            public void onError(Throwable failure) {
                                reply.completeExceptionally(failure);
                            }

                            @Override
                            public void onCompleted() {}
                        });
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1));
    }

    private void awaitMembers(String... members) {
        eventually()
                .untilAsserted(
                        () -> assertThat(describe().getMembersList()).containsExactly(members));
    }

    private void assertAbsent(String member) {
        assertThatThrownBy(() -> status(member))
                .satisfies(failure ->
                        assertThat(GrpcErrors.fromGrpc(failure))
                                .containsInstanceOf(LynseError.Unavailable.class));
    }

    private static void assertStatus(ThrowingCallable call, Status.Code code) {
        assertThatThrownBy(call)
                .extracting(failure -> Status.fromThrowable(failure).getCode())
                .isEqualTo(code);
    }

    private static void assertRejected(ThrowingCallable call, String... named) {
        assertThatThrownBy(call).isInstanceOf(HostException.class).hasMessageContainingAll(named);
    }
}
