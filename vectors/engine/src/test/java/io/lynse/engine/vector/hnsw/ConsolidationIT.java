package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.TestEngine;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.SearchProfile;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Searches of a collection with rewritten rows cause a merge, after which they read less. */
class ConsolidationIT {
    private static final int ROWS = 8_400;
    private static final int REWRITTEN = ROWS / 8;
    private static final int M = 8;
    private static final int EF_CONSTRUCTION = 32;
    private static final String FIELD = "f";

    @TempDir Path directory;

    private final HnswFixture fixture = new HnswFixture();
    private final float[][] vectors = fixture.vectors(ROWS);
    private TestEngine engine;
    private CollectionId id;
    private boolean isNamed;

    @BeforeEach
    void open() {
        engine = new TestEngine(directory);
        id = engine.create("c", HnswFixture.DIMENSION, ElementType.FLOAT32);
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @ParameterizedTest
    @CsvSource({"false,", "true, row >= 100"})
    void searchesRecoverFromRewrites(boolean named, @Nullable String filter) {
        isNamed = named;
        var top = new Query.Options(HnswFixture.K, false, 0);
        Query.Options options = filter == null ? top : top.where(new Condition(filter));
        Query query = new Query(vectors[0], options);
        load();
        List<SearchProfile.Step> fresh = steps(query);
        write(REWRITTEN);
        engine.engine().checkpoint();
        long builds = builds();
        List<SearchProfile.Step> fragmented = steps(query);
        assertThat(parts(fresh)).isOne();
        assertThat(parts(fragmented)).isGreaterThan(1);

        // The merge costs about as much as 4,000 searches waste.
        for (int i = 0; i < 2_000; i++) search(query, QueryControl.NONE);
        assertThat(builds()).isEqualTo(builds);
        for (int i = 0; i < 6_000 && builds() == builds; i++) search(query, QueryControl.NONE);

        await().until(() -> builds() > builds);
        await().until(() -> engine.engine().indexes().progress(id).linked() == ROWS);
        assertThat(builds()).isEqualTo(builds + 1);
        List<SearchProfile.Step> merged = steps(query);
        assertThat(parts(merged)).isOne();
        assertThat(rowsRead(fragmented)).isGreaterThan(rowsRead(merged));
        assertThat(rowsRead(merged)).isLessThanOrEqualTo(rowsRead(fresh) * 5 / 4);
        assertThat(search(query, QueryControl.NONE).ids().toList())
                .isEqualTo(
                        search(new Query(vectors[0], options.exactly()), QueryControl.NONE)
                                .ids()
                                .toList());
    }

    private void load() {
        write(ROWS);
        IndexMode mode = IndexMode.parse("HNSW-L2").orElseThrow();
        if (isNamed) {
            var field =
                    new VectorField(
                            FIELD,
                            HnswFixture.DIMENSION,
                            ElementType.FLOAT32,
                            IndexMode.flat(mode.metric()),
                            IndexParameters.NONE);
            apply(new AttachmentChange.Define(field, false));
            apply(
                    new AttachmentChange.Named(
                            field, Ids.range(0, ROWS).toList(), Arrays.asList(vectors)));
            apply(
                    new AttachmentChange.Define(
                            field.withIndex(
                                    mode,
                                    IndexParameters.of(
                                            mode,
                                            Map.of("m", M, "ef_construction", EF_CONSTRUCTION))),
                            true));
        } else {
            engine.setIndex(id, mode.text(), M, EF_CONSTRUCTION);
        }
        await().until(() -> engine.engine().indexes().progress(id).linked() == ROWS);
        await().until(() ->
                engine.engine().indexes().progress(id).phase() == IndexState.Phase.READY);
    }

    /** An upsert keeps the named vector of its row. */
    private void write(int rows) {
        List<@Nullable Fields> fields =
                IntStream.range(0, rows)
                        .<@Nullable Fields>mapToObj(row -> Fields.of(Map.of("row", row, "n", rows)))
                        .toList();
        engine.upsert(id, Ids.range(0, rows), fields, Arrays.copyOf(vectors, rows));
    }

    private void apply(AttachmentChange change) {
        engine.apply(change.type(), change.message(id, TestEngine.requestId()));
    }

    private long builds() {
        return engine.engine().indexes().builds().started();
    }

    private Hits search(Query query, QueryControl control) {
        Deadline deadline = Deadline.after(Duration.ofMinutes(1)).controlledBy(control);
        RequestMemory memory = RequestMemory.unbounded();
        return isNamed
                ? engine.engine().searchVectorField(id, FIELD, query, memory, deadline)
                : engine.engine().search(id, query, memory, deadline);
    }

    private List<SearchProfile.Step> steps(Query query) {
        var control = new QueryControl();
        control.startProfile();
        search(query, control);
        return Objects.requireNonNull(control.profile()).steps().stream()
                .filter(step -> step.operation().equals("dense"))
                .toList();
    }

    private static long parts(List<SearchProfile.Step> steps) {
        return steps.stream().mapToLong(SearchProfile.Step::parts).sum();
    }

    private static long rowsRead(List<SearchProfile.Step> steps) {
        return steps.stream().mapToLong(SearchProfile.Step::rowsRead).sum();
    }
}
