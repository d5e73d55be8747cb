package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.catalog.BlobCompanion;
import io.lynse.engine.changes.LiveCopy;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.log.LogSettings;

import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The child process of {@link CorruptionIT}. Creates a data directory with every kind of file, then
 * opens corrupted copies of it one at a time in a small heap. Prints one line per kind of file, or
 * exits with the stack trace of the first failure.
 */
final class CorruptionChild {

    private static final long SEED = 7;
    // The limit for one copy or one setup step. Each normally takes seconds.
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(1);
    private static final LogSettings LOG =
            new LogSettings(256 << 10, 64 << 10, 1 << 20, Duration.ofMillis(20));
    private static final int GRAPH_ROWS = 2_500; // Smaller segments get no graph.

    private enum Outcome {
        INTACT,
        COLLECTION_UNAVAILABLE,
        QUARANTINED,
        OPEN_FAILED
    }

    private final Path root;
    private final NaiveEngine model = new NaiveEngine();
    private final Map<String, Map<Outcome, Integer>> outcomes = new TreeMap<>();
    private final AtomicReference<String> current =
            new AtomicReference<>("creating the data directory");
    private volatile long lastProgressNanos = System.nanoTime();

    private CorruptionChild(Path root) {
        this.root = root;
    }

    /**
     * Takes three arguments: an empty directory, the number of corruptions, and the number of the
     * first one.
     */
    public static void main(String[] args) {
        // The test checks the reported errors directly.
        ((Logger) LoggerFactory.getLogger("io.lynse")).setLevel(Level.OFF);
        ChildJvm.runWithTimeout(
                Duration.ofMinutes(30),
                () ->
                        new CorruptionChild(Path.of(args[0]))
                                .run(Integer.parseInt(args[1]), Integer.parseInt(args[2])));
    }

