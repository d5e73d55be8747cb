package io.lynse.engine.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.AttachmentAssertions;
import io.lynse.engine.AttachmentChange;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.FlushGate;
import io.lynse.engine.ModelAssertions;
import io.lynse.engine.ModelChecksum;
import io.lynse.engine.NaiveCollection;
import io.lynse.engine.RandomRowChanges;
import io.lynse.engine.RandomRows;
import io.lynse.engine.TestEngine;
import io.lynse.engine.TestPart;
import io.lynse.engine.flush.FlushPhase;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.copy.KeyContents;
import io.lynse.model.copy.UsedIds;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.EntryWire;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.WriteRows;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Copies a collection to a second generation while random entries change it, with seals, fenced
 * copies, paused flushes, restarts and crashes in between. The copy must equal the reference model.
 * Reproduce a failure with {@code -Dlynse.seed=N}; {@code -Dlynse.engine.seeds=N} runs more seeds.
 */
@SuppressWarnings("NullAway.Init") // The test method creates the parts from its seed.
class GenerationsPropertyIT {
    private static final int STEPS = 150;
    private static final int DIMENSION = 3;

    /** Few ids, so that a compacted id soon returns with another order stamp. */
    private static final int IDS = 16;

    @TempDir Path temporary;

    private final NaiveCollection model = new NaiveCollection();
    private final FlushGate gate = new FlushGate();
    private Random random = new Random(0);
    private TestPart source;
    private TestPart target;
    private ChangeCursor cursor = ChangeCursor.NONE;
    private long version = 1;
    private long copyVersion = 1;
    private int crashes;
    private boolean smallBudget;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("lynse.engine.seeds", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void copyEqualsTheModel(long seed) {
        random = new Random(seed);
        ElementType elements = seed % 2 == 0 ? ElementType.FLOAT16 : ElementType.FLOAT32;
        // A small budget makes copies bypass the memtable.
        smallBudget = seed % 3 == 2;
        long memtableBytes = smallBudget ? 1_000 : 64 << 20;
        try (var first = new TestEngine(settings("first", 64 << 20));
                var second = new TestEngine(settings("second", memtableBytes), gate)) {
            TestEngine sourceNode = seed % 4 == 2 ? second : first;
            source = new TestPart(sourceNode, sourceNode.create("c", 0, elements));
            target = TestPart.receiving(second, 100, elements, copyVersion);
            for (int step = 0; step < STEPS; step++) step();
            catchUp();
            gate.open();
            crash(target);
            target.setAccess(Mode.OPEN, ++version);
            for (VectorField field : model.vectorFields.values()) {
                second.apply(
                        EntryType.DEFINE_VECTOR_FIELD,
                        EntryWire.defineVectorField(
                                target.id(), field, false, TestEngine.requestId()));
            }
            assertMatchesModel(target);
            second.reopen();
            assertMatchesModel(target);
        }
    }

    private EngineSettings settings(String name, long memtableBytes) {
        return EngineSettings.builder(temporary.resolve(name))
                .flushRows(10 + random.nextInt(100))
                .memtableBytesMax(memtableBytes)
                .checkpointInterval(Duration.ofHours(1))
                .warmUp(false)
                .build();
    }

    private void step() {
        switch (random.nextInt(30)) {
            case 0, 1, 2, 3, 4 -> write(ids());
            case 5 -> write(null);
            case 6, 7, 8, 9 -> mark(random.nextInt(4) > 0);
            case 10, 11 ->
                    assertThat(source.node().compact(source.id())).isEqualTo(model.compact());
            case 12, 13, 14, 15, 16 ->
                    source.node()
                            .change(source.id(), model, AttachmentChange.random(random, model));
            case 17, 18 -> source.node().change(source.id(), model, rowChange());
            case 19, 20, 21, 22, 23 -> catchUp();
            case 24 -> writeWhileSealed();
            case 25 -> copyWithWrongVersion();
            case 26 -> pauseFlush();
            case 27 -> {
                gate.open();
                crash(random.nextBoolean() ? source : target);
            }
            default -> {
                gate.open();
                TestEngine node = (random.nextBoolean() ? source : target).node();
                if (random.nextInt(3) == 0) node.reopen();
                else node.engine().checkpoint();
            }
        }
    }

    private Ids ids() {
        return Ids.of(
                random.ints(1 + random.nextInt(6), 0, IDS)
                        .distinct()
                        .mapToObj(n -> n % 3 == 0 ? RowId.of("é" + n) : RowId.of(n))
                        .toList());
    }

    private RowBatch batch(@Nullable Ids ids) {
        int count = ids == null ? 2 : ids.size();
        var vectors = new float[count][];
        var fields = new ArrayList<@Nullable Fields>();
        for (int row = 0; row < count; row++) {
            vectors[row] = AttachmentChange.exactValues(DIMENSION, random);
            fields.add(RandomRows.fields(random));
        }
        return new RowBatch(
                ids == null ? WriteKind.ADD : WriteKind.UPSERT,
                Vectors.of(vectors),
                ids,
                FieldBlock.of(fields));
    }

    private void write(@Nullable Ids ids) {
        RowBatch batch = batch(ids);
        WriteRows entry = source.node().entry(source.id(), batch);
        Ids written =
                ((ApplyResult.RowsWritten) source.node().apply(EntryType.WRITE_ROWS, entry)).ids();
        for (int row = 0; row < batch.count(); row++) {
            model.upsert(
                    written.get(row),
                    batch.vectors().row(row),
                    batch.fields().get(row),
                    new OrderStamp(entry.getStamps().getClock(), row));
        }
    }

    private void mark(boolean deleted) {
        Ids ids = ids();
        source.node().setDeleted(source.id(), ids, deleted);
        ids.toList().forEach(id -> model.mark(id, deleted));
    }

    private AttachmentChange rowChange() {
        return new AttachmentChange.ChangeRows(
                RandomRowChanges.next(random, model, DIMENSION),
                source.engine().largestStamp() + 1);
    }

    private void writeWhileSealed() {
        source.setAccess(random.nextBoolean() ? Mode.SEALED : Mode.RETIRED, ++version);
        TestEngine node = source.node();
        assertSealed(() -> node.write(source.id(), batch(ids())));
        assertSealed(() -> node.setDeleted(source.id(), ids(), true));
        assertSealed(() -> node.compact(source.id()));
        for (AttachmentChange change :
                List.of(
                        rowChange(),
                        AttachmentChange.random(random, model),
                        new AttachmentChange.PutBlob("a", 9, 9))) {
            if (change instanceof AttachmentChange.Define) continue;
            assertSealed(() ->
                    node.apply(change.type(), change.message(source.id(), TestEngine.requestId())));
        }
        source.setAccess(Mode.OPEN, ++version);
    }

    /** The entries have a future version, so a replay that checked the access would apply them. */
    private void copyWithWrongVersion() {
        long next = ++version;
        List<RowId> rows = ids().toList();
        var removal =
                new KeyContents(
                        Ids.of(rows),
                        ByteBuffer.allocate(rows.size()),
                        0,
                        target.engine().catalog().byId(target.id()).orElseThrow().elementType());
        assertSealed(() ->
                target.node()
                        .apply(EntryType.COPY_ROWS, target.copyEntry(removal, UsedIds.NONE, next)));
        var emptyBlob =
                KeyContents.ofBlobs(
                        Ids.of(List.of(RowId.of("fenced"))), ByteBuffer.allocate(Integer.BYTES));
        assertSealed(() ->
                target.node()
                        .apply(
                                EntryType.COPY_BLOBS,
                                target.copyEntry(emptyBlob, UsedIds.NONE, next)));
        target.setAccess(Mode.RECEIVING, next);
        copyVersion = next;
    }

    private void pauseFlush() {
        // The paused flush must be that of the target, and must have a row.
        if (smallBudget || source.node().equals(target.node())) return;
        if (gate.isHolding() || model.rows.isEmpty()) return;
        List<RowId> stored = List.of(model.rows.keySet().iterator().next());

        gate.hold(
                FlushPhase.values()[random.nextInt(FlushPhase.values().length)],
                () -> source.copyTo(target, KeyKind.ROWS, stored, copyVersion, 1),
                () -> target.engine().requestFlush(target.id()));
    }

    /** Copies only the listed keys, unless the list was lost. */
    private void catchUp() {
        ChangedKeys changes = source.changes(cursor);
        if (!changes.restarted()) assertThat(source.changes(cursor)).isEqualTo(changes);
        assertThat(changes.more()).isFalse();
        cursor = changes.next();
        for (KeyKind kind : KeyKind.values()) {
            List<RowId> keys = changes.restarted() ? differingKeys(kind) : changes.keys(kind);
            source.copyTo(target, kind, keys, copyVersion, 1 << random.nextInt(6, 20));
            assertThat(differingKeys(kind)).isEmpty();
        }
        Map<RowId, Long> rows = target.hashes(KeyKind.ROWS, 1_000);
        Map<RowId, Long> blobs = target.hashes(KeyKind.BLOBS, 1_000);
        long sum =
                Stream.concat(rows.values().stream(), blobs.values().stream())
                        .mapToLong(hash -> hash)
                        .sum();
        assertThat(target.checksum())
                .isEqualTo(source.checksum())
                .isEqualTo(new ContentChecksum(model.rows.size(), model.blobs.size(), sum));
        CollectionStats stats = target.engine().generations().stats(target.id());
        assertThat(stats.rows()).isEqualTo(model.rows.size());
        assertThat(stats.tombstones()).isEqualTo(model.deleted().size());
    }

    private List<RowId> differingKeys(KeyKind kind) {
        Map<RowId, Long> wanted = source.hashes(kind, 1 + random.nextInt(40));
        Map<RowId, Long> stored = target.hashes(kind, 1 + random.nextInt(40));
        return Stream.concat(wanted.keySet().stream(), stored.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(wanted.get(key), stored.get(key)))
                .toList();
    }

    private void crash(TestPart part) {
        if (random.nextInt(3) > 0) part.writeCatalogOnly();
        TestPart recovered = part.afterCrash(temporary.resolve("crash" + crashes++));
        try (var _ = recovered.node()) {
            assertThat(recovered.checksum()).isEqualTo(part.checksum());
            assertThat(recovered.engine().catalog().access(part.id()))
                    .isEqualTo(part.engine().catalog().access(part.id()));
            assertThat(recovered.engine().generations().stats(part.id()))
                    .usingRecursiveComparison()
                    .ignoringFields("path")
                    .isEqualTo(part.engine().generations().stats(part.id()));
        }
    }

    private void assertMatchesModel(TestPart part) {
        ModelAssertions.assertMatches(
                part.engine().read(part.id(), new RowSelection.Head(10_000), true, true),
                model.inOrder());
        AttachmentAssertions.assertMatches(part.engine(), part.id(), model);
        ModelChecksum.assertMatches(part.engine(), part.id(), model);
        assertThat(part.engine().stats(part.id(), false).maxId()).isEqualTo(model.maxId());
    }

    private static void assertSealed(Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown -> assertThat(thrown.error()).isInstanceOf(LynseError.Sealed.class));
    }
}
