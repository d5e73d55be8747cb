package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.log.LogSettings;
import io.lynse.testkit.disk.Change;
import io.lynse.testkit.disk.InterceptingFileSystem;
import io.lynse.testkit.disk.PowerFailureDisk;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Simulates repeated power failures at arbitrary disk operations. The log, the catalog, the Lucene
 * files and the directories lose everything that was not fsynced (see {@link PowerFailureDisk}).
 * Recovery must restore every acknowledged write and must not invent any data.
 *
 * <p>A second test disables one kind of fsync at a time and expects data loss. This shows that each
 * fsync is necessary and that the first test would detect its removal. {@code -Dlynse.test.seeds=N}
 * (default 4) sets the number of scenarios.
 */
class PowerCutIT {

    private static final int POWER_FAILURES = 4;
    private static final int OPERATIONS_MAX = 400;

    @TempDir Path temporary;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("lynse.test.seeds", 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void acknowledgedWritesSurvivePowerFailures(long seed) throws IOException {
        runScenario(seed, _ -> true);
    }

    /**
     * @param skipped selects the fsync calls that are skipped
     */
    record SkippedSync(String description, Predicate<Change> skipped) {
        @Override
        public String toString() {
            return description;
        }
    }

    static final List<SkippedSync> SKIPPED_SYNCS =
            List.of(
                    new SkippedSync(
                            "log files",
                            change -> change instanceof Change.Sync && isUnder(change, "log")),
                    new SkippedSync(
                            "Lucene files",
                            change ->
                                    change instanceof Change.Sync
                                            && isUnder(change, "collections")),
                    new SkippedSync(
                            "the catalog file",
                            change ->
                                    change instanceof Change.Sync
                                            && change.path()
                                                    .getFileName()
                                                    .toString()
                                                    .startsWith("catalog")),
                    new SkippedSync(
                            "the log directory",
                            change ->
                                    change instanceof Change.SyncDirectory
                                            && isUnder(change, "log")),
                    new SkippedSync(
                            "collection directories",
                            change ->
                                    change instanceof Change.SyncDirectory
                                            && isUnder(change, "collections")),
                    new SkippedSync(
                            "the data directory",
                            change ->
                                    change instanceof Change.SyncDirectory
                                            && change.path().endsWith("node")));

    @ParameterizedTest(name = "{0}")
    @FieldSource("SKIPPED_SYNCS")
    @Tag("long")
    @Tag("repetitions")
    void skippingAnyFsyncLosesData(SkippedSync skippedSync) throws IOException {
        int scenarios = 0;
        for (long seed = 1; seed <= 40; seed++) {
            scenarios++;
            try {
                runScenario(seed, change -> !skippedSync.skipped.test(change));
            } catch (AssertionError | StorageOpenException | LynseException loss) {
                System.out.printf(
                        "without fsync of %s: scenario %d loses data (%s)%n",
                        skippedSync,
                        scenarios,
                        String.valueOf(loss.getMessage()).lines().findFirst().orElse(""));
                return;
            }
        }
        throw new AssertionError(
                "no data was lost in " + scenarios + " scenarios without fsync of " + skippedSync);
    }

    /**
     * An idle collection has an old commit that still covers the trimmed log entries. The catalog
     * records this, and must keep that record after the collection's next write.
     */
    @Test
    void idleCollectionRecoversAfterLogWasTrimmedPastIt() throws IOException {
        var disk =
                new PowerFailureDisk(Files.createDirectory(temporary.resolve("limbo")), _ -> true);
        EngineSettings settings =
                CrashChild.settings(InterceptingFileSystem.path(temporary.resolve("node"), disk));
        var log = new LogSettings(64 << 10, 16 << 10, 64 << 10, Duration.ofMillis(20));
        CollectionId idle;
        try (var engine = new TestEngine(settings, log, FlushObserver.NONE)) {
            idle = engine.create("idle");
            CollectionId busy = engine.create("busy");
            engine.bulkAdd(idle, new float[] {1});
            Lsn checkpointLsn = engine.engine().checkpoint();
            for (int i = 0; i < 300; i++) engine.bulkAdd(busy, new float[256]);
            engine.engine().checkpoint();
            assertThat(engine.engine().log().firstLsn())
                    .as("the log was trimmed past the idle collection's last write")
                    .isGreaterThan(checkpointLsn.next());
            engine.bulkAdd(idle, new float[] {2});
            // After the catalog write, before the collection's commit.
            disk.cutPowerAt(
                    change -> change instanceof Change.Rename && isUnder(change, "collections"), 1);
            assertThat(catchThrowable(engine.engine()::checkpoint)).isNotNull();
        }
        disk.restorePower(new Random(1));
        try (var engine = new TestEngine(settings, log, FlushObserver.NONE)) {
            assertThat(engine.engine().stats(idle, false).rows()).isEqualTo(2);
        }
    }

    private static boolean isUnder(Change change, String directoryName) {
        for (Path part : change.path()) {
            if (part.toString().equals(directoryName)) return true;
        }
        return false;
    }

    private void runScenario(long seed, Predicate<Change> synced) throws IOException {
        var random = new Random(seed);
        Path home = Files.createTempDirectory(temporary, "life");
        var disk = new PowerFailureDisk(Files.createDirectory(home.resolve("limbo")), synced);
        Path directory = InterceptingFileSystem.path(home.resolve("node"), disk);
        var workload = new Workload(seed);
        var ledger = new OperationLedger();
        for (int incarnation = 1; incarnation <= POWER_FAILURES; incarnation++) {
            switch (random.nextInt(8)) {
                case 0 -> disk.cutPowerAfter(random.nextInt(60));
                case 1, 2, 3 -> disk.cutPowerAfter(random.nextInt(1_500));
                default ->
                        disk.cutPowerAt(
                                CHECKPOINT_BOUNDARIES.get(
                                        random.nextInt(CHECKPOINT_BOUNDARIES.size())),
                                1 + random.nextInt(12));
            }
            runScenario(directory, disk, workload, incarnation, ledger);
            disk.restorePower(random);
        }
        try (Engine engine = TestEngine.open(CrashChild.settings(directory), CrashChild.log())) {
            ledger.opened(engine.lastLsn().value(), POWER_FAILURES + 1);
            RecoveredStateCheck.assertMatches(engine, ledger.history().model(workload));
        }
        assertThat(ledger.last())
                .as("surviving operations: the workload must make progress between power failures")
                .isGreaterThan(10);
    }

    /**
     * The boundaries between the steps of a checkpoint. Random selection rarely hits them, but they
     * matter most.
     */
    private static final List<Predicate<Change>> CHECKPOINT_BOUNDARIES =
            List.of(
                    change ->
                            change instanceof Change.Create
                                    && change.path().endsWith("catalog.tmp"),
                    change ->
                            change instanceof Change.Rename
                                    && change.path().endsWith("catalog.tmp"),
                    change -> change instanceof Change.Rename && isUnder(change, "collections"),
                    change ->
                            change instanceof Change.SyncDirectory
                                    && isUnder(change, "collections"),
                    change ->
                            change instanceof Change.Delete && isUnder(change, "log")
                                    || change instanceof Change.Rename(Path _, Path to)
                                            && to.endsWith("spare"));

    /** Runs the workload until the power fails. */
    private static void runScenario(
            Path directory,
            PowerFailureDisk disk,
            Workload workload,
            int incarnation,
            OperationLedger ledger) {
        Engine engine;
        try {
            engine = TestEngine.open(CrashChild.settings(directory), CrashChild.log());
        } catch (StorageOpenException powerFailure) {
            if (!disk.isPoweredOff()) throw powerFailure;
            return;
        }
        try (engine) {
            ledger.opened(engine.lastLsn().value(), incarnation);
            NaiveEngine model = ledger.history().model(workload);
            compareUnlessOff(engine, disk, model);
            new WorkloadDriver(
                            engine,
                            workload,
                            incarnation,
                            model,
                            new WorkloadDriver.Listener() {
                                @Override
                                public void begun(long lsn, Op op) {
                                    ledger.begun(lsn);
                                }

                                @Override
                                public void acknowledged(long lsn, Op op) {
                                    ledger.acknowledged(lsn);
                                }
                            })
                    .run(OPERATIONS_MAX);
        }
    }

    /**
     * Compares the engine with the model, unless the power failed during replay or during a flush
     * that the comparison triggered.
     */
    private static void compareUnlessOff(Engine engine, PowerFailureDisk disk, NaiveEngine model) {
        try {
            RecoveredStateCheck.assertMatches(engine, model);
        } catch (LynseException | AssertionError failed) {
            if (!disk.isPoweredOff()) throw failed;
        }
    }
}
