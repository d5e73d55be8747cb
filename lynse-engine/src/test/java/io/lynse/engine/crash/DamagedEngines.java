package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.LiveCopy;
import io.lynse.engine.TestEngine;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.CollectionId;
import io.lynse.model.ElementType;
import io.lynse.model.WriteKind;
import io.lynse.storage.directory.EngineOpenException;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.log.LogSettings;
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
import org.slf4j.LoggerFactory;

/** The child process of {@link CorruptionIT}. Creates a data directory with every kind of file, then opens corrupted copies of it one at a time in a small heap. Prints one line per kind of file, or exits with the stack trace of the first failure. */
final class DamagedEngines {

    private static final long SEED = 7;
    private static final Duration LONGEST = Duration.ofMinutes(1); // The limit for one copy or one setup step. Each normally takes seconds.
    private static final LogSettings LOG = new LogSettings(256 << 10, 64 << 10, 1 << 20, Duration.ofMillis(20));
    private static final int GRAPH_ROWS = 2_500; // Smaller segments get no graph.

    private enum Fate { WHOLE, COLLECTION_UNAVAILABLE, QUARANTINED, REFUSED }

    private final Path root;
    private final NaiveEngine model = new NaiveEngine();
    private final Map<String, Map<Fate, Integer>> fates = new TreeMap<>();
    private final AtomicReference<String> current = new AtomicReference<>("creating the data directory");
    private volatile long since = System.nanoTime();

    private DamagedEngines(Path root) {
        this.root = root;
    }

    /** Takes three arguments: an empty directory, the number of corruptions, and the number of the first one. */
    public static void main(String[] args) {
        ((Logger) LoggerFactory.getLogger("io.lynse")).setLevel(Level.OFF); // The test checks the reported errors directly.
        ChildJvm.endsWithin(Duration.ofMinutes(30), () -> new DamagedEngines(Path.of(args[0]))
                .run(Integer.parseInt(args[1]), Integer.parseInt(args[2])));
    }

    private void run(int count, int first) {
        Thread.ofPlatform().daemon().name("hang").start(this::watch);
        try {
            make(root.resolve("node"), root.resolve("original"));
            var damage = new Damage(root.resolve("original"));
            System.out.println("kinds: " + damage.kinds());
            for (int number = first; number < first + count; number++) damaged(damage, number);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        fates.forEach((kind, found) -> System.out.println(kind + ": " + found));
    }

    private void damaged(Damage damage, int number) throws IOException {
        Path copy = root.resolve("copy-" + number);
        Damage.Done done = damage.apply(copy, number, new Random(SEED * 1_000_003 + number));
        current.set("corruption " + number + ", " + done);
        since = System.nanoTime();
        try {
            fates.computeIfAbsent(done.kind(), _ -> new TreeMap<>()).merge(open(copy, done), 1, Integer::sum);
        } catch (AssertionError | RuntimeException wrong) {
            throw new AssertionError(current.get() + ": " + wrong.getMessage(), wrong);
        }
        delete(copy);
    }

    private Fate open(Path copy, Damage.Done done) {
        Engine engine;
        try {
            engine = TestEngine.open(settings(copy), LOG);
        } catch (EngineOpenException refused) {
            assertThat(refused).hasMessageContaining(copy.resolve(done.file()).toString());
            return Fate.REFUSED;
        }
        try (engine) {
            String quarantine = engine.quarantine();
            if (quarantine == null) return compare(engine, copy, done);
            assertThat(quarantine).contains(copy.resolve(done.file()).toString(), "restore");
            assertThat(done.file().getName(0)).asString().as("only log or catalog corruption quarantines the engine").isIn("log", "catalog");
            return Fate.QUARANTINED;
        }
    }

    private Fate compare(Engine engine, Path copy, Damage.Done done) {
        Fate fate = Fate.WHOLE;
        assertThat(engine.health().trouble()).isNull();
        assertThat(engine.appliedLsn().value()).isEqualTo(model.lsn());
        assertThat(engine.catalog().collections()).hasSameSizeAs(model.collections.keySet());
        for (NaiveEngine.Held held : model.collections.values()) {
            String folder = copy.resolve("collections").resolve(held.id.toString()).toString();
            try {
                RecoveredStateCheck.same(engine, held);
                write(engine, held);
            } catch (LynseException unavailable) {
                assertThat(unavailable.error()).isInstanceOf(LynseError.Unavailable.class);
                assertThat(unavailable).hasMessageContaining(folder);
                assertThat(copy.resolve(done.file()).toString()).as("corruption affects only its own collection").startsWith(folder + "/");
                fate = Fate.COLLECTION_UNAVAILABLE;
            }
        }
        return fate;
    }

    private static void write(Engine engine, NaiveEngine.Held held) {
        var op = new Op.Write(held.id, WriteKind.ADD, null, new float[][] {new float[Math.max(1, held.dimension)]}, List.of(), 1L << 40);
        Applied applied = engine.submit(TestEngine.EPOCH, op.type().getNumber(), 1, op.message(held.id.value()).toByteString().asReadOnlyByteBuffer()).join();
        assertThat(applied.result()).isInstanceOf(Applied.RowsWritten.class);
    }

    /** Creates a data directory with several segments, tombstones, graphs for both element types, and log entries after the last checkpoint. */
    private void make(Path node, Path original) throws IOException {
        var load = new Load(SEED);
        try (Engine engine = TestEngine.open(settings(node), LOG)) {
            new Driver(engine, load, 1, model, new Driver.Listener() {
                @Override
                public void begun(long lsn, Op op) {}

                @Override
                public void acknowledged(long lsn, Op op) {
                    since = System.nanoTime();
                }
            }).run(120);
            graph(engine, ElementType.FLOAT16);
            CollectionId id = graph(engine, ElementType.FLOAT32);
            engine.checkpoint();
            for (int i = 0; i < 12; i++) {
                Op op = load.next(2, model);
                if (!(op instanceof Op.Drop)) submit(engine, op);
            }
            // An entry is recorded as durable with the next entry or after an idle period. From then on, corruption in it is not treated as a torn tail.
            engine.checkpoint();
            submit(engine, new Op.Describe(id, "the last but one"));
            submit(engine, new Op.Describe(id, "the last"));
            LiveCopy.of(node, original);
        }
        try (Engine engine = TestEngine.open(settings(original), LOG)) {
            RecoveredStateCheck.same(engine, model);
        }
        delete(original);
        LiveCopy.of(node, original);
    }

    private CollectionId graph(Engine engine, ElementType elements) {
        var id = new CollectionId(model.lsn() + 1);
        submit(engine, new Op.Create(id, 12, elements));
        var random = new Random(SEED);
        var vectors = new float[GRAPH_ROWS][];
        for (int row = 0; row < GRAPH_ROWS; row++) vectors[row] = Load.vector(12, random);
        submit(engine, new Op.Write(id, WriteKind.ADD, null, vectors, List.of(), model.lsn() << 16));
        submit(engine, new Op.Index(id));
        engine.indexBuilt(id).join();
        return id;
    }

    private void submit(Engine engine, Op op) {
        model.apply(op);
        engine.submit(TestEngine.EPOCH, op.type().getNumber(), 1, op.message(model.lsn()).toByteString().asReadOnlyByteBuffer()).join();
        since = System.nanoTime();
    }

    private static EngineSettings settings(Path directory) {
        return DoomedEngine.settings(directory).withFoldRows(60);
    }

    private void watch() {
        while (System.nanoTime() - since < LONGEST.toNanos()) LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        throw ChildJvm.hung(current.get());
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }
}
