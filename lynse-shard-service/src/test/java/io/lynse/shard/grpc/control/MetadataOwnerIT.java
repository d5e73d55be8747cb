package io.lynse.shard.grpc.control;

import static io.lynse.shard.grpc.control.OwnerCluster.INITIAL_IMAGE;
import static io.lynse.shard.grpc.control.OwnerCluster.eventually;
import static io.lynse.shard.grpc.control.OwnerCluster.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.wire.ChangeWire;
import io.lynse.metadata.wire.CommandWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;
import io.lynse.wire.v1.ImageVersion;
import io.lynse.wire.v1.JoinOwnersRequest;
import io.lynse.wire.v1.MetadataChange;
import io.lynse.wire.v1.OwnerEntry;
import io.lynse.wire.v1.WatchEvent;
import io.lynse.wire.v1.WatchRequest;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

class MetadataOwnerIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final CollectionName DOCS = new CollectionName("db", "docs");

    @TempDir Path directory;
    private OwnerCluster cluster;

    @BeforeEach
    void setUp() {
        cluster = new OwnerCluster(directory);
    }

    @AfterEach
    void tearDown() {
        cluster.close();
    }

    @Test
    void nodeThatIsNotAnOwnerRejectsReads() throws Exception {
        var node = cluster.add("a");
        assertThat(node.report())
                .satisfies(report -> {
                    assertThat(report.getNodeId()).isEqualTo("a");
                    assertThat(report.getGroupId()).isEmpty();
                    assertThat(report.getOwnersList()).isEmpty();
                });
        assertThatThrownBy(node::readOnce)
                .satisfies(failure ->
                        assertThat(error(failure))
                                .isInstanceOf(LynseError.Unavailable.class)
                                .extracting(LynseError::message)
                                .asString()
                                .contains("does not store the cluster metadata"));
    }

    @Test
    void singleOwnerKeepsStateAcrossRestart() throws Exception {
        var node = cluster.form("a").getFirst();
        node.propose(new Command.CreateDatabase("db"));
        assertThat(node.propose(new Command.CreateDatabase("db")).getAccepted().getChangesList())
                .isEmpty();
        assertThat(
                        node.propose(new Command.DropCollection(new CollectionName("none", "docs")))
                                .hasRefused())
                .isTrue();
        node.stop();
        node.start();
        assertThat(eventually(node::read))
                .isEqualTo(INITIAL_IMAGE.apply(new MetadataRecord.DatabaseCreated("db")));
        assertThat(node.report().getClusterId()).isEqualTo("cluster-1");
    }

    @Test
    void secondInitialImageIsIgnored() throws Exception {
        var node = cluster.form("a").getFirst();
        var other =
                ClusterImage.initial(
                        "cluster-2",
                        4,
                        new Durability(false, 1),
                        List.copyOf(INITIAL_IMAGE.groups().values()));
        node.propose(1000, OwnerEntry.newBuilder().setForm(ImageWire.image(other)).build());
        assertThat(node.read()).isEqualTo(INITIAL_IMAGE);
    }

    @Test
    void anyOwnerAcceptsProposalsAndServesConfirmedReads() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        for (int i = 0; i < 3; i++) {
            String database = "db" + i;
            nodes.get(i).propose(new Command.CreateDatabase(database));
            for (var node : nodes) assertThat(node.read().databases()).contains(database);
        }
    }

    @Test
    void proposalRetriedOnOtherOwnersIsAppliedOnce() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        nodes.getFirst().propose(new Command.CreateDatabase("db"));
        nodes.getFirst()
                .propose(
                        new Command.DeclareCollection(
                                DOCS, new CollectionSpec(4, ElementType.FLOAT32, null), null));
        var allocate =
                OwnerEntry.newBuilder()
                        .setCommand(
                                CommandWire.command(
                                        new Command.AllocateIds(new CollectionId(1), 10, 0)))
                        .build();
        var replies = nodes.stream().map(node -> node.propose(1000, allocate)).distinct().toList();
        assertThat(replies).hasSize(1);
        assertThat(nodes.getLast().read().collection(new CollectionId(1)).orElseThrow().nextId())
                .isEqualTo(10);
    }

    /**
     * Ratis loses its retry cache on restart, except for the entries that it replays from its log.
     */
    @Test
    void proposalRetriedAfterRestartIsAppliedOnce() throws Exception {
        var node = cluster.form("a").getFirst();
        node.propose(new Command.CreateDatabase("db"));
        node.propose(
                new Command.DeclareCollection(
                        DOCS, new CollectionSpec(4, ElementType.FLOAT32, null), null));
        var allocate =
                OwnerEntry.newBuilder()
                        .setCommand(
                                CommandWire.command(
                                        new Command.AllocateIds(new CollectionId(1), 10, 0)))
                        .build();
        var first = node.propose(1000, allocate);
        // Enough for a Raft snapshot that covers the proposal.
        for (int i = 0; i < 60; i++) node.propose(new Command.CreateDatabase("db" + i));
        node.stop();
        node.start();
        assertThat(eventually(() -> node.propose(1000, allocate))).isEqualTo(first);
        assertThat(node.read().collection(new CollectionId(1)).orElseThrow().nextId())
                .isEqualTo(10);
    }

    @Test
    void quorumSurvivesLeaderLossAndOldLeaderCatchesUp() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        var rest = nodes.stream().filter(node -> node != leader).toList();
        leader.stop();
        eventually(() -> rest.getFirst().propose(new Command.CreateDatabase("without the leader")));
        assertThat(eventually(() -> rest.getLast().read()).databases())
                .contains("without the leader");
        leader.start();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(leader.readLocal()).isEqualTo(rest.getFirst().read()));
    }

    /**
     * Simulates a process that is killed after it installs the leader's Raft snapshot, but before
     * its log continues past that Raft snapshot.
     */
    @Test
    void anOwnerWhoseLogEndsBeforeItsRaftSnapshotCatchesUp() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        var leader = leader(nodes);
        var killed = nodes.stream().filter(node -> node != leader).findFirst().orElseThrow();
        await().atMost(TIMEOUT).until(() -> killed.readLocal() != null);
        killed.stop();
        for (int i = 0; i < 120; i++) {
            var another = new Command.CreateDatabase("db" + i);
            eventually(() -> leader.propose(another));
        }
        await().atMost(TIMEOUT).until(() -> raftSnapshots(leader).size(), files -> files >= 4);
        for (Path file : raftSnapshots(leader)) {
            Files.copy(
                    file,
                    killed.disk.resolve(leader.disk.relativize(file)),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        killed.start();
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(killed.readLocal()).isEqualTo(leader.read()));
        eventually(() -> leader.propose(new Command.CreateDatabase("after it")));
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(killed.readLocal()).isEqualTo(leader.read()));
    }

    /**
     * Returns the Raft snapshot files. Two Raft snapshots are retained, each with a checksum file.
     * Incomplete files have other suffixes.
     */
    private static List<Path> raftSnapshots(OwnerCluster.Node node) throws IOException {
        try (var groups = Files.list(node.disk)) {
            try (var files = Files.list(groups.findFirst().orElseThrow().resolve("sm"))) {
                return files.filter(file ->
                                !file.toString().endsWith(".aside")
                                        && !file.toString().endsWith(".tmp"))
                        .toList();
            }
        }
    }

    @Test
    void withoutQuorumOnlyStaleReadsSucceed() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        nodes.getFirst().propose(new Command.CreateDatabase("db"));
        var survivor = nodes.getFirst();
        await().atMost(TIMEOUT)
                .until(() ->
                        survivor.readLocal() != null
                                && survivor.readLocal().databases().contains("db"));
        nodes.get(1).stop();
        nodes.get(2).stop();
        assertThatThrownBy(() -> survivor.proposeOnce(new Command.CreateDatabase("alone")))
                .satisfies(failure ->
                        assertThat(Status.fromThrowable(failure).getCode())
                                .isIn(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED));
        assertThatThrownBy(survivor::readOnce).isInstanceOf(StatusRuntimeException.class);
        assertThat(Objects.requireNonNull(survivor.readLocal()).databases())
                .contains("db")
                .doesNotContain("alone");
        nodes.get(1).start();
        eventually(() -> survivor.propose(new Command.CreateDatabase("two again")));
    }

    @Test
    void ownerRejectsJoiningAnotherRaftGroup() throws Exception {
        var a = cluster.form("a").getFirst();
        var request = JoinOwnersRequest.newBuilder().setGroupId(new UUID(1, 2).toString()).build();
        assertThatThrownBy(() -> a.stub().join(request))
                .satisfies(failure ->
                        assertThat(error(failure)).isInstanceOf(LynseError.Conflict.class));
        assertThatThrownBy(() -> a.stub().join(request.toBuilder().setGroupId("../x").build()))
                .satisfies(failure ->
                        assertThat(error(failure))
                                .isInstanceOfSatisfying(
                                        LynseError.InvalidArgument.class,
                                        wrong -> assertThat(wrong.field()).isEqualTo("group_id")));
    }

    @Test
    void watchDeliversChangesInOrderAndResumes() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        try (var watch = new Watch(nodes.get(1), 0, true)) {
            await().atMost(TIMEOUT)
                    .until(() -> watch.events.stream().anyMatch(WatchEvent::hasImage));
            for (int i = 0; i < 20; i++) {
                nodes.get(i % 3).propose(new Command.CreateDatabase("db" + i));
            }
            await().atMost(TIMEOUT).until(() -> watch.created().size() == 20);
            assertThat(watch.created())
                    .isEqualTo(IntStream.range(0, 20).mapToObj(i -> "db" + i).toList());
        }
        long seen = nodes.get(2).report().getApplied();
        nodes.getFirst().propose(new Command.CreateDatabase("later"));
        try (var watch = new Watch(nodes.get(2), seen, true)) {
            await().atMost(TIMEOUT).until(() -> watch.created().contains("later"));
            assertThat(watch.events).noneMatch(WatchEvent::hasImage);
        }
    }

    @Test
    void anotherOwnerResumesAWatchOnlyFromTheSameEntry() throws Exception {
        var nodes = cluster.form("a", "b");
        nodes.getFirst().propose(new Command.CreateDatabase("seen"));
        WatchEvent seen = firstEvent(nodes.getFirst(), WatchRequest.newBuilder());
        var known =
                ImageVersion.newBuilder()
                        .setPosition(seen.getPosition())
                        .setEntryId(seen.getEntryId())
                        .setMetaEpoch(ImageWire.image(seen.getImage()).metaEpoch());
        long later = nodes.getFirst().propose(new Command.CreateDatabase("later")).getPosition();
        await().atMost(TIMEOUT).until(() -> nodes.getLast().report().getApplied() >= later);

        WatchEvent resumed =
                firstEvent(nodes.getLast(), WatchRequest.newBuilder().setResume(known));
        WatchEvent foreign =
                firstEvent(
                        nodes.getLast(),
                        WatchRequest.newBuilder().setResume(known.setEntryId(~seen.getEntryId())));

        assertThat(
                        ImageWire.image(seen.getImage())
                                .applyAll(ChangeWire.records(resumed.getResumed())))
                .isEqualTo(ImageWire.image(foreign.getImage()));
        assertThat(resumed.hasResumed()).isTrue();
    }

    /** Returns the first event after the formation. The watch is repeated during an election. */
    private static WatchEvent firstEvent(OwnerCluster.Node node, WatchRequest.Builder request) {
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> {
                            try (var context = Context.current().withCancellation()) {
                                return context.call(
                                        () -> node.stub().watch(request.build()).next());
                            }
                        },
                        event -> event.getPosition() > 0);
    }

    @Test
    void ownerWithoutLeaderEndsWatches() throws Exception {
        var nodes = cluster.form("a", "b", "c");
        try (var watch = new Watch(nodes.getFirst(), 0, true)) {
            await().atMost(TIMEOUT)
                    .until(() -> watch.events.stream().anyMatch(WatchEvent::hasImage));
            watch.ended = null; // a JVM pause may have ended and resumed the watch earlier
            nodes.get(1).stop();
            nodes.get(2).stop();
            await().atMost(TIMEOUT).until(() -> watch.ended != null);
            assertThat(error(Objects.requireNonNull(watch.ended)))
                    .isInstanceOf(LynseError.Unavailable.class);
        }
    }

    @Test
    void aNodeJoinsOneGroupAtATime() throws Exception {
        var node = cluster.add("a");
        var joins =
                IntStream.range(0, 8)
                        .mapToObj(i ->
                                Thread.ofVirtual()
                                        .unstarted(() -> {
                                            try {
                                                node.stub()
                                                        .join(
                                                                JoinOwnersRequest.newBuilder()
                                                                        .setGroupId(
                                                                                new UUID(1, i)
                                                                                        .toString())
                                                                        .addOwners(node.asOwner())
                                                                        .build());
                                            } catch (StatusRuntimeException another) {
                                                assertThat(error(another))
                                                        .isInstanceOf(LynseError.Conflict.class);
                                            }
                                        }))
                        .toList();
        joins.forEach(Thread::start);
        for (Thread join : joins) join.join();
        try (var directories = Files.list(node.disk)) {
            assertThat(directories).hasSize(1);
        }
    }

    @Test
    void rejectsWatchForAnotherCluster() throws Exception {
        var node = cluster.form("a").getFirst();
        var events = node.stub().watch(WatchRequest.newBuilder().setClusterId("cluster-2").build());
        assertThatThrownBy(events::hasNext)
                .satisfies(failure ->
                        assertThat(error(failure))
                                .isInstanceOf(LynseError.Conflict.class)
                                .extracting(LynseError::message)
                                .asString()
                                .contains("cluster-1", "cluster-2"));
    }

    /**
     * Collects watch events until it is closed, or until the owner ends the stream, as it does
     * while it has no leader.
     */
    private static final class Watch implements AutoCloseable, StreamObserver<WatchEvent> {
        final List<WatchEvent> events = new CopyOnWriteArrayList<>();
        volatile @Nullable Throwable ended;
        private final Context.CancellableContext context = Context.current().withCancellation();
        private final OwnerCluster.Node node;
        private final long after;
        private final boolean resumes;

        /**
         * Starts a watch.
         *
         * @param resumes whether to resume from the last position when the owner ends the stream
         */
        Watch(OwnerCluster.Node node, long after, boolean resumes) {
            this.node = node;
            this.after = after;
            this.resumes = resumes;
            watch(after);
        }

        private void watch(long position) {
            context.run(() ->
                    node.asyncStub()
                            .watch(
                                    WatchRequest.newBuilder()
                                            .setClusterId("cluster-1")
                                            .setAfter(position)
                                            .build(),
                                    this));
        }

        List<String> created() {
            return events.stream()
                    .flatMap(event -> event.getChanges().getChangesList().stream())
                    .filter(change ->
                            change.getKindCase() == MetadataChange.KindCase.DATABASE_CREATED)
                    .map(MetadataChange::getDatabaseCreated)
                    .toList();
        }

        @Override
        public void onNext(WatchEvent event) {
            events.add(event);
        }

        @Override
        public void onError(Throwable failure) {
            ended = failure;
            if (resumes && !context.isCancelled()) {
                CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS)
                        .execute(() ->
                                watch(events.isEmpty() ? after : events.getLast().getPosition()));
            }
        }

        @Override
        public void onCompleted() {}

        @Override
        public void close() {
            context.cancel(null);
        }
    }

    private static LynseError error(Throwable failure) {
        return GrpcErrors.fromGrpc(failure).orElseThrow(() -> new AssertionError(failure));
    }
}
