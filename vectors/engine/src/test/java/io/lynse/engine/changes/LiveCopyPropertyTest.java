package io.lynse.engine.changes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;

import io.lynse.engine.AttachmentAssertions;
import io.lynse.engine.AttachmentChange;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.NaiveCollection;
import io.lynse.engine.TestEngine;
import io.lynse.engine.apply.EntryDecoder;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.row.Ids;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.log.LogSettings;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.MarkRows;
import io.lynse.wire.v1.WriteRows;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Copies a data directory block by block, with the files in random order, while rows are written,
 * flushed, merged and committed, the log is trimmed, and collections are created and dropped. The
 * copy must open at an LSN no older than the last write acknowledged when the checkpoint returned,
 * and contain exactly the state at that LSN. Only a collection that was dropped during the copy may
 * be unavailable.
 *
 * <p>The test name contains the seed. Reproduce a failure with {@code -Dlynse.seed=N}.
 */
class LiveCopyPropertyTest {

    private static final int BLOCK_BYTES = 16 << 10;
    private static final int WARM_UP = 150;
    private static final int WRITES_PER_FILE = 3;
    private static final LogSettings SMALL_SEGMENTS =
            new LogSettings(64 << 10, 4 << 10, 64 << 10, Duration.ofMillis(1));

    /** An acknowledged entry and its effect on the model. */
    private record AcknowledgedEntry(
            Lsn lsn, Consumer<Map<CollectionId, NaiveCollection>> effect) {}

    @TempDir Path temporary;

