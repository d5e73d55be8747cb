package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.CollectionId;
import io.lynse.model.CopyState;
import io.lynse.model.Epoch;
import io.lynse.model.HybridClock;
import io.lynse.model.Ids;
import io.lynse.model.Lsn;
import io.lynse.model.NodeId;
import io.lynse.model.RowBatch;
import io.lynse.model.ShardGroupId;
import io.lynse.model.Vectors;
import io.lynse.model.WriteKind;
import io.lynse.model.field.FieldBlock;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.Standing;
import io.lynse.shard.replication.EpochHistory;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.MemberLog;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.Report;
import io.lynse.shard.snapshot.CatchUp;
import io.lynse.shard.snapshot.CatchUpSettings;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.directory.GivenUp;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.MemberMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member that finds a corrupt collection, as the primary, as a restarted primary, and as a replica. */
class LackingCollectionTest {

    private static final ShardGroupId GROUP = new ShardGroupId("sg0");
    private static final Epoch E1 = new Epoch(1);
    private static final String URI = "http://a:7638";
    private static final MemberImage OTHER = new MemberImage("http://b:7638", new NodeId("b"));
    private static final int TICKS_PER_LOOK = 20;

    @TempDir
    Path folder;

    private final AtomicLong nanos = new AtomicLong();
    private final MemberLoop loop = new MemberLoop(nanos::get); // not started; the test thread acts as the loop thread
    private Engine engine;
    private Refill refill;
    @SuppressWarnings("NullAway.Init") // every test calls start first
    private RunningMember member;

    @BeforeEach
    void damage() throws IOException {
        EngineSettings settings = EngineSettings.of(folder).withWarmUp(false);
        try (Engine whole = Engine.open(settings)) {
            submit(whole, EntryType.CREATE_DATABASE, CreateDatabase.newBuilder().setDatabase("db").build());
            submit(whole, EntryType.CREATE_COLLECTION, CreateCollection.newBuilder().setCollectionId(1).setDatabase("db").setCollection("c").build());
            var rows = new RowBatch(WriteKind.ADD, Vectors.of(new float[] {1, 0}, new float[] {0, 2}), Ids.of(1, 2), FieldBlock.NONE);
            submit(whole, EntryType.WRITE_ROWS, Wire.writeRows(new CollectionId(1), rows, 1, new byte[16]));
        }
        alterCommit(folder.resolve("collections").resolve("1"));
        engine = Engine.open(settings);
        assertThat(engine.health().damagedCollections()).hasSize(1);
        engine.log().commitBy(new CommitRule.WhenTold());
        refill = new Refill(engine.storage(), new CatchUp(engine.storage(), CatchUpSettings.DEFAULT), (_, _) -> {
            throw new AssertionError("Unexpected snapshot fetch");
        }, new HybridClock(System::currentTimeMillis));
    }

    @AfterEach
    void end() {
        loop.close();
        member.close();
        refill.close();
        engine.close();
    }

    @Test
    void aPrimarySaysSoAndKeepsWhatItHasThoughAReplicaIsHeard() throws IOException {
        start(view(1, self(), OTHER), E1);
        promote();
        var fence = new Fence(GROUP, new Epoch(2));
        Lsn last = engine.lastLsn();
        member.received(OTHER, new Report(fence, 1, new EpochHistory(engine.log().epochs()), last));
        member.received(OTHER, new Ack(fence, 1, last, last.next(), 0));
        look();
        assertThat(member.report().leads()).isTrue();
        assertSaysSoAndKeepsIt();
    }

    /** A replica that the view lists as active may be permanently lost. */
    @Test
    void aRestartedPrimaryDoesTooAndLeadsOnWhenItIsPromoted() throws IOException {
        start(view(1, self(), OTHER), E1);
        look();
        assertThat(member.report().leads()).isFalse();
        assertSaysSoAndKeepsIt();
        promote();
        look();
        assertThat(member.report().leads()).isTrue();
        assertSaysSoAndKeepsIt();
    }