    private void run(int count, int first) {
        Thread.ofPlatform().daemon().name("hang").start(this::haltIfStalled);
        try {
            createDataDirectory(root.resolve("node"), root.resolve("original"));
            var injector = new CorruptionInjector(root.resolve("original"));
            System.out.println("kinds: " + injector.kinds());
            for (int number = first; number < first + count; number++) {
                corruptAndOpen(injector, number);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        outcomes.forEach((kind, found) -> System.out.println(kind + ": " + found));
    }

    private void corruptAndOpen(CorruptionInjector injector, int number) throws IOException {
        Path copy = root.resolve("copy-" + number);
        CorruptionInjector.Corruption corruption =
                injector.apply(copy, number, new Random(SEED * 1_000_003 + number));
        current.set("corruption " + number + ", " + corruption);
        lastProgressNanos = System.nanoTime();
        try {
            outcomes.computeIfAbsent(corruption.kind(), _ -> new TreeMap<>())
                    .merge(open(copy, corruption), 1, Integer::sum);
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(current.get() + ": " + failure.getMessage(), failure);
        }
        delete(copy);
    }

    private Outcome open(Path copy, CorruptionInjector.Corruption corruption) {
        Engine engine;
        try {
            engine = TestEngine.open(settings(copy), LOG);
        } catch (StorageOpenException openFailure) {
            assertThat(openFailure)
                    .hasMessageContaining(copy.resolve(corruption.file()).toString());
            return Outcome.OPEN_FAILED;
        }
        try (engine) {
            String quarantine = engine.quarantine();
            if (quarantine == null) return compare(engine, copy, corruption);
            assertThat(quarantine).contains(copy.resolve(corruption.file()).toString(), "restore");
            assertThat(corruption.file().getName(0))
                    .asString()
                    .as("only log or catalog corruption quarantines the engine")
                    .isIn("log", "catalog");
            return Outcome.QUARANTINED;
        }
    }

    private Outcome compare(Engine engine, Path copy, CorruptionInjector.Corruption corruption) {
        Outcome outcome = Outcome.INTACT;
        assertThat(engine.health().fatalFailure()).isNull();
        assertThat(engine.appliedLsn().value()).isEqualTo(model.lsn());
        assertThat(engine.catalog().collections()).hasSameSizeAs(model.collections.keySet());
        for (NaiveEngine.ModelCollection collection : model.collections.values()) {
            CollectionId blobs = BlobCompanion.idFor(collection.id);
            CollectionId stored =
                    corruption.file().startsWith("collections/" + blobs) ? blobs : collection.id;
            String collectionDirectory =
                    copy.resolve("collections").resolve(stored.toString()).toString();
            try {
                RecoveredStateCheck.assertMatches(engine, collection);
                write(engine, collection);
            } catch (LynseException unavailable) {
                assertThat(unavailable.error()).isInstanceOf(LynseError.Unavailable.class);
                assertThat(unavailable).hasMessageContaining(collectionDirectory);
                assertThat(copy.resolve(corruption.file()).toString())
                        .as("corruption affects only its own collection")
                        .startsWith(collectionDirectory + "/");
                outcome = Outcome.COLLECTION_UNAVAILABLE;
            }
        }
        return outcome;
    }

    private static void write(Engine engine, NaiveEngine.ModelCollection collection) {
        var op =
                new Op.Write(
                        collection.id,
                        WriteKind.ADD,
                        null,
                        new float[][] {new float[Math.max(1, collection.dimension)]},
                        List.of(),
                        1L << 40);
        ApplyResult applied =
                engine.submit(
                                TestEngine.EPOCH,
                                op.type().getNumber(),
                                1,
                                op.message(collection.id.value())
                                        .toByteString()
                                        .asReadOnlyByteBuffer())
                        .join();
        assertThat(applied.result()).isInstanceOf(ApplyResult.RowsWritten.class);
    }

    /**
     * Creates a data directory with several segments, tombstones, graphs for both element types,
     * and log entries after the last checkpoint.
     */
    private void createDataDirectory(Path node, Path original) throws IOException {
        var workload = new Workload(SEED);
        // Closing a collection can start a checkpoint, which must not overlap the live copy.
        EngineSettings allOpen = settings(node).toBuilder().openCollectionsMax(1_000).build();
        try (Engine engine = TestEngine.open(allOpen, LOG)) {
            new WorkloadDriver(
                            engine,
                            workload,
                            1,
                            model,
                            new WorkloadDriver.Listener() {
                                @Override
                                public void begun(long lsn, Op op) {}

                                @Override
                                public void acknowledged(long lsn, Op op) {
                                    lastProgressNanos = System.nanoTime();
                                }
                            })
                    .run(120);
            createIndexedCollection(engine, ElementType.FLOAT16);
            CollectionId id = createIndexedCollection(engine, ElementType.FLOAT32);
            engine.checkpoint();
            for (int i = 0; i < 12; i++) {
                Op op = workload.next(2, model);
                if (!(op instanceof Op.Drop)) submit(engine, op);
            }
            replaceOneRow(engine, id);
            // An entry is recorded as durable with the next entry or after an idle period. From
            // then on, corruption in it is not treated as a torn tail.
            engine.checkpoint();
            submit(engine, new Op.Describe(id, "the last but one"));
            submit(engine, new Op.Describe(id, "the last"));
            LiveCopy.of(node, original);
        }
        try (Engine engine = TestEngine.open(settings(original), LOG)) {
            RecoveredStateCheck.assertMatches(engine, model);
        }
        delete(original);
        LiveCopy.of(node, original);
    }

    private CollectionId createIndexedCollection(Engine engine, ElementType elements) {
        var id = new CollectionId(model.lsn() + 1);
        submit(engine, new Op.Create(id, 12, elements));
        var random = new Random(SEED);
        var vectors = new float[GRAPH_ROWS][];
        for (int row = 0; row < GRAPH_ROWS; row++) vectors[row] = Workload.vector(12, random);
        submit(
                engine,
                new Op.Write(id, WriteKind.ADD, null, vectors, List.of(), model.lsn() << 16));
        submit(engine, new Op.Index(id));
        engine.indexes().built(id).join();
        return id;
    }

    /** Gives the graph's segment a .liv file. Early merges can remove those of other segments. */
    private void replaceOneRow(Engine engine, CollectionId id) {
        List<RowId> ids = List.of(RowId.of(GRAPH_ROWS / 2));
        float[][] vectors = {Workload.vector(12, new Random(SEED + 1))};
        long clock = (model.lsn() + 1) << 16;
        submit(engine, new Op.Write(id, WriteKind.UPSERT, ids, vectors, List.of(), clock));
    }

    private void submit(Engine engine, Op op) {
        model.apply(op);
        engine.submit(
                        TestEngine.EPOCH,
                        op.type().getNumber(),
                        1,
                        op.message(model.lsn()).toByteString().asReadOnlyByteBuffer())
                .join();
        lastProgressNanos = System.nanoTime();
    }

    private static EngineSettings settings(Path directory) {
        return CrashChild.settings(directory).toBuilder().flushRows(60).build();
    }

    private void haltIfStalled() {
        while (System.nanoTime() - lastProgressNanos < STEP_TIMEOUT.toNanos()) {
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        }
        throw ChildJvm.haltWithThreadDump(current.get());
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }
}
