package io.lynse.engine.vector.hnsw;

import static io.lynse.engine.vector.hnsw.HnswFixture.K;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.TestEngine;
import io.lynse.engine.vector.graph.LoadedGraph;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.SearchProfile;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.search.Query;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** A small graph beside a large one gets a narrow search, unless it has many of the best rows. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MinorGraphIT {
    private static final int OLD_ROWS = 20_000;
    private static final int NEW_ROWS = 4_000;

    /** The first new rows are far from all old ones. */
    private static final int DISTANT_ROWS = 100;

    private final HnswFixture fixture = new HnswFixture();
    private final float[][] added = fixture.vectors(NEW_ROWS);
    private final float[][] queries = fixture.vectors(100);
    private TestEngine engine;
    private CollectionId id;

    @BeforeAll
    void load(@TempDir Path directory) {
        engine = new TestEngine(directory);
        id = engine.create("c", HnswFixture.DIMENSION, ElementType.FLOAT32);
        engine.add(id, Ids.range(0, OLD_ROWS), fields(OLD_ROWS), fixture.vectors(OLD_ROWS));
        HnswFixture.build(engine, id, "HNSW-L2");
        for (int i = 0; i < DISTANT_ROWS; i++) added[i][0] += 30;
        engine.add(id, Ids.range(OLD_ROWS, NEW_ROWS), fields(NEW_ROWS), added);
        engine.engine().checkpoint();
        await().until(() -> engine.engine().indexes().progress(id).linked() == OLD_ROWS + NEW_ROWS);
    }

    private static List<@Nullable Fields> fields(int rows) {
        return IntStream.range(0, rows)
                .<@Nullable Fields>mapToObj(row -> Fields.of(Map.of("n", row % 10)))
                .toList();
    }

    @AfterAll
    void close() {
        engine.close();
    }

    /** With a filter and an explicit beam, the small graph is scanned. */
    @ParameterizedTest
    @CsvSource({",97", "n > 0,50"})
    void aSearchReadsLessThanWithAnExplicitBeamAndKeepsItsRecall(
            @Nullable String filter, int percentMax) {
        long automatic = 0;
        long full = 0;
        long found = 0;
        for (float[] vector : queries) {
            Query.Options options = options(filter, 0);
            automatic += rowsRead(new Query(vector, options));
            full += rowsRead(new Query(vector, options(filter, LoadedGraph.BEAM)));
            Ids near = engine.engine().search(id, new Query(vector, options)).ids();
            Ids exact = engine.engine().search(id, new Query(vector, options.exactly())).ids();
            found += near.toList().stream().filter(exact.toList()::contains).count();
        }

        assertThat(automatic).isLessThan(full * percentMax / 100);
        assertThat(found).isGreaterThan(98 * K);
    }

    private static Query.Options options(@Nullable String filter, int beam) {
        var options = new Query.Options(K, false, beam);
        return filter == null ? options : options.where(new Condition(filter));
    }

    @Test
    void everyNewRowIsFoundByItsOwnVector() {
        for (int i = 0; i < NEW_ROWS; i++) {
            Ids found = engine.engine().search(id, HnswFixture.nearest(added[i], K)).ids();
            assertThat(found.toList()).startsWith(Ids.range(OLD_ROWS + i, 1).toList().getFirst());
        }
    }

    @Test
    void allHitsCanComeFromTheSmallGraph() {
        for (int i = 0; i < DISTANT_ROWS; i++) {
            Ids found = engine.engine().search(id, HnswFixture.nearest(added[i], K)).ids();
            assertThat(found.toList())
                    .hasSize(K)
                    .isSubsetOf(Ids.range(OLD_ROWS, DISTANT_ROWS).toList());
        }
    }

    private long rowsRead(Query query) {
        var control = new QueryControl();
        control.startProfile();
        engine.engine()
                .search(
                        id,
                        query,
                        RequestMemory.unbounded(),
                        Deadline.after(Duration.ofMinutes(1)).controlledBy(control));
        List<SearchProfile.Step> steps =
                Objects.requireNonNull(control.profile()).steps().stream()
                        .filter(step -> step.operation().equals("dense"))
                        .toList();
        assertThat(steps.stream().mapToLong(SearchProfile.Step::parts).sum()).isGreaterThan(1);
        return steps.stream().mapToLong(SearchProfile.Step::rowsRead).sum();
    }
}
