package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.apply.EntryDecoder;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.row.HybridClock;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.MemberLog;
import io.lynse.shard.transfer.CatchUp;
import io.lynse.shard.transfer.CatchUpSettings;
import io.lynse.storage.apply.CommitRule;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Tests a write that was admitted by one log, which a checkpoint transfer replaces before the write
 * is processed.
 */
class ReplacedLogTest {
    private static final ScheduledExecutorService TIMER =
            Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

    private static final Fence FENCE = new Fence(new ShardGroupId("sg0"), new Epoch(1));
    private static final String URI = "http://a:7638";

    @TempDir Path directory;

    private Engine engine;
    private Engine replaced;
    private ReplicaRebuild rebuild;
    private MemberLoop loop;
    private RunningMember member;

    @BeforeEach
    void setUp() throws IOException {
        engine =
                Engine.open(
                        EngineSettings.builder(directory.resolve("node")).warmUp(false).build());
        replaced =
                Engine.open(
                        EngineSettings.builder(directory.resolve("replaced"))
                                .warmUp(false)
                                .build());
        var membership = NodeMembership.open(engine.directory(), engine.nodeId(), false);
        rebuild =
                new ReplicaRebuild(
                        engine.storage(),
                        new CatchUp(engine.storage(), CatchUpSettings.DEFAULT),
                        (_, _) -> {
                            throw new AssertionError("Unexpected snapshot fetch");
                        },
                        new HybridClock(System::currentTimeMillis));
        engine.log().setCommitRule(new CommitRule.WhenReplicated());
        var core =
                new MemberCore(
                        MemberDriver.SETTINGS,
                        engine.nodeId(),
                        membership.state().persistent(),
                        MemberLog.Recovered.EMPTY,
                        System.nanoTime());
        loop = new MemberLoop(TIMER, System::nanoTime);
        member =
                new RunningMember(
                        core,
                        loop,
                        membership,
                        new LocalStorageState(engine.storage(), rebuild),
                        (_, _, _) -> {
                            throw new AssertionError("Unexpected connection attempt");
                        },
                        (_, _, _, _) -> new CompletableFuture<>(),
                        System::nanoTime);
        loop.start(member);
        var view =
                new GroupView(
                        "cluster",
                        FENCE.group(),
                        FENCE.epoch(),
                        1,
                        1,
                        new GroupView.Member(URI, engine.nodeId()),
                        List.of(),
                        "");
        assertThat(loop.submit(() -> member.onView(view, URI)).join()).isEmpty();
    }

    @AfterEach
    void tearDown() {
        loop.close();
        member.close();
        rebuild.close();
        engine.close();
        replaced.close();
    }

    private PendingWrite write(Engine admitting) {
        var payload =
                CreateDatabase.newBuilder()
                        .setDatabase("db")
                        .build()
                        .toByteString()
                        .asReadOnlyByteBuffer();
        var write =
                new PendingWrite(
                        admitting.log(),
                        EntryDecoder.parse(EntryType.CREATE_DATABASE.getNumber(), 1, payload),
                        RequestMemory.unbounded());
        loop.execute(() ->
                member.write(
                        FENCE,
                        write,
                        null,
                        1,
                        System.nanoTime() + Duration.ofMinutes(1).toNanos()));
        return write;
    }

    @Test
    void rejectsWriteAdmittedByReplacedLogAndAcceptsNextWrite() {
        PendingWrite late = write(replaced);
        assertThat(late.result())
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        LynseException.class,
                        refused ->
                                assertThat(refused.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
        assertThat(engine.lastLsn()).isEqualTo(Lsn.NONE);
        assertThat(write(engine).result()).succeedsWithin(Duration.ofMinutes(1));
        assertThat(engine.lastLsn()).isEqualTo(new Lsn(1));
    }
}
