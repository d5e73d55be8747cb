package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.changes.LiveCopy;
import io.lynse.engine.flush.FlushPhase;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.vector.quantized.QuantizationSettings;
import io.lynse.error.LynseException;
import io.lynse.model.change.RowChange;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.WriteRows;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs random operations on an engine and on a reference model, with restarts, checkpoints and
 * copies of the live directory in between. Every few steps, everything readable is compared.
 * Flushes run in the background, and occasionally one is paused between two phases for several
 * steps.
 *
 * <p>The test name contains the seed. Reproduce a failure with {@code -Dlynse.seed=N}. {@code
 * -Dlynse.engine.seeds=N} sets the number of seeds (default 4).
 */
class EngineModelPropertyTest {

    /** Filters over {@link RandomRows#fields}, each with an equivalent predicate. */
    private static final Map<String, Predicate<Map<String, @Nullable Object>>> CONDITIONS =
            Map.of(
                    "n > 0", fields -> fields.get("n") instanceof Long n && n > 0,
                    "n IS NULL", fields -> !fields.containsKey("n"),
                    "NOT n > 0 OR list CONTAINS 'x'",
                            fields ->
                                    fields.get("n") instanceof Long n && n <= 0
                                            || fields.containsKey("list"),
                    "\"text\" LIKE 'é-%' AND list CONTAINS 1",
                            fields -> String.valueOf(fields.get("text")).startsWith("é-"),
                    "f1 IS NOT NULL", fields -> fields.containsKey("f1"),
                    "1 = 1", _ -> true,
                    "nope = 1", _ -> false);

    private static final int STEPS = 200;
    private static final String[] MODES = {
        "FLAT-IP", "FLAT-L2", "FLAT-COS", "FLAT-L1", "FLAT-JACCARD", "HNSW-L2", "IVF-COS"
    };

    @TempDir Path temporary;

    private final NaiveCollection model = new NaiveCollection();
    private Random random = new Random(0);
    private int dimension;
    private boolean float16;
    private Metric metric = Metric.IP;
    private final List<WriteRows> sent = new ArrayList<>();
    private final List<ApplyResult.RowsWritten> results = new ArrayList<>();
    private final FlushGate gate = new FlushGate();
    private int comparisonsDuringFlush;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("lynse.engine.seeds", 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void matchesReferenceModel(long seed) {
        run(seed, false);
    }

    @Test
    void matchesReferenceModelWithOneOpenCollection() {
        run(Long.getLong("lynse.seed", 1), true);
    }

    private void run(long seed, boolean closes) {
        random = new Random(seed);
        dimension = 1 + random.nextInt(40);
        float16 = seed % 2 == 0;
        // Quantize even the smallest segments. Results must not depend on whether the quantized
        // vectors are ready.
        var quantization = new QuantizationSettings(1, random.nextInt(2) << 20, Duration.ZERO);
        var flushThresholds =
                new FlushThresholds(
                        1 + random.nextInt(60),
                        1 << 20,
                        1 + random.nextInt(5_000),
                        Duration.ofHours(1));
        var settings =
                EngineSettings.builder(temporary.resolve("node"))
                        // Some batches exceed the whole memtable budget.
                        .flushThresholds(flushThresholds)
                        .memtableBytesMax(random.nextInt(3) == 0 ? 3_000 : 64 << 20)
                        .checkpointInterval(Duration.ofHours(1))
                        .quantization(quantization)
                        .build();
        if (closes) settings = settings.toBuilder().openCollectionsMax(1).build();
        try (var engine = new TestEngine(settings, gate)) {
            CollectionId id =
                    engine.create(
                            "c",
                            random.nextBoolean() ? dimension : 0,
                            float16 ? ElementType.FLOAT16 : ElementType.FLOAT32);
            var rowChanges = new Random(~seed);
            CollectionId other = closes ? engine.create("other") : null;
            for (int step = 0; step < STEPS; step++) {
                step(engine, id);
                if (random.nextInt(3) == 0)
                    engine.change(id, model, AttachmentChange.random(random, model));
                if (rowChanges.nextInt(3) == 0) changeRows(engine, id, rowChanges);
                if (other != null && step % 5 == 0) engine.closeAllExcept(other);
                if (random.nextInt(4) == 0) compare(engine.engine(), id);
            }
            compare(engine.engine(), id);
            engine.reopen();
            compare(engine.engine(), id);
            assertThat(comparisonsDuringFlush).isGreaterThan(10);
        }
    }

    private void step(TestEngine engine, CollectionId id) {
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4 -> write(engine, id, WriteKind.ADD, distinctIds(true));
            case 5, 6, 7, 8 -> write(engine, id, WriteKind.UPSERT, distinctIds(false));
            case 9, 10 -> write(engine, id, WriteKind.ADD, null);
            case 11 -> {
                if (random.nextBoolean()) {
                    addExistingId(engine, id);
                } else {
                    retryEarlierWrite(engine);
                }
            }
            case 12, 13, 14 -> mark(engine, id, true);
            case 15, 16 -> mark(engine, id, false);
            case 17 -> {
                if (random.nextInt(3) == 0) {
                    assertThat(engine.compact(id)).isEqualTo(model.compact());
                }
            }
            case 18 -> {
                if (model.rows.isEmpty()) return;
                IndexMode mode =
                        random.nextInt(5) == 0
                                ? null
                                : IndexMode.parse(MODES[random.nextInt(MODES.length)])
                                        .orElseThrow();
                engine.setIndex(id, mode);
                metric = mode == null ? Metric.IP : mode.metric();
            }
            case 19, 20, 21 -> pauseFlush(engine, id);
            case 22 -> gate.open();
            default -> {
                switch (random.nextInt(4)) {
                    case 0 -> engine.reopen();
                    case 1 -> engine.engine().checkpoint();
                    case 2 -> engine.drop(engine.create("passing")); // writes only the catalog
                    default -> compareCopy(engine, id);
                }
            }
        }
    }

