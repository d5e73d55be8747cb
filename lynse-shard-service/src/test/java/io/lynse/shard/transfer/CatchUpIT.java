package io.lynse.shard.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.row.Rows;
import io.lynse.storage.transfer.CheckpointContents;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.storage.transfer.CheckpointManifest;
import io.lynse.storage.transfer.IncomingFiles.MissingRange;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Rebuilds a member from a checkpoint source that injects every kind of failure. */
class CatchUpIT {

    private static final int CHUNK_BYTES = 5_000;

    @TempDir Path temporary;

    private FilledEngine source;
    private Engine receiver;
    private CheckpointLeases leases;
    private CatchUp catchUp;
    private final AtomicInteger chunks = new AtomicInteger();

    @BeforeEach
    void open() {
        source = new FilledEngine(temporary.resolve("source"));
        receiver = Engine.open(EngineSettings.of(temporary.resolve("receiver")));
        leases =
                new CheckpointLeases(
                        source.engine.storage()::leaseCheckpoint,
                        CatchUpSettings.DEFAULT,
                        System::nanoTime);
        catchUp = new CatchUp(receiver.storage(), CatchUpSettings.DEFAULT);
    }

    @AfterEach
    void close() {
        catchUp.close();
        leases.close();
        receiver.close();
        source.close();
    }

    /** A fault that is injected before a chunk is delivered. */
    private interface Fault {
        /**
         * Runs before each chunk.
         *
         * @param number the sequence number of the chunk across all calls
         */
        void before(int number, String checkpoint, ByteBuffer chunk);
    }

    private class FaultySource implements RemoteCheckpointSource {

        private final Fault fault;
        final AtomicInteger acquisitions = new AtomicInteger();
        final AtomicInteger renewals = new AtomicInteger();

        FaultySource(Fault fault) {
            this.fault = fault;
        }

        @Override
        public Lease acquireLease(boolean forceNew) {
            acquisitions.incrementAndGet();
            CheckpointLeases.Lease lease = leases.acquire(receiver.nodeId(), forceNew);
            return new Lease(lease.id(), lease.checkpoint().manifest());
        }

        @Override
        public void fetch(String id, List<MissingRange> ranges, ChunkConsumer consumer) {
            for (MissingRange each : ranges) {
                ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
                for (long at = each.from(), end = at + each.bytes();
                        at < end;
                        at += chunk.limit()) {
                    CheckpointLease checkpoint = leases.renew(id).checkpoint();
                    checkpoint.read(
                            each.file(),
                            at,
                            chunk.clear().limit((int) Math.min(CHUNK_BYTES, end - at)));
                    chunk.flip();
                    fault.before(chunks.incrementAndGet(), id, chunk);
                    consumer.accept(each.file(), at, chunk.duplicate());
                }
            }
        }

        @Override
        public void renewLease(String id) {
            leases.renew(id);
            renewals.incrementAndGet();
        }

        @Override
        public void releaseLease(String id) {
            leases.release(id);
        }
    }

    private CheckpointContents fetchCheckpoint(RemoteCheckpointSource checkpointSource)
            throws Exception {
        var done = new CompletableFuture<CheckpointContents>();
        catchUp.fetch(checkpointSource, 3, done::complete);
        return done.get(60, TimeUnit.SECONDS);
    }

    private void installAndVerify(CheckpointContents contents) {
        catchUp.install(3);
        assertThat(receiver.appliedLsn()).isEqualTo(contents.applied());
        FilledEngine.assertSameRows(FilledEngine.rows(receiver), FilledEngine.rows(source.engine));
        assertThat(catchUp.progress()).isEqualTo(CatchUpProgress.NONE);
    }

    @Test
    void corruptChunkIsFetchedAgain() throws Exception {
        var checkpointSource =
                new FaultySource((number, _, chunk) -> {
                    if (number % 10 == 3 && number < 50) chunk.put(0, (byte) ~chunk.get(0));
                });
        installAndVerify(fetchCheckpoint(checkpointSource));
        assertThat(checkpointSource.acquisitions.get()).isGreaterThan(1);
    }

    @Test
    void resumesAfterConnectionFailure() throws Exception {
        long totalChunks;
        try (CheckpointLease checkpoint =
                source.engine.storage().leaseCheckpoint(receiver.nodeId())) {
            totalChunks =
                    checkpoint.manifest().files().stream()
                            .mapToLong(file -> (file.bytes() + CHUNK_BYTES - 1) / CHUNK_BYTES)
                            .sum();
        }
        installAndVerify(
                fetchCheckpoint(
                        new FaultySource((number, _, _) -> {
                            if (number == 4 || number == 9) {
                                throw new LynseException(
                                        new LynseError.Unavailable(
                                                "the connection broke", Duration.ZERO));
                            }
                        })));
        assertThat(chunks.get()).as("chunks sent").isEqualTo((int) totalChunks + 2);
    }

    @Test
    void aNewCheckpointIsKeptIfTheRequestForItTimesOut() throws Exception {
        var forced = new AtomicInteger();
        var checkpointSource =
                new FaultySource((_, _, _) -> {}) {
                    @Override
                    public Lease acquireLease(boolean forceNew) {
                        Lease lease = super.acquireLease(forceNew);
                        if (forceNew) {
                            forced.incrementAndGet();
                            throw new LynseException(
                                    new LynseError.Unavailable("timed out", Duration.ZERO));
                        }
                        if (forced.get() > 0) return lease;
                        // The verification rejects a catalog that has another LSN.
                        CheckpointManifest manifest = lease.manifest();
                        return new Lease(
                                lease.id(),
                                new CheckpointManifest(manifest.lsn().next(), manifest.files()));
                    }
                };

        installAndVerify(fetchCheckpoint(checkpointSource));
        assertThat(forced).hasValue(1);
    }

