package io.lynse.shard.grpc.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.lynse.config.settings.ApiKeys;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.shard.grpc.RunningShard;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.transfer.CatchUp;
import io.lynse.shard.transfer.CatchUpSettings;
import io.lynse.shard.transfer.CheckpointFetch;
import io.lynse.shard.transfer.CheckpointLeases;
import io.lynse.shard.transfer.RemoteCheckpointSource;
import io.lynse.storage.resource.RateLimiter;
import io.lynse.storage.transfer.CheckpointContents;
import io.lynse.storage.transfer.IncomingFiles.MissingRange;
import io.lynse.tls.Tls;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CheckpointFilesGrpc;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.FetchRequest;
import io.lynse.wire.v1.WantedBytes;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Transfers a checkpoint between two nodes over a real channel. The source is the primary in epoch
 * 4 and has an API key.
 */
class CheckpointFilesServiceIT {

    private static final CollectionId COLLECTION = new CollectionId(7);
    private static final int DIMENSION = 512;
    private static final String KEY = "key of the cluster";

    @TempDir Path temporary;

    private RunningShard shard;
    private Engine receiver;
    private GrpcCheckpointSources sources;

    @BeforeEach
    void start() throws IOException {
        shard = RunningShard.open(temporary.resolve("source"), ApiKeys.of(KEY), KEY);
        shard.promote(4);
        shard.write(
                4,
                EntryType.CREATE_DATABASE,
                CreateDatabase.newBuilder().setDatabase("docs").build());
        shard.write(
                4,
                EntryType.CREATE_COLLECTION,
                CreateCollection.newBuilder()
                        .setCollectionId(COLLECTION.value())
                        .setDatabase("docs")
                        .setCollection("articles")
                        .setDimension(DIMENSION)
                        .build());
        for (int batch = 0; batch < 4; batch++) write(1 + batch * 400, 400);
        receiver = Engine.open(EngineSettings.of(temporary.resolve("receiver")));
        sources = new GrpcCheckpointSources(receiver.nodeId(), NodeChannels.factory(KEY, Tls.NONE));
    }

    @AfterEach
    void stop() {
        sources.close();
        receiver.close();
        shard.close();
    }