    /**
     * Pauses a flush. The following steps run concurrently with it until one of them needs it to
     * finish.
     */
    private void pauseFlush(TestEngine engine, CollectionId id) {
        if (gate.isHolding()) return;
        FlushPhase phase = FlushPhase.values()[random.nextInt(FlushPhase.values().length)];
        gate.hold(
                phase,
                () -> write(engine, id, WriteKind.UPSERT, List.of(RowId.of(random.nextInt(400)))),
                () -> engine.engine().requestFlush(id));
        compare(engine.engine(), id);
    }

    private void write(
            TestEngine engine, CollectionId id, WriteKind kind, @Nullable List<RowId> ids) {
        int count = ids == null ? 1 + random.nextInt(20) : ids.size();
        if (count == 0) return;
        var vectors = new float[count][];
        var fields = new ArrayList<@Nullable Fields>();
        boolean anyFields = random.nextBoolean();
        for (int row = 0; row < count; row++) {
            vectors[row] = vector();
            fields.add(anyFields && random.nextInt(3) > 0 ? RandomRows.fields(random) : null);
        }
        FieldBlock block = anyFields ? FieldBlock.of(fields) : FieldBlock.NONE;
        Ids given = ids == null ? null : Ids.of(ids);
        boolean sentAsFloat16 = random.nextInt(4) == 0;
        Vectors sentVectors = sentAsFloat16 ? RandomRows.toFloat16(vectors) : Vectors.of(vectors);
        var batch =
                random.nextBoolean()
                        ? new RowBatch(kind, sentVectors, given, block)
                        : new RowBatch(
                                kind,
                                sentVectors,
                                given,
                                block,
                                random.ints(count, 0, 1000).toArray());
        WriteRows entry = engine.entry(id, batch);
        var written = (ApplyResult.RowsWritten) engine.apply(EntryType.WRITE_ROWS, entry);
        sent.add(entry);
        results.add(written);
        List<RowId> expected =
                ids != null
                        ? ids
                        : LongStream.rangeClosed(1, count)
                                .mapToObj(i -> RowId.of(model.maxId() + i))
                                .toList();
        assertThat(written.ids().toList()).isEqualTo(expected);
        for (int row = 0; row < count; row++) {
            float[] stored = vectors[row].clone();
            for (int i = 0; (float16 || sentAsFloat16) && i < stored.length; i++) {
                stored[i] = Float.float16ToFloat(Float.floatToFloat16(stored[i]));
            }
            model.upsert(
                    expected.get(row),
                    stored,
                    fields.get(row),
                    new OrderStamp(entry.getStamps().getClock(), batch.position(row)));
        }
    }

