package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.flush.FoldObserver;
import io.lynse.error.LynseException;
import io.lynse.model.CollectionId;
import io.lynse.model.Lsn;
import io.lynse.storage.directory.EngineOpenException;
import io.lynse.storage.log.LogSettings;
import io.lynse.testkit.disk.Change;
import io.lynse.testkit.disk.UnforcedDisk;
import io.lynse.testkit.disk.WatchedFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates repeated power failures at arbitrary disk operations. The log, the catalog, the Lucene files and the directories lose everything that was not fsynced (see {@link UnforcedDisk}). Recovery must restore every acknowledged write and must not invent any data.
 *
 * <p>A second test disables one kind of fsync at a time and expects data loss. This shows that each fsync is necessary and that the first test would detect its removal. {@code -Dlynse.test.seeds=N} (default 12) sets the number of scenarios.
 */
class PowerCutIT {

    private static final int CUTS = 4;
    private static final int OPERATIONS_MAX = 400;

    @TempDir
    Path temporary;

    static LongStream seeds() {
        Long given = Long.getLong("lynse.seed");
        return given != null ? LongStream.of(given) : LongStream.rangeClosed(1, Integer.getInteger("lynse.test.seeds", 12));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void whatWasAcknowledgedSurvives(long seed) throws IOException {
        live(seed, _ -> true);
    }

    /** @param leftOut selects the fsync calls that are skipped */
    record Forgetful(String what, Predicate<Change> leftOut) {
        @Override
        public String toString() {
            return what;
        }
    }

    static final List<Forgetful> FORGETFUL = List.of(
            new Forgetful("log files", change -> change instanceof Change.Force && in(change, "log")),
            new Forgetful("Lucene files", change -> change instanceof Change.Force && in(change, "collections")),
            new Forgetful("the catalog file", change -> change instanceof Change.Force && change.path().getFileName().toString().startsWith("catalog")),
            new Forgetful("the log directory", change -> change instanceof Change.ForceDirectory && in(change, "log")),
            new Forgetful("collection directories", change -> change instanceof Change.ForceDirectory && in(change, "collections")),
            new Forgetful("the data directory", change -> change instanceof Change.ForceDirectory && change.path().endsWith("node")));

    @ParameterizedTest(name = "{0}")
    @FieldSource("SKIPPED_SYNCS")
    void everyForceIsNeeded(Forgetful forgetful) throws IOException {
        int lives = 0;
        for (long seed = 1; seed <= 40; seed++) {
            lives++;
            try {
                live(seed, change -> !forgetful.leftOut.test(change));
            } catch (AssertionError | EngineOpenException | LynseException loss) {
                System.out.printf("without fsync of %s: scenario %d loses data (%s)%n", forgetful, lives, String.valueOf(loss.getMessage()).lines().findFirst().orElse(""));
                return;
            }
        }
        throw new AssertionError("no data was lost in " + lives + " scenarios without fsync of " + forgetful);
    }

    /** An idle collection has an old commit that still covers the trimmed log entries. The catalog records this, and must keep that record after the collection's next write. */
    @Test
    void aCollectionThatWasIdleWhileTheLogWentOnIsThereAfterItsNextWrite() throws IOException {
        var disk = new UnforcedDisk(Files.createDirectory(temporary.resolve("limbo")), _ -> true);
        EngineSettings settings = DoomedEngine.settings(WatchedFiles.path(temporary.resolve("node"), disk));
        var log = new LogSettings(64 << 10, 16 << 10, 64 << 10, Duration.ofMillis(20));
        CollectionId idle;
        try (var engine = new TestEngine(settings, log, FoldObserver.NONE)) {
            idle = engine.create("idle");
            CollectionId busy = engine.create("busy");
            engine.bulkAdd(idle, new float[] {1});
            Lsn held = engine.engine().checkpoint();
            for (int i = 0; i < 300; i++) engine.bulkAdd(busy, new float[256]);
            engine.engine().checkpoint();
            assertThat(engine.engine().log().firstLsn()).as("the log was trimmed past the idle collection's last write").isGreaterThan(held.next());
            engine.bulkAdd(idle, new float[] {2});
            disk.cutPowerAt(change -> change instanceof Change.Rename && in(change, "collections"), 1); // After the catalog write, before the collection's commit.
            assertThat(catchThrowable(engine.engine()::checkpoint)).isNotNull();
        }
        disk.powerIsBack(new Random(1));
        try (var engine = new TestEngine(settings, log, FoldObserver.NONE)) {
            assertThat(engine.engine().stats(idle, false).rows()).isEqualTo(2);
        }
    }

    private static boolean in(Change change, String folder) {
        for (Path part : change.path()) {
            if (part.toString().equals(folder)) return true;
        }
        return false;
    }

    private void live(long seed, Predicate<Change> forced) throws IOException {
        var random = new Random(seed);
        Path home = Files.createTempDirectory(temporary, "life");
        var disk = new UnforcedDisk(Files.createDirectory(home.resolve("limbo")), forced);
        Path directory = WatchedFiles.path(home.resolve("node"), disk);
        var load = new Load(seed);
        var ledger = new OperationLedger();
        for (int incarnation = 1; incarnation <= CUTS; incarnation++) {
            switch (random.nextInt(8)) {
                case 0 -> disk.cutPowerAfter(random.nextInt(60));
                case 1, 2, 3 -> disk.cutPowerAfter(random.nextInt(1_500));
                default -> disk.cutPowerAt(BORDERS.get(random.nextInt(BORDERS.size())), 1 + random.nextInt(12));
            }
            live(directory, disk, load, incarnation, ledger);
            disk.powerIsBack(random);
        }
        try (Engine engine = TestEngine.open(DoomedEngine.settings(directory), DoomedEngine.log())) {
            ledger.opened(engine.lastLsn().value(), CUTS + 1);
            RecoveredStateCheck.same(engine, ledger.history().model(load));
        }
        assertThat(ledger.last()).as("surviving operations: the workload must make progress between power failures").isGreaterThan(10);
    }

    /** The boundaries between the steps of a checkpoint. Random selection rarely hits them, but they matter most. */
    private static final List<Predicate<Change>> BORDERS = List.of(
            change -> change instanceof Change.Create && change.path().endsWith("catalog.tmp"),
            change -> change instanceof Change.Rename && change.path().endsWith("catalog.tmp"),
            change -> change instanceof Change.Rename && in(change, "collections"),
            change -> change instanceof Change.ForceDirectory && in(change, "collections"),
            change -> change instanceof Change.Delete && in(change, "log") || change instanceof Change.Rename(Path _, Path to) && to.endsWith("spare"));

    /** Runs the workload until the power fails. */
    private static void live(Path directory, UnforcedDisk disk, Load load, int incarnation, OperationLedger ledger) {
        Engine engine;
        try {
            engine = TestEngine.open(DoomedEngine.settings(directory), DoomedEngine.log());
        } catch (EngineOpenException off) {
            if (!disk.isPoweredOff()) throw off;
            return;
        }
        try (engine) {
            ledger.opened(engine.lastLsn().value(), incarnation);
            NaiveEngine model = ledger.history().model(load);
            compareUnlessOff(engine, disk, model);
            new Driver(engine, load, incarnation, model, new Driver.Listener() {
                @Override
                public void begun(long lsn, Op op) {
                    ledger.begun(lsn);
                }

                @Override
                public void acknowledged(long lsn, Op op) {
                    ledger.acknowledged(lsn);
                }
            }).run(OPERATIONS_MAX);
        }
    }

    /** Compares the engine with the model, unless the power failed during replay or during a flush that the comparison triggered. */
    private static void compareUnlessOff(Engine engine, UnforcedDisk disk, NaiveEngine model) {
        try {
            RecoveredStateCheck.same(engine, model);
        } catch (LynseException | AssertionError failed) {
            if (!disk.isPoweredOff()) throw failed;
        }
    }
}