    private void write(int from, int count) {
        var vectors = new float[count][DIMENSION];
        for (int row = 0; row < count; row++) vectors[row][row % DIMENSION] = from;
        var batch =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(vectors),
                        Ids.range(from, count),
                        FieldBlock.NONE);
        shard.write(
                4,
                EntryType.WRITE_ROWS,
                Wire.writeRows(
                        COLLECTION, batch, from, ByteBuffer.allocate(16).putLong(0, from).array()));
    }

    private RemoteCheckpointSource source(long epoch) {
        return sources.of(
                "grpc://127.0.0.1:" + shard.server.port(),
                new Fence(new ShardGroupId(RunningShard.GROUP), new Epoch(epoch)));
    }

    private static Rows rows(Engine engine) {
        return engine.read(COLLECTION, new RowSelection.Head(10_000), true, false);
    }

    private static LynseError errorOf(Runnable call) {
        try {
            call.run();
        } catch (LynseException thrown) {
            return thrown.error();
        }
        throw new AssertionError("expected the call to fail");
    }

    @Test
    void interruptedFetchEndsTheCall() throws IOException {
        // At one byte per second, the fetch sleeps in the rate limiter until it is interrupted.
        var rate = new RateLimiter(1, System::nanoTime);
        Duration _ = rate.reserve(1000);
        var sender = new CompletableFuture<Thread>();
        try (var leases =
                new CheckpointLeases(
                        shard.engine.storage()::leaseCheckpoint,
                        CatchUpSettings.DEFAULT,
                        System::nanoTime)) {
            var service =
                    new CheckpointFilesService(
                            leases,
                            _ -> {},
                            rate,
                            task -> sender.complete(Thread.ofPlatform().daemon().start(task)));
            var request =
                    FetchRequest.newBuilder()
                            .setCheckpointId(leases.acquire(receiver.nodeId(), false).id())
                            .addWanted(WantedBytes.newBuilder().setFile(0).setBytes(1))
                            .build();
            Server server =
                    NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                            .addService(service)
                            .build()
                            .start();
            ManagedChannel channel =
                    NodeChannels.factory(KEY, Tls.NONE).apply("127.0.0.1:" + server.getPort());
            try {
                var pieces =
                        CheckpointFilesGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(20, TimeUnit.SECONDS)
                                .fetch(request);
                Thread.ofVirtual()
                        .start(() -> {
                            Thread thread = sender.join();
                            await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
                            thread.interrupt();
                        });
                assertThatThrownBy(pieces::hasNext)
                        .extracting(failure -> Status.fromThrowable(failure).getCode())
                        .isEqualTo(Status.Code.UNAVAILABLE);
            } finally {
                channel.shutdownNow();
                server.shutdownNow();
            }
        }
    }

    @Test
    void transfersCompleteCheckpoint() throws Exception {
        try (var catchUp = new CatchUp(receiver.storage(), CatchUpSettings.DEFAULT)) {
            var fetched = new CompletableFuture<CheckpointContents>();
            catchUp.fetch(source(4), 1, fetched::complete);
            CheckpointContents contents = fetched.get(60, TimeUnit.SECONDS);
            assertThat(catchUp.progress().bytesDone())
                    .isEqualTo(catchUp.progress().bytesTotal())
                    .isGreaterThan(1600 * DIMENSION * 4);
            catchUp.install(1);
            assertThat(contents.applied()).isEqualTo(shard.engine.appliedLsn());
        }
        assertThat(rows(receiver).ids().toList()).isEqualTo(rows(shard.engine).ids().toList());
        assertThat(rows(receiver).vectors().data()).isEqualTo(rows(shard.engine).vectors().data());
    }

    @Test
    void chunksAreBoundedAndCoverTheRequestedRange() {
        RemoteCheckpointSource.Lease lease = source(4).acquireLease(false);
        var files = lease.manifest().files();
        int largest = 0;
        for (int file = 0; file < files.size(); file++) {
            if (files.get(file).bytes() > files.get(largest).bytes()) largest = file;
        }
        assertThat(files.get(largest).bytes()).isGreaterThan(2 << 20);
        var next = new AtomicLong(100);
        source(4)
                .fetch(
                        lease.id(),
                        List.of(new MissingRange(largest, 100, 2 << 20)),
                        (_, offset, chunk) -> {
                            assertThat(offset).isEqualTo(next.get());
                            assertThat(chunk.remaining()).isBetween(1, 1 << 20);
                            next.addAndGet(chunk.remaining());
                        });
        assertThat(next.get()).isEqualTo(100 + (2 << 20));
    }

    @Test
    void rejectsInvalidFetchAndNamesTheField() {
        RemoteCheckpointSource.Lease lease = source(4).acquireLease(false);
        long catalog = lease.manifest().files().getFirst().bytes();
        RemoteCheckpointSource.ChunkConsumer none = (_, _, _) -> {};
        assertThat(
                        errorOf(() ->
                                source(4)
                                        .fetch(
                                                "another",
                                                List.of(new MissingRange(0, 0, 1)),
                                                none)))
                .isInstanceOf(LynseError.NotFound.class);
        assertThat(
                        errorOf(() ->
                                source(4)
                                        .fetch(
                                                lease.id(),
                                                List.of(new MissingRange(1_000_000, 0, 1)),
                                                none)))
                .isInstanceOfSatisfying(
                        LynseError.InvalidArgument.class,
                        error -> assertThat(error.field()).isEqualTo("file"));
        assertThat(
                        errorOf(() ->
                                source(4)
                                        .fetch(
                                                lease.id(),
                                                List.of(new MissingRange(0, catalog + 1, 1)),
                                                none)))
                .isInstanceOfSatisfying(
                        LynseError.InvalidArgument.class,
                        error -> assertThat(error.field()).isEqualTo("offset"));
        assertThat(
                        errorOf(() ->
                                source(4)
                                        .fetch(
                                                lease.id(),
                                                List.of(new MissingRange(0, 0, catalog + 1)),
                                                none)))
                .isInstanceOfSatisfying(
                        LynseError.InvalidArgument.class,
                        error -> assertThat(error.field()).isEqualTo("bytes"));
        assertThat(
                        errorOf(() ->
                                source(4)
                                        .fetch(
                                                lease.id(),
                                                List.of(
                                                        new MissingRange(
                                                                0,
                                                                0,
                                                                CheckpointFetch.BYTES_PER_CALL_MAX
                                                                        + 1)),
                                                none)))
                .isInstanceOfSatisfying(
                        LynseError.InvalidArgument.class,
                        error -> assertThat(error.field()).isEqualTo("wanted"));
    }

    @Test
    void rejectsOldEpoch() {
        assertThat(errorOf(() -> source(3).acquireLease(false)))
                .isInstanceOf(LynseError.StaleEpoch.class);
    }

    @Test
    void requiresApiKey() {
        try (var keyless =
                new GrpcCheckpointSources(
                        receiver.nodeId(), NodeChannels.factory(null, Tls.NONE))) {
            var fence = new Fence(new ShardGroupId(RunningShard.GROUP), new Epoch(4));
            assertThat(
                            errorOf(() ->
                                    keyless.of("grpc://127.0.0.1:" + shard.server.port(), fence)
                                            .acquireLease(false)))
                    .isInstanceOf(LynseError.Unauthorized.class);
        }
    }

    @Test
    void releasedLeaseIsNotFound() {
        RemoteCheckpointSource.Lease lease = source(4).acquireLease(false);
        source(4).renewLease(lease.id());
        assertThat(source(4).acquireLease(false).id()).isEqualTo(lease.id());
        source(4).releaseLease(lease.id());
        assertThat(errorOf(() -> source(4).renewLease(lease.id())))
                .isInstanceOf(LynseError.NotFound.class);
    }

    @Test
    void reportsUnreachableSource() {
        var fence = new Fence(new ShardGroupId(RunningShard.GROUP), new Epoch(4));
        assertThatThrownBy(() -> sources.of("grpc://127.0.0.1:1", fence).acquireLease(false))
                .isInstanceOf(LynseException.class)
                .hasMessageContaining("is not responding");
    }
}