    private final List<AcknowledgedEntry> history = Collections.synchronizedList(new ArrayList<>());
    private final Map<CollectionId, NaiveCollection> current = new HashMap<>();
    private final List<CollectionId> alive = new ArrayList<>();
    private final Set<CollectionId> dropped = ConcurrentHashMap.newKeySet();
    private Random random = new Random(0);
    private Random copyRandom = new Random(0);
    private volatile boolean stop;
    private volatile Lsn acknowledged = Lsn.NONE;
    private long clock = 1;
    private int names;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + 3);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("long")
    @Tag("repetitions")
    void copyOpensWithCompleteStateOnMoreSeeds(long seed) throws Exception {
        copyOpensWithCompleteStateAtOneLsn(seed);
    }

    /** One seed copies a standalone node, and the other a member of a shard group. */
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2})
    void copyOpensWithCompleteStateAtOneLsn(long seed) throws Exception {
        random = new Random(seed);
        copyRandom = new Random(seed + 1000);
        Path node = temporary.resolve("node");
        var settings =
                EngineSettings.builder(node)
                        .flushRows(5 + random.nextInt(30))
                        .checkpointInterval(Duration.ofMillis(5))
                        .build();
        boolean member = random.nextInt(3) == 0;
        try (Engine engine = TestEngine.open(settings, SMALL_SEGMENTS);
                ExecutorService threads = Executors.newSingleThreadExecutor()) {
            apply(
                    engine,
                    EntryType.CREATE_DATABASE,
                    CreateDatabase.newBuilder().setDatabase("db").build(),
                    model -> {});
            if (member) engine.log().setCommitRule(new CommitRule.WhenReplicated());
            Future<?> writer = threads.submit(() -> write(engine));
            try {
                awaitWrites(WARM_UP, writer);
                for (int round = 0; round < 2; round++) {
                    engine.checkpoint();
                    Lsn before = acknowledged;
                    Path copy = temporary.resolve("copy" + round);
                    copy(node, copy, writer);
                    compare(copy, before, member, Set.copyOf(dropped));
                }
            } finally {
                stop = true;
            }
            writer.get();
        }
    }

    private void awaitWrites(int more, Future<?> writer) {
        int wanted = history.size() + more;
        while (history.size() < wanted) {
            if (writer.isDone()) {
                throw new AssertionError("the writer stopped early", cause(writer));
            }
            LockSupport.parkNanos(100_000); // yields the CPU to the writer
        }
    }

    private static Throwable cause(Future<?> writer) {
        try {
            writer.get();
            return new IllegalStateException("the writer reported no failure");
        } catch (ExecutionException | InterruptedException failed) {
            return failed;
        }
    }

    private void write(Engine engine) {
        while (!stop) {
            switch (alive.isEmpty() ? 0 : random.nextInt(30)) {
                case 0 -> {
                    if (alive.size() < 4) create(engine);
                }
                case 1 -> {
                    if (alive.size() > 2) drop(engine);
                }
                case 2, 3, 4, 5, 6 -> mark(engine);
                case 7, 8, 9, 10, 11, 12 -> changeAttachments(engine);
                default -> upsert(engine);
            }
        }
    }

    private void create(Engine engine) {
        var create =
                CreateCollection.newBuilder()
                        .setDatabase("db")
                        .setCollection("c" + names++)
                        .setDimension(3)
                        .build();
        var created =
                (ApplyResult.CollectionChanged)
                        apply(engine, EntryType.CREATE_COLLECTION, create, null);
        CollectionId id = created.info().id();
        alive.add(id);
        current.put(id, new NaiveCollection());
        history.add(
                new AcknowledgedEntry(acknowledged, model -> model.put(id, new NaiveCollection())));
    }

    private void drop(Engine engine) {
        CollectionId id = alive.remove(random.nextInt(alive.size()));
        dropped.add(id);
        apply(
                engine,
                EntryType.DROP_COLLECTION,
                DropCollection.newBuilder().setCollectionId(id.value()).build(),
                model -> model.remove(id));
    }

    private void upsert(Engine engine) {
        CollectionId id = alive.get(random.nextInt(alive.size()));
        long[] ids = random.longs(1 + random.nextInt(20), 0, 300).distinct().toArray();
        var vectors = new float[ids.length][];
        for (int row = 0; row < ids.length; row++) {
            vectors[row] = new float[] {random.nextInt(1000), random.nextInt(1000), ids[row]};
        }
        var batch =
                new RowBatch(WriteKind.UPSERT, Vectors.of(vectors), Ids.of(ids), FieldBlock.NONE);
        WriteRows rows = Wire.writeRows(id, batch, clock++, TestEngine.writeId().toByteArray());
        long stamp = rows.getStamps().getClock();
        apply(
                engine,
                EntryType.WRITE_ROWS,
                rows,
                model -> {
                    for (int row = 0; row < ids.length; row++) {
                        collectionIn(model, id)
                                .upsert(
                                        RowId.of(ids[row]),
                                        vectors[row],
                                        null,
                                        new OrderStamp(stamp, row));
                    }
                });
    }

    private void mark(Engine engine) {
        CollectionId id = alive.get(random.nextInt(alive.size()));
        long[] ids = random.longs(1 + random.nextInt(10), 0, 300).distinct().toArray();
        boolean deleted = random.nextInt(3) > 0;
        var mark =
                MarkRows.newBuilder()
                        .setCollectionId(id.value())
                        .setIds(Wire.ids(Ids.of(ids)))
                        .setDeleted(deleted);
        apply(
                engine,
                EntryType.MARK_ROWS,
                mark.build(),
                model -> {
                    for (long row : ids) collectionIn(model, id).mark(RowId.of(row), deleted);
                });
    }

    private void changeAttachments(Engine engine) {
        CollectionId id = alive.get(random.nextInt(alive.size()));
        AttachmentChange change = AttachmentChange.random(random, collectionIn(current, id));
        ApplyResult applied =
                submit(engine, change.type(), change.message(id, TestEngine.requestId()));
        change.verify(collectionIn(current, id), applied.result());
        acknowledged = applied.lsn();
        history.add(
                new AcknowledgedEntry(
                        applied.lsn(), model -> change.applyTo(collectionIn(model, id))));
    }

    private static NaiveCollection collectionIn(
            Map<CollectionId, NaiveCollection> model, CollectionId id) {
        return Objects.requireNonNull(model.get(id));
    }

    /** Appends and commits an entry as the primary of a shard group does. */
    private static CompletableFuture<ApplyResult> appendAsPrimary(
            ReplicatedLog log, ParsedEntry entry) {
        Lsn lsn = log.lastLsn().next();
        CompletableFuture<ApplyResult> applied =
                log.append(lsn, TestEngine.EPOCH, log.admit(entry));
        log.requestSync();
        log.commitUpTo(lsn);
        return applied;
    }

    private static ApplyResult submit(Engine engine, EntryType type, MessageLite message) {
        ParsedEntry entry =
                EntryDecoder.parse(
                        type.getNumber(), 1, message.toByteString().asReadOnlyByteBuffer());
        return (engine.log().rule() instanceof CommitRule.WhenReplicated
                        ? appendAsPrimary(engine.log(), entry)
                        : engine.submit(TestEngine.EPOCH, entry))
                .join();
    }

    private ApplyResult.Result apply(
            Engine engine,
            EntryType type,
            MessageLite message,
            @Nullable Consumer<Map<CollectionId, NaiveCollection>> effect) {
        ApplyResult applied = submit(engine, type, message);
        assertThat(applied.result()).isNotInstanceOf(ApplyResult.Rejected.class);
        acknowledged = applied.lsn();
        if (effect != null) {
            effect.accept(current);
            history.add(new AcknowledgedEntry(applied.lsn(), effect));
        }
        return applied.result();
    }

    /**
     * Copies like {@code cp -r}, but in random order. Each directory is listed when it is reached,
     * and writes continue between files and blocks.
     */
    private void copy(Path from, Path to, Future<?> writer) throws IOException {
        Files.createDirectories(to);
        List<Path> entries;
        try (Stream<Path> listed = Files.list(from)) {
            entries = new ArrayList<>(listed.toList());
        } catch (NoSuchFileException missing) {
            return;
        }
        Collections.shuffle(entries, copyRandom);
        for (Path entry : entries) {
            Path target = to.resolve(entry.getFileName().toString());
            if (copyRandom.nextInt(3) == 0) {
                awaitWrites(copyRandom.nextInt(WRITES_PER_FILE), writer);
            }
            if (Files.isDirectory(entry)) {
                copy(entry, target, writer);
            } else {
                copyFile(entry, target, writer);
            }
        }
    }

    private void copyFile(Path from, Path to, Future<?> writer) throws IOException {
        try (FileChannel in = FileChannel.open(from, StandardOpenOption.READ);
                FileChannel out =
                        FileChannel.open(
                                to, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
            while (in.read(block.clear()) > 0) {
                block.flip();
                while (block.hasRemaining()) out.write(block);
                if (copyRandom.nextInt(4) == 0) awaitWrites(1, writer);
            }
        } catch (NoSuchFileException missing) {
            // The file was deleted in the meantime. Skip it, as cp does.
        }
    }

    private void compare(Path copy, Lsn before, boolean member, Set<CollectionId> droppedSince) {
        // The first open converts the backup into a regular data directory.
        for (int opening = 0; opening < 2; opening++) {
            try (Engine engine = TestEngine.open(EngineSettings.of(copy), SMALL_SEGMENTS)) {
                Lsn lsn = engine.appliedLsn();
                if (opening == 0) assertThat(lsn).isGreaterThanOrEqualTo(before);
                assertThat(engine.log().rule())
                        .isEqualTo(
                                member
                                        ? new CommitRule.WhenReplicated()
                                        : new CommitRule.WhenDurable());
                var model =
                        new TreeMap<CollectionId, NaiveCollection>(
                                Comparator.comparingLong(CollectionId::value));
                for (AcknowledgedEntry done : List.copyOf(history)) {
                    if (done.lsn.compareTo(lsn) <= 0) done.effect.accept(model);
                }
                assertThat(engine.catalog().collections())
                        .extracting(info -> info.id())
                        .containsExactlyInAnyOrderElementsOf(model.keySet());
                model.forEach((id, expected) -> {
                    if (droppedSince.contains(id) && isUnavailable(engine, id)) return;
                    assertSameRows(
                            engine.read(id, new RowSelection.Head(1000), true, false),
                            expected.inOrder());
                    assertSameRows(
                            engine.read(id, new RowSelection.Deleted(), true, false),
                            expected.deleted());
                    AttachmentAssertions.assertMatches(engine, id, expected);
                });
            }
        }
    }

    private static boolean isUnavailable(Engine engine, CollectionId id) {
        try {
            engine.stats(id, false);
            engine.listBlobKeys(id, null, 1);
            return false;
        } catch (LynseException failed) {
            return failed.error() instanceof LynseError.Unavailable;
        }
    }

    private static void assertSameRows(Rows rows, List<NaiveCollection.Row> expected) {
        assertThat(rows.ids().toList())
                .isEqualTo(expected.stream().map(NaiveCollection.Row::id).toList());
        for (int i = 0; i < expected.size(); i++) {
            assertThat(rows.vectors().row(i)).isEqualTo(expected.get(i).vector());
        }
    }
}
