package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.wire.ChangeWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.wire.v1.DescribeOwnerRequest;
import io.lynse.wire.v1.ImageVersion;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.OwnerReport;
import io.lynse.wire.v1.ReadImageReply;
import io.lynse.wire.v1.ReadImageRequest;
import io.lynse.wire.v1.WatchEvent;
import io.lynse.wire.v1.WatchRequest;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests the authority against scripted metadata owners. */
class RaftMetadataAuthorityTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final NodeAddress OWNER = new NodeAddress("owner-of-the-test", 1);
    private static final ClusterImage FIRST =
            ClusterImage.initial(
                    "cluster-1",
                    8,
                    Durability.DEFAULT,
                    List.of(
                            new ShardGroupImage(
                                    new ShardGroupId("sg0"),
                                    new MemberImage("http://a:1", null),
                                    new Epoch(1),
                                    1,
                                    List.of())));
    private static final MetadataRecord SECOND = new MetadataRecord.DatabaseCreated("second");
    private static final MetadataRecord THIRD = new MetadataRecord.DatabaseCreated("third");

    @TempDir Path directory;
    private final FakeOwner owner = new FakeOwner(OWNER);

    @Test
    void watchResumesAtThePositionOfAFasterRead() throws IOException {
        Server server =
                InProcessServerBuilder.forName(OWNER.uri()).addService(owner).build().start();
        try (var clients =
                        ShardClients.overChannels(
                                node -> InProcessChannelBuilder.forName(node.uri()).build());
                var authority =
                        new RaftMetadataAuthority(
                                List.of(OWNER),
                                List.of(OWNER),
                                new ImageFollower(0, FIRST),
                                new byte[16],
                                node -> clients.at(node.uri()).owner(),
                                StateFile.open(directory.resolve("cache.json")))) {
            await().atMost(TIMEOUT).until(() -> owner.watchPositions.equals(List.of(0L)));
            owner.send(
                    WatchEvent.newBuilder()
                            .setPosition(5)
                            .setImage(ImageWire.image(FIRST))
                            .build());
            authority.awaitChange(FIRST, Deadline.after(Duration.ofMinutes(1)));
            assertThat(authority.confirmedImage(Deadline.after(Duration.ofMinutes(1))).databases())
                    .containsExactly("second");
            owner.send(
                    WatchEvent.newBuilder()
                            .setPosition(9)
                            .setChanges(ChangeWire.changes(List.of(SECOND, THIRD)))
                            .build());
            await().atMost(TIMEOUT).until(() -> owner.watchPositions.size() > 1);
            assertThat(owner.watchPositions).containsExactly(0L, 7L);
            owner.send(
                    WatchEvent.newBuilder()
                            .setPosition(9)
                            .setChanges(ChangeWire.changes(List.of(THIRD)))
                            .build());
            await().atMost(TIMEOUT).until(() -> authority.image().databases().contains("third"));
        } finally {
            server.shutdownNow();
        }
    }

    /** An election ends the watch on every owner. */
    @Test
    void aLostWatchResumesWithoutADownload() throws IOException {
        owner.refusesReads = true;
        Server server =
                InProcessServerBuilder.forName(OWNER.uri()).addService(owner).build().start();
        try (var clients =
                        ShardClients.overChannels(
                                node -> InProcessChannelBuilder.forName(node.uri()).build());
                var authority =
                        new RaftMetadataAuthority(
                                List.of(OWNER),
                                List.of(OWNER),
                                new ImageFollower(5, 55, FIRST),
                                new byte[16],
                                node -> clients.at(node.uri()).owner(),
                                StateFile.open(directory.resolve("cache.json")))) {
            await().atMost(TIMEOUT).until(() -> !owner.watchPositions.isEmpty());

            owner.endWatch();

            await().atMost(TIMEOUT).until(() -> owner.watchPositions.size() > 1);
            var known =
                    ImageVersion.newBuilder()
                            .setPosition(5)
                            .setEntryId(55)
                            .setMetaEpoch(FIRST.metaEpoch())
                            .build();
            assertThat(owner.resumed).containsOnly(known);
            assertThat(owner.readsSince).containsOnly(known);
            owner.send(
                    WatchEvent.newBuilder()
                            .setPosition(7)
                            .setResumed(ChangeWire.changes(List.of(SECOND)))
                            .build());
            await().atMost(TIMEOUT).until(() -> authority.image().equals(FIRST.apply(SECOND)));
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void theImageOfAnotherClusterIsNeverAdopted() throws IOException {
        owner.readImage =
                ClusterImage.initial(
                                "cluster-2",
                                8,
                                Durability.DEFAULT,
                                List.copyOf(FIRST.groups().values()))
                        .apply(SECOND);
        Server server =
                InProcessServerBuilder.forName(OWNER.uri()).addService(owner).build().start();
        try (var clients =
                        ShardClients.overChannels(
                                node -> InProcessChannelBuilder.forName(node.uri()).build());
                var authority =
                        new RaftMetadataAuthority(
                                List.of(OWNER),
                                List.of(OWNER),
                                new ImageFollower(0, FIRST),
                                new byte[16],
                                node -> clients.at(node.uri()).owner(),
                                StateFile.open(directory.resolve("cache.json")))) {
            await().atMost(TIMEOUT).until(() -> authority.quorumHealth().hasQuorum());

            assertThatThrownBy(
                            () -> authority.confirmedImage(Deadline.after(Duration.ofMillis(300))))
                    .isInstanceOf(LynseException.class);

            assertThat(authority.image()).isEqualTo(FIRST);
        } finally {
            server.shutdownNow();
        }
    }

    /** Simulates owners that were restored from an old backup. */
    @Test
    void rolledBackOwnersAreNotFollowedAndGetNoProposals() throws IOException {
        ClusterImage known = FIRST.apply(SECOND).apply(THIRD);
        Server server =
                InProcessServerBuilder.forName(OWNER.uri()).addService(owner).build().start();
        try (var clients =
                        ShardClients.overChannels(
                                node -> InProcessChannelBuilder.forName(node.uri()).build());
                var authority =
                        new RaftMetadataAuthority(
                                List.of(OWNER),
                                List.of(OWNER),
                                new ImageFollower(0, known),
                                new byte[16],
                                node -> clients.at(node.uri()).owner(),
                                StateFile.open(directory.resolve("cache.json")))) {
            await().atMost(TIMEOUT).until(() -> !owner.watchPositions.isEmpty());
            assertThat(authority.quorumHealth().rollback()).isNull();
            owner.send(
                    WatchEvent.newBuilder()
                            .setPosition(5)
                            .setImage(ImageWire.image(FIRST))
                            .build());
            await().atMost(TIMEOUT).until(() -> authority.quorumHealth().rollback() != null);
            assertThat(authority.quorumHealth().problems())
                    .anyMatch(problem ->
                            problem.code() == ProblemCode.METADATA_ROLLED_BACK
                                    && problem.message()
                                            .contains(
                                                    "at version 2, but this coordinator has"
                                                            + " seen version 3")
                                    && problem.message().contains(MetadataRecovery.COMMAND));
            for (ThrowingCallable request :
                    List.<ThrowingCallable>of(
                            () -> authority.confirmedImage(Deadline.after(Duration.ofMinutes(1))),
                            () ->
                                    authority.propose(
                                            new Command.CreateDatabase("db"),
                                            Deadline.after(Duration.ofMinutes(1))))) {
                assertThatThrownBy(request)
                        .isInstanceOfSatisfying(
                                LynseException.class,
                                failure ->
                                        assertThat(failure.error())
                                                .isInstanceOf(LynseError.Unavailable.class)
                                                .extracting(LynseError::message)
                                                .asString()
                                                .contains("older state"));
            }
            assertThat(authority.image()).isEqualTo(known);
        } finally {
            server.shutdownNow();
        }
    }

    /**
     * A promotion waits for the election, and fails if the coordinator notices the new leader too
     * late.
     */
    @Test
    void pollsFrequentlyDuringAnElection() throws IOException {
        owner.pollsWithoutLeader.set(Integer.MAX_VALUE);
        Server server =
                InProcessServerBuilder.forName(OWNER.uri()).addService(owner).build().start();
        try (var clients =
                        ShardClients.overChannels(
                                node -> InProcessChannelBuilder.forName(node.uri()).build());
                var authority =
                        new RaftMetadataAuthority(
                                List.of(OWNER),
                                List.of(OWNER),
                                new ImageFollower(0, FIRST),
                                new byte[16],
                                node -> clients.at(node.uri()).owner(),
                                StateFile.open(directory.resolve("cache.json")))) {
            await().atMost(TIMEOUT).until(() -> !authority.quorumHealth().hasQuorum());
            owner.pollsWithoutLeader.set(10);
            assertThat(authority.confirmedImage(Deadline.after(Duration.ofMinutes(1))).databases())
                    .containsExactly("second");
        } finally {
            server.shutdownNow();
        }
    }

    /** The initial owners were replaced one by one and have shut down. */
    @Test
    void findsOwnersAmongNodesAddedSinceStartup() throws IOException {
        var added = new NodeAddress("added-since-the-start", 1);
        ClusterImage grown =
                FIRST.apply(
                        new MetadataRecord.ReplicasChanged(
                                new ShardGroupId("sg0"),
                                List.of(
                                        new ReplicaImage(
                                                new MemberImage(added.uri(), null),
                                                ReplicaState.STALE))));
        Server known =
                InProcessServerBuilder.forName(OWNER.uri()).addService(owner).build().start();
        Server successor =
                InProcessServerBuilder.forName(added.uri())
                        .addService(new FakeOwner(added))
                        .build()
                        .start();
        try (var clients =
                        ShardClients.overChannels(
                                node -> InProcessChannelBuilder.forName(node.uri()).build());
                var authority =
                        new RaftMetadataAuthority(
                                List.of(OWNER),
                                List.of(OWNER),
                                new ImageFollower(0, FIRST),
                                new byte[16],
                                node -> clients.at(node.uri()).owner(),
                                StateFile.open(directory.resolve("cache.json")))) {
            await().atMost(TIMEOUT).until(() -> !owner.watchPositions.isEmpty());
            owner.send(
                    WatchEvent.newBuilder()
                            .setPosition(5)
                            .setImage(ImageWire.image(grown))
                            .build());
            await().atMost(TIMEOUT).until(() -> authority.image().metaEpoch() == grown.metaEpoch());
            known.shutdownNow();
            await().atMost(TIMEOUT).until(() -> authority.owners().equals(List.of(added.uri())));
        } finally {
            known.shutdownNow();
            successor.shutdownNow();
        }
    }

    /**
     * A paused process keeps its connections open. The timeouts of the attempts must not add up.
     */
    @Test
    void hungOwnersShareOneTimeout() throws IOException {
        var hanging = new HangingOwner();
        Server server =
                InProcessServerBuilder.forName("hanging-owners")
                        .addService(hanging)
                        .build()
                        .start();
        List<NodeAddress> owners = List.of(OWNER, new NodeAddress("another", 1));
        try (var clients =
                        ShardClients.overChannels(
                                _ -> InProcessChannelBuilder.forName("hanging-owners").build());
                var authority =
                        new RaftMetadataAuthority(
                                owners,
                                owners,
                                new ImageFollower(0, FIRST),
                                new byte[16],
                                node -> clients.at(node.uri()).owner(),
                                StateFile.open(directory.resolve("cache.json")))) {
            assertThatThrownBy(
                            () -> authority.confirmedImage(Deadline.after(Duration.ofMinutes(1))))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            failure ->
                                    assertThat(failure.error())
                                            .isInstanceOf(LynseError.Unavailable.class));
            assertThat(hanging.readTimeouts).isNotEmpty();
            assertThat(hanging.readTimeouts.stream().skip(1)).allMatch(millis -> millis < 1000);
        } finally {
            server.shutdownNow();
        }
    }

    private static final class HangingOwner extends MetadataOwnerGrpc.MetadataOwnerImplBase {

        // The timeout of each read, in milliseconds.
        final List<Long> readTimeouts = new CopyOnWriteArrayList<>();

        @Override
        public void watch(WatchRequest request, StreamObserver<WatchEvent> events) {}

        @Override
        public void describe(DescribeOwnerRequest request, StreamObserver<OwnerReport> reply) {}

        @Override
        public void read(ReadImageRequest request, StreamObserver<ReadImageReply> reply) {
            readTimeouts.add(
                    Objects.requireNonNull(Context.current().getDeadline())
                            .timeRemaining(TimeUnit.MILLISECONDS));
        }
    }

    /**
     * A scripted owner. Its log has the first image at position 5, and a new database at each of 7
     * and 9.
     */
    private static final class FakeOwner extends MetadataOwnerGrpc.MetadataOwnerImplBase {

        final List<Long> watchPositions = new CopyOnWriteArrayList<>();
        final AtomicInteger pollsWithoutLeader = new AtomicInteger();
        final List<ImageVersion> resumed = new CopyOnWriteArrayList<>();
        final List<ImageVersion> readsSince = new CopyOnWriteArrayList<>();
        volatile boolean refusesReads;
        volatile ClusterImage readImage = FIRST.apply(SECOND);
        private final NodeAddress address;
        private @Nullable StreamObserver<WatchEvent> watching;
        private long sentPosition;

        FakeOwner(NodeAddress address) {
            this.address = address;
        }

        synchronized void send(WatchEvent event) {
            if (watching == null) return;
            watching.onNext(event);
            sentPosition = event.getPosition();
        }

        synchronized void endWatch() {
            Objects.requireNonNull(watching).onError(Status.UNAVAILABLE.asException());
            watching = null;
        }

        /** Sends a heartbeat, because an idle watch times out. */
        synchronized void sendHeartbeat() {
            send(WatchEvent.newBuilder().setPosition(sentPosition).build());
        }

        @Override
        public synchronized void watch(WatchRequest request, StreamObserver<WatchEvent> events) {
            watching = events;
            if (request.hasResume()) resumed.add(request.getResume());
            sentPosition = request.getAfter();
            watchPositions.add(sentPosition);
        }

        @Override
        public void describe(DescribeOwnerRequest request, StreamObserver<OwnerReport> reply) {
            sendHeartbeat();
            var self =
                    io.lynse.wire.v1.Owner.newBuilder()
                            .setNodeId("n")
                            .setAddress(address.grpcAddress());
            var report =
                    OwnerReport.newBuilder()
                            .setNodeId("n")
                            .setGroupId(new UUID(1, 1).toString())
                            .setClusterId(FIRST.clusterId())
                            .addOwners(self);
            reply.onNext(
                    pollsWithoutLeader.getAndDecrement() > 0
                            ? report.setRole("candidate").build()
                            : report.setRole("leader").setLeader(self).build());
            reply.onCompleted();
        }

        @Override
        public void read(ReadImageRequest request, StreamObserver<ReadImageReply> reply) {
            readsSince.add(request.getChangesSince());
            if (refusesReads) {
                reply.onError(GrpcErrors.toGrpc(new LynseError.Internal("no reads")));
                return;
            }
            reply.onNext(
                    ReadImageReply.newBuilder()
                            .setPosition(7)
                            .setImage(ImageWire.image(readImage))
                            .build());
            reply.onCompleted();
        }
    }
}