    @Test
    void aReplicaGivesItsCopyUpOnlyWhenItHearsItsPrimary() throws IOException {
        start(view(1, OTHER, self()), Epoch.NONE);
        look();
        assertThat(engine.storage().abandonment()).as("no contact with the primary yet").isNull();
        nanos.addAndGet(Duration.ofSeconds(6).toNanos());
        look();
        assertThat(engine.storage().abandonment()).as("the replica may have to take over").isNull();
        assertThat(member.report().copy()).isEqualTo(CopyState.WHOLE);
        assertThat(member.report().trouble()).contains("db/c");
        member.received(OTHER, new Hello(new Fence(GROUP, E1), 1, self()));
        look();
        assertThat(engine.storage().abandonment()).extracting(GivenUp::state).isEqualTo(CopyState.DAMAGED);
    }

    /** The new primary may fail before it ever contacts this node. */
    @Test
    void whoLedGivesItsCopyUpOnlyWhenItHearsItsSuccessor() throws IOException {
        start(view(1, self(), OTHER), E1);
        nanos.addAndGet(Duration.ofSeconds(6).toNanos());
        assertThat(member.see(view(2, OTHER, self()), URI)).isEmpty();
        look();
        assertThat(engine.storage().abandonment()).isNull();
        member.received(OTHER, new Hello(new Fence(GROUP, new Epoch(2)), 1, self()));
        look();
        assertThat(engine.storage().abandonment()).extracting(GivenUp::state).isEqualTo(CopyState.DAMAGED);
    }

    /** A coordinator probes a restarted member with the current view before it promotes the member. */
    private void promote() {
        assertThat(member.see(view(1, self(), OTHER), URI)).isEmpty();
        assertThat(member.see(view(2, self(), OTHER), URI)).isEmpty();
    }

    private void assertSaysSoAndKeepsIt() {
        assertThat(member.report().copy()).isEqualTo(CopyState.DAMAGED);
        assertThat(member.report().trouble()).contains("db/c");
        assertThat(engine.storage().abandonment()).isNull();
    }

    /**
     * Starts the member.
     *
     * @param led the highest epoch in which this node was the primary before its restart
     */
    private void start(GroupView known, Epoch led) throws IOException {
        ReplicatedLog log = engine.log();
        var found = new MemberLog.Found(log.firstLsn(), new EpochHistory(log.epochs()), log.appliedLsn(), Map.of(), Map.of());
        var standing = new Standing(new Standing.Place(known, URI), known.primaryEpoch(), led);
        var core = new MemberCore(MemberDriver.SETTINGS, engine.nodeId(), standing, found, nanos.get());
        var membership = NodeMembership.open(engine.directory(), engine.nodeId(), false);
        member = new RunningMember(core, loop, membership, new OwnState(engine.storage(), refill), (_, _, _) -> new BusyLine(), (_, _, _) -> new CompletableFuture<>(), nanos::get);
    }

    private void look() {
        for (int tick = 0; tick < TICKS_PER_LOOK; tick++) member.on(new Event.Tick());
    }

    private MemberImage self() {
        return new MemberImage(URI, engine.nodeId());
    }

    private static GroupView view(long epoch, MemberImage primary, MemberImage active) {
        var replica = new GroupView.Replica(new GroupView.Member(active.uri(), active.nodeId()), ReplicaState.ACTIVE);
        return new GroupView("cluster", GROUP, new Epoch(epoch), epoch, 1, new GroupView.Member(primary.uri(), primary.nodeId()), List.of(replica), "");
    }

    private static void submit(Engine engine, EntryType type, MessageLite message) {
        engine.submit(E1, type.getNumber(), 1, message.toByteString().asReadOnlyByteBuffer()).join();
    }

    private static void alterCommit(Path collection) throws IOException {
        Path commit;
        try (Stream<Path> files = Files.list(collection)) {
            commit = files.filter(file -> file.getFileName().toString().startsWith("segments_")).findFirst().orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(commit);
        bytes[bytes.length / 2] ^= 0x10;
        Files.write(commit, bytes);
    }

    /** A connection that is never ready to send. */
    private static final class BusyLine implements Peers.Line {
        @Override
        public boolean isReady() {
            return false;
        }

        @Override
        public void tell(MemberMessage message) {
            throw new AssertionError("The connection is not ready");
        }

        @Override
        public void close() {}
    }
}
