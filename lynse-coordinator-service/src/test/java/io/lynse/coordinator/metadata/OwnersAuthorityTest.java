package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.status.ProblemCode;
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
import io.lynse.model.Deadline;
import io.lynse.model.Epoch;
import io.lynse.model.ShardGroupId;
import io.lynse.wire.v1.DescribeOwnerRequest;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.OwnerReport;
import io.lynse.wire.v1.ReadImageReply;
import io.lynse.wire.v1.ReadImageRequest;
import io.lynse.wire.v1.WatchEvent;
import io.lynse.wire.v1.WatchRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the authority against scripted metadata owners. */
class OwnersAuthorityTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final NodeAddress OWNER = new NodeAddress("owner-of-the-test", 1);
    private static final ClusterImage FIRST = ClusterImage.initial(
            "cluster-1", 8, Durability.DEFAULT, List.of(new ShardGroupImage(new ShardGroupId("sg0"), new MemberImage("http://a:1", null), new Epoch(1), 1, List.of())));
    private static final MetadataRecord SECOND = new MetadataRecord.DatabaseCreated("second");
    private static final MetadataRecord THIRD = new MetadataRecord.DatabaseCreated("third");

    @TempDir Path folder;
    private final Owner owner = new Owner(OWNER);

    @Test
    void aWatchThatAReadOvertookGoesOnWhereTheReadWas() throws IOException {
        Server server = InProcessServerBuilder.forName(OWNER.uri()).addService(owner).build().start();
        try (var clients = ShardClients.over(node -> InProcessChannelBuilder.forName(node.uri()).build());
                var authority = new OwnersAuthority(List.of(OWNER), List.of(OWNER), new FollowedImage(0, FIRST), new byte[16],
                        node -> clients.at(node.uri()).owner(), StateFile.open(folder.resolve("cache.json")))) {
            await().atMost(TIMEOUT).until(() -> owner.asked.equals(List.of(0L)));
            owner.tell(WatchEvent.newBuilder().setPosition(5).setImage(ImageWire.image(FIRST)).build());
            authority.otherThan(FIRST, Deadline.after(Duration.ofMinutes(1)));
            assertThat(authority.confirmed(Deadline.after(Duration.ofMinutes(1))).databases()).containsExactly("second");
            owner.tell(WatchEvent.newBuilder().setPosition(9).setChanges(ChangeWire.changes(List.of(SECOND, THIRD))).build());
            await().atMost(TIMEOUT).until(() -> owner.asked.size() > 1);
            assertThat(owner.asked).containsExactly(0L, 7L);
            owner.tell(WatchEvent.newBuilder().setPosition(9).setChanges(ChangeWire.changes(List.of(THIRD))).build());
            await().atMost(TIMEOUT).until(() -> authority.image().databases().contains("third"));
        } finally {
            server.shutdownNow();
        }
    }

    /** Simulates owners that were restored from an old backup. */
    @Test
    void ownersThatForgotWhatTheyDecidedAreNeitherFollowedNorAsked() throws IOException {
        ClusterImage known = FIRST.apply(SECOND).apply(THIRD);
        Server server = InProcessServerBuilder.forName(OWNER.uri()).addService(owner).build().start();
        try (var clients = ShardClients.over(node -> InProcessChannelBuilder.forName(node.uri()).build());
                var authority = new OwnersAuthority(List.of(OWNER), List.of(OWNER), new FollowedImage(0, known), new byte[16],
                        node -> clients.at(node.uri()).owner(), StateFile.open(folder.resolve("cache.json")))) {
            await().atMost(TIMEOUT).until(() -> !owner.asked.isEmpty());
            assertThat(authority.ownersHealth().rollback()).isNull();
            owner.tell(WatchEvent.newBuilder().setPosition(5).setImage(ImageWire.image(FIRST)).build());
            await().atMost(TIMEOUT).until(() -> authority.ownersHealth().rollback() != null);
            assertThat(authority.ownersHealth().troubles()).anyMatch(trouble -> trouble.code() == ProblemCode.METADATA_ROLLED_BACK && trouble.message().contains("at version 2, but this coordinator has seen version 3") && trouble.message().contains(MetadataRecovery.COMMAND));
            for (ThrowingCallable request : List.<ThrowingCallable>of(
                    () -> authority.confirmed(Deadline.after(Duration.ofMinutes(1))),
                    () -> authority.propose(new Command.CreateDatabase("db"), Deadline.after(Duration.ofMinutes(1))))) {
                assertThatThrownBy(request).isInstanceOfSatisfying(LynseException.class, refused -> assertThat(refused.error())
                        .isInstanceOf(LynseError.Unavailable.class).extracting(LynseError::message).asString().contains("older state"));
            }
            assertThat(authority.image()).isEqualTo(known);
        } finally {
            server.shutdownNow();
        }
    }

    /** A promotion waits for the election, and fails if the coordinator notices the new leader too late. */
    @Test
    void ownersWithoutALeaderAreLookedAtOftenUntilTheyHaveOne() throws IOException {
        owner.looksWithoutLeader.set(Integer.MAX_VALUE);
        Server server = InProcessServerBuilder.forName(OWNER.uri()).addService(owner).build().start();
        try (var clients = ShardClients.over(node -> InProcessChannelBuilder.forName(node.uri()).build());
                var authority = new OwnersAuthority(List.of(OWNER), List.of(OWNER), new FollowedImage(0, FIRST), new byte[16],
                        node -> clients.at(node.uri()).owner(), StateFile.open(folder.resolve("cache.json")))) {
            await().atMost(TIMEOUT).until(() -> !authority.ownersHealth().decides());
            owner.looksWithoutLeader.set(10);
            assertThat(authority.confirmed(Deadline.after(Duration.ofMinutes(1))).databases()).containsExactly("second");
        } finally {
            server.shutdownNow();
        }
    }

    /** The initial owners were replaced one by one and have shut down. */
    @Test
    void ownersThatAreNodesAddedSinceTheStartAreFound() throws IOException {
        var added = new NodeAddress("added-since-the-start", 1);
        ClusterImage grown = FIRST.apply(new MetadataRecord.ReplicasChanged(
                new ShardGroupId("sg0"), List.of(new ReplicaImage(new MemberImage(added.uri(), null), ReplicaState.STALE))));
        Server known = InProcessServerBuilder.forName(OWNER.uri()).addService(owner).build().start();
        Server successor = InProcessServerBuilder.forName(added.uri()).addService(new Owner(added)).build().start();
        try (var clients = ShardClients.over(node -> InProcessChannelBuilder.forName(node.uri()).build());
                var authority = new OwnersAuthority(List.of(OWNER), List.of(OWNER), new FollowedImage(0, FIRST), new byte[16],
                        node -> clients.at(node.uri()).owner(), StateFile.open(folder.resolve("cache.json")))) {
            await().atMost(TIMEOUT).until(() -> !owner.asked.isEmpty());
            owner.tell(WatchEvent.newBuilder().setPosition(5).setImage(ImageWire.image(grown)).build());
            await().atMost(TIMEOUT).until(() -> authority.image().metaEpoch() == grown.metaEpoch());
            known.shutdownNow();
            await().atMost(TIMEOUT).until(() -> authority.owners().equals(List.of(added.uri())));
        } finally {
            known.shutdownNow();
            successor.shutdownNow();
        }
    }

    /** A paused process keeps its connections open. The timeouts of the attempts must not add up. */
    @Test
    void ofOwnersThatHangTheSecondIsGivenWhatTheFirstLeft() throws IOException {
        var hanging = new Hanging();
        Server server = InProcessServerBuilder.forName("hanging-owners").addService(hanging).build().start();
        List<NodeAddress> owners = List.of(OWNER, new NodeAddress("another", 1));
        try (var clients = ShardClients.over(_ -> InProcessChannelBuilder.forName("hanging-owners").build());
                var authority = new OwnersAuthority(
                        owners, owners, new FollowedImage(0, FIRST), new byte[16], node -> clients.at(node.uri()).owner(), StateFile.open(folder.resolve("cache.json")))) {
            assertThatThrownBy(() -> authority.confirmed(Deadline.after(Duration.ofMinutes(1)))).isInstanceOfSatisfying(
                    LynseException.class, lost -> assertThat(lost.error()).isInstanceOf(LynseError.Unavailable.class));
            assertThat(hanging.given).isNotEmpty();
            assertThat(hanging.given.stream().skip(1)).allMatch(millis -> millis < 1000);
        } finally {
            server.shutdownNow();
        }
    }

    private static final class Hanging extends MetadataOwnerGrpc.MetadataOwnerImplBase {

        final List<Long> given = new CopyOnWriteArrayList<>(); // the timeout of each read, in milliseconds

        @Override
        public void watch(WatchRequest request, StreamObserver<WatchEvent> events) {}

        @Override
        public void describe(DescribeOwnerRequest request, StreamObserver<OwnerReport> reply) {}

        @Override
        public void read(ReadImageRequest request, StreamObserver<ReadImageReply> reply) {
            given.add(Objects.requireNonNull(Context.current().getDeadline()).timeRemaining(TimeUnit.MILLISECONDS));
        }
    }

    /** A scripted owner. Its log has the first image at position 5, and a new database at each of 7 and 9. */
    private static final class Owner extends MetadataOwnerGrpc.MetadataOwnerImplBase {

        final List<Long> asked = new CopyOnWriteArrayList<>();
        final AtomicInteger looksWithoutLeader = new AtomicInteger();
        private final NodeAddress address;
        private @Nullable StreamObserver<WatchEvent> watching;
        private long told;

        Owner(NodeAddress address) {
            this.address = address;
        }

        synchronized void tell(WatchEvent event) {
            if (watching == null) return;
            watching.onNext(event);
            told = event.getPosition();
        }

        /** Sends a heartbeat, because an idle watch times out. */
        synchronized void greet() {
            tell(WatchEvent.newBuilder().setPosition(told).build());
        }

        @Override
        public synchronized void watch(WatchRequest request, StreamObserver<WatchEvent> events) {
            watching = events;
            told = request.getAfter();
            asked.add(told);
        }

        @Override
        public void describe(DescribeOwnerRequest request, StreamObserver<OwnerReport> reply) {
            greet();
            var self = io.lynse.wire.v1.Owner.newBuilder().setNodeId("n").setAddress(address.grpcAddress());
            var report = OwnerReport.newBuilder().setNodeId("n").setGroupId(new UUID(1, 1).toString()).setClusterId(FIRST.clusterId()).addOwners(self);
            reply.onNext(looksWithoutLeader.getAndDecrement() > 0 ? report.setRole("candidate").build() : report.setRole("leader").setLeader(self).build());
            reply.onCompleted();
        }

        @Override
        public void read(ReadImageRequest request, StreamObserver<ReadImageReply> reply) {
            reply.onNext(ReadImageReply.newBuilder().setPosition(7).setImage(ImageWire.image(FIRST.apply(SECOND))).build());
            reply.onCompleted();
        }
    }
}