    /** This happens, for example, when the source runs low on disk space. */
    @Test
    void revokedLeaseIsReplacedByNewerCheckpoint() throws Exception {
        CheckpointContents contents =
                fetchCheckpoint(
                        new FaultySource((number, id, _) -> {
                            if (number != 6) return;
                            source.write(2000, 10);
                            leases.release(id);
                        }));
        assertThat(contents.applied()).isEqualTo(source.engine.appliedLsn());
        installAndVerify(contents);
    }

    @Test
    void writesOnSourceDoNotAffectCheckpoint() throws Exception {
        Rows before = FilledEngine.rows(source.engine);
        CheckpointContents contents =
                fetchCheckpoint(new FaultySource((number, _, _) -> source.write(number % 100, 3)));
        catchUp.install(3);
        FilledEngine.assertSameRows(FilledEngine.rows(receiver), before);
        assertThat(contents.applied()).isLessThan(source.engine.appliedLsn());
        assertThat(source.engine.log().firstLsn()).isLessThanOrEqualTo(contents.applied().next());
    }

    @Test
    void newStreamCancelsFetchAndReusesStagedData() throws Exception {
        var reached = new CountDownLatch(1);
        var callbacks = new AtomicInteger();
        catchUp.fetch(
                new FaultySource((number, _, _) -> {
                    if (number < 8) return;
                    reached.countDown();
                    try {
                        Thread.sleep(Duration.ofMinutes(1)); // an unresponsive source
                    } catch (InterruptedException cancelled) {
                        throw new LynseException(
                                new LynseError.Unavailable("cancelled", Duration.ZERO));
                    }
                }),
                2,
                _ -> callbacks.incrementAndGet());
        assertThat(reached.await(60, TimeUnit.SECONDS)).isTrue();
        assertThat(catchUp.progress().phase()).isEqualTo(CatchUpProgress.Phase.FETCHING);
        long stagedBytes = catchUp.progress().bytesDone();
        assertThat(stagedBytes).isPositive();
        CheckpointContents contents = fetchCheckpoint(new FaultySource((_, _, _) -> {}));
        assertThatThrownBy(() -> catchUp.install(2)).isInstanceOf(IllegalStateException.class);
        assertThat(catchUp.progress().phase()).isEqualTo(CatchUpProgress.Phase.FETCHED);
        installAndVerify(contents);
        assertThat(callbacks.get()).isZero();
    }

    /** Two fetches must never write to the same directory. */
    @Test
    void nextFetchWaitsForUninterruptiblePreviousFetch() throws Exception {
        var reached = new CountDownLatch(1);
        var resume = new Semaphore(0);
        var callbacks = new AtomicInteger();
        catchUp.fetch(
                new FaultySource((number, _, _) -> {
                    if (number != 8) return;
                    reached.countDown();
                    resume.acquireUninterruptibly(); // this chunk is still delivered
                    // afterwards
                }),
                2,
                _ -> callbacks.incrementAndGet());
        assertThat(reached.await(60, TimeUnit.SECONDS)).isTrue();
        assertThatThrownBy(receiver.storage()::checkpointReceiver)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        rejected ->
                                assertThat(rejected.error())
                                        .isInstanceOf(LynseError.Conflict.class));

        var next = new FaultySource((_, _, _) -> {});
        var done = new CompletableFuture<CheckpointContents>();
        Thread starter = Thread.ofPlatform().start(() -> catchUp.fetch(next, 3, done::complete));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> starter.getState() == Thread.State.WAITING);
        assertThat(next.acquisitions.get()).isZero();
        resume.release();
        installAndVerify(done.get(60, TimeUnit.SECONDS));
        assertThat(callbacks.get()).isZero();
    }

    /** The lease retains the log after the checkpoint, which this member still has to replicate. */
    @Test
    void leaseIsRenewedAfterInstallUntilDiscarded() throws Exception {
        var shortLease =
                new CatchUpSettings(
                        CatchUpSettings.DEFAULT.bytesPerSecond(), Duration.ofSeconds(5), 1);
        var now = new AtomicLong();
        leases.close();
        leases =
                new CheckpointLeases(
                        source.engine.storage()::leaseCheckpoint, shortLease, now::get);
        catchUp = new CatchUp(receiver.storage(), shortLease);
        var checkpointSource = new FaultySource((_, _, _) -> {});
        installAndVerify(fetchCheckpoint(checkpointSource));
        for (int time = 0; time < 3; time++) {
            int before = checkpointSource.renewals.get();
            // The second renewal started after the last clock step.
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> checkpointSource.renewals.get() >= before + 2);
            now.addAndGet(shortLease.leaseTimeout().toNanos());
            leases.expireLeases();
            assertThat(leases.count()).isEqualTo(1);
        }
        catchUp.discard();
        assertThat(leases.count()).isZero();
    }

    @Test
    void discardDeletesStagedData() throws Exception {
        fetchCheckpoint(new FaultySource((_, _, _) -> {}));
        catchUp.discard();
        assertThat(temporary.resolve("receiver/incoming")).doesNotExist();
        assertThatThrownBy(() -> catchUp.install(3)).isInstanceOf(IllegalStateException.class);
    }
}