    private void changeRows(TestEngine engine, CollectionId id, Random source) {
        RowChange change = RandomRowChanges.next(source, model, dimension);
        long clock = engine.engine().largestStamp() + 1;
        engine.change(id, model, new AttachmentChange.ChangeRows(change, clock));
    }

    /** Retries an earlier write, which must change nothing regardless of later writes. */
    private void retryEarlierWrite(TestEngine engine) {
        if (sent.isEmpty()) return;
        int which = random.nextInt(sent.size());
        Lsn before = engine.engine().lastLsn();
        assertThat(engine.apply(EntryType.WRITE_ROWS, sent.get(which)))
                .isEqualTo(results.get(which));
        assertThat(engine.engine().lastLsn()).isEqualTo(before);
        // Append the duplicate directly, as it could arrive from another member's log.
        engine.engine()
                .log()
                .append(
                        before.next(),
                        TestEngine.EPOCH,
                        EntryType.WRITE_ROWS_VALUE,
                        1,
                        sent.get(which).toByteString().asReadOnlyByteBuffer());
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> engine.engine().appliedLsn().equals(before.next()));
    }

    private void addExistingId(TestEngine engine, CollectionId id) {
        if (model.rows.isEmpty()) return;
        RowId existing = anyStored();
        var ids = new ArrayList<>(distinctIds(true));
        ids.remove(existing);
        ids.add(random.nextInt(ids.size() + 1), existing);
        var vectors = Stream.generate(this::vector).limit(ids.size()).toArray(float[][]::new);
        assertThatThrownBy(() -> engine.add(id, Ids.of(ids), vectors))
                .isInstanceOf(LynseException.class)
                .hasMessage("external id " + existing + " already exists");
    }

    private void mark(TestEngine engine, CollectionId id, boolean deleted) {
        var ids = new LinkedHashSet<>(distinctIds(false));
        if (!model.rows.isEmpty()) ids.add(anyStored());
        engine.setDeleted(id, Ids.of(List.copyOf(ids)), deleted);
        ids.forEach(row -> model.mark(row, deleted));
    }

    private void compareCopy(TestEngine engine, CollectionId id) {
        Path copy = temporary.resolve("copy");
        // Closing starts checkpoints, beside which only a pinned one can be copied.
        if (engine.engine().health().openCollectionsMax() <= 1) engine.engine().checkpoint();
        LiveCopy.of(engine.engine().directory(), copy);
        try (var copied = Engine.open(EngineSettings.of(copy))) {
            compare(copied, id);
        }
        delete(copy);
    }

    private void compare(Engine engine, CollectionId id) {
        if (gate.isHolding()) comparisonsDuringFlush++;
        // These two checks do not open a closed collection.
        assertThat(engine.stats(id, false).live()).isEqualTo(model.live().size());
        ModelChecksum.assertMatches(engine, id, model);
        var stats = engine.stats(id, true);
        assertThat(stats.rows()).isEqualTo(model.rows.size());
        assertThat(stats.tombstones()).isEqualTo(model.deleted().size());
        assertThat(stats.live()).isEqualTo(model.live().size());
        assertThat(stats.maxId()).isEqualTo(model.maxId());
        assertThat(stats.largestIntId()).isEqualTo(model.largestIntId);
        assertThat(stats.rowsEver()).isEqualTo(model.rowsEver);
        assertThat(stats.holdsTextIds()).isEqualTo(model.holdsTextIds);
        var names = new TreeSet<String>();
        model.rows.values().forEach(row -> names.addAll(row.fields().toMap().keySet()));
        assertThat(stats.fieldNames()).containsExactlyElementsOf(names);

        List<NaiveCollection.Row> ordered = model.inOrder();
        int n = random.nextInt(ordered.size() + 3);
        ModelAssertions.assertMatches(
                engine.read(id, new RowSelection.Head(n), true, true),
                ordered.subList(0, Math.min(n, ordered.size())));
        ModelAssertions.assertMatches(
                engine.read(id, new RowSelection.Tail(n), true, true),
                ordered.subList(Math.max(0, ordered.size() - n), ordered.size()));
        ModelAssertions.assertMatches(
                engine.read(id, new RowSelection.Deleted(), true, true), model.deleted());

        List<RowId> requested = distinctIds(false);
        for (int i = 0; i < 60 && !ordered.isEmpty(); i++) requested.add(anyStored());
        requested = requested.stream().distinct().toList();
        ModelAssertions.assertMatches(
                engine.read(id, new RowSelection.ById(Ids.of(requested)), true, true),
                found(requested));
        ModelAssertions.assertIdsAndStampsMatch(
                engine.read(id, new RowSelection.ById(Ids.of(requested)), false, false),
                found(requested));
        ModelAssertions.assertIdsAndStampsMatch(
                engine.read(id, new RowSelection.Head(n), false, false),
                ordered.subList(0, Math.min(n, ordered.size())));
        for (RowId row : requested) assertThat(engine.hasRow(id, row)).isEqualTo(model.has(row));
        if (dimension > 0 && !model.rows.isEmpty()) compareSearch(engine, id);
        compareFiltered(engine, id);
        if (random.nextBoolean()) {
            AttachmentAssertions.assertMatches(engine, id, model);
        } else {
            AttachmentAssertions.assertPagesMatch(engine, id, model);
        }
    }

    private List<NaiveCollection.Row> found(List<RowId> requested) {
        return requested.stream().filter(model::has).map(model.rows::get).toList();
    }

    private void compareSearch(Engine engine, CollectionId id) {
        var queries =
                Stream.generate(this::vector).limit(1 + random.nextInt(12)).toArray(float[][]::new);
        var options = new Query.Options(random.nextInt(30), true, 0);
        List<Hits> batch = engine.batchSearch(id, Vectors.of(queries), options);
        for (int q = 0; q < queries.length; q++) {
            ModelAssertions.assertMatches(batch.get(q), model, metric, queries[q], options);
        }
        ModelAssertions.assertMatches(
                engine.search(id, new Query(queries[0], options)),
                model,
                metric,
                queries[0],
                options);
        if (model.live().isEmpty()) return;
        List<NaiveCollection.Row> live = model.live();
        float threshold =
                ModelAssertions.score(
                        metric, queries[0], live.get(random.nextInt(live.size())).vector());
        var range = new Query.Options(1000, false, 0, OptionalDouble.of(threshold));
        ModelAssertions.assertMatches(
                engine.search(id, new Query(queries[0], range)), model, metric, queries[0], range);
    }

    /**
     * Compares filtered reads and searches. They cover rows in every part of the view, including
     * rows changed since the filter last ran.
     */
    private void compareFiltered(Engine engine, CollectionId id) {
        String text = List.copyOf(CONDITIONS.keySet()).get(random.nextInt(CONDITIONS.size()));
        Predicate<Map<String, @Nullable Object>> predicate =
                Objects.requireNonNull(CONDITIONS.get(text));
        var selected = model.copy();
        selected.rows.values().removeIf(row -> !predicate.test(row.fields().toMap()));
        var where = new Condition(text);
        ModelAssertions.assertMatches(
                engine.read(id, new RowSelection.Where(where), true, true), selected.inOrder());
        ModelAssertions.assertIdsAndStampsMatch(
                engine.read(id, new RowSelection.Where(where), false, false), selected.inOrder());
        if (dimension == 0 || model.rows.isEmpty()) return;
        var queries =
                Stream.generate(this::vector).limit(1 + random.nextInt(5)).toArray(float[][]::new);
        Query.Options options = new Query.Options(random.nextInt(30), true, 0).where(where);
        List<Hits> batch = engine.batchSearch(id, Vectors.of(queries), options);
        for (int q = 0; q < queries.length; q++) {
            ModelAssertions.assertMatches(batch.get(q), selected, metric, queries[q], options);
        }
    }

    private float[] vector() {
        return RandomRows.vector(random, dimension);
    }

    private List<RowId> distinctIds(boolean unknown) {
        var ids = RandomRows.distinctIds(random);
        if (unknown) ids.removeIf(model::has);
        return ids;
    }

    private RowId anyStored() {
        return List.copyOf(model.rows.keySet()).get(random.nextInt(model.rows.size()));
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
