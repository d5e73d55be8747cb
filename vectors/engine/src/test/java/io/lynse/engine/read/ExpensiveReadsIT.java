package io.lynse.engine.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.Metric;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Each expensive read here would take many minutes on the engine's only core. */
@Timeout(120)
class ExpensiveReadsIT {

    private static final RequestMemory MEMORY = RequestMemory.unbounded();

    private TestEngine test;
    private Engine engine;
    private CollectionId small;

    @BeforeEach
    void open(@TempDir Path directory) {
        test = new TestEngine(EngineSettings.builder(directory).searchThreads(1).build());
        engine = test.engine();
        small = withText("small", "hello");
    }

    @AfterEach
    void close() {
        test.close();
    }

    @Test
    void oneRegularExpressionMatchPausesAndStops() {
        assertFilterPausesAndStops(
                "text REGEXP '" + "(a|aa){1000}b' OR text REGEXP '" + "a{1000}c'");
    }

    @Test
    void oneRowOfLikePatternsPausesAndStops() {
        String like = "text LIKE '%" + "a".repeat(990) + "b'";
        assertFilterPausesAndStops(String.join(" OR ", Collections.nCopies(200, like)));
    }

    @Test
    void aChangeOfCasePausesAndStops() {
        CollectionId id = withText("long", "Σ".repeat(1 << 19));

        assertPausesAndStops(deadline -> count(id, "LOWER(text) = 'x'", deadline));
    }

    @Test
    void aScanOfABatchPausesAndStops() {
        CollectionId id = test.create("vectors", 64, ElementType.FLOAT32);
        test.bulkAdd(id, new float[20_000][64]);
        var queries = Vectors.of(new float[20_000][64]);
        for (Metric metric : List.of(Metric.L1, Metric.IP)) {
            var options = new Query.Options(1, false, 0).withMetric(metric);
            assertPausesAndStops(
                    deadline -> engine.batchSearch(id, queries, options, MEMORY, deadline));
        }
    }

    @Test
    void theStringIdsOfABatchAreCharged() {
        CollectionId id = test.create("ids", 1, ElementType.FLOAT32);
        List<RowId> ids =
                IntStream.range(0, 100).mapToObj(row -> RowId.of("x".repeat(1_000) + row)).toList();
        test.add(id, Ids.of(ids), new float[100][1]);
        var budget = new MemoryBudget("heap", 8 << 20);

        try (var memory = new RequestMemory(budget, budget)) {
            assertThatThrownBy(() ->
                            engine.batchSearch(
                                    id,
                                    Vectors.of(new float[100][1]),
                                    new Query.Options(100, false, 0),
                                    memory,
                                    newQuery()))
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            refused ->
                                    assertThat(refused.error())
                                            .isInstanceOf(LynseError.PayloadTooLarge.class));
        }
    }

    @Test
    void aRegularExpressionWithManyEmptyGroupsDoesNotOverflowTheStack() {
        String pattern = "(?:()()()){1000}";

        assertThat(count(small, "text REGEXP '" + pattern + "'", newQuery())).isOne();
    }

    private void assertFilterPausesAndStops(String where) {
        CollectionId id = withText("long", "a".repeat(1 << 20));
        assertPausesAndStops(deadline -> count(id, where, deadline));
    }

    private void assertPausesAndStops(Consumer<Deadline> expensive) {
        var queries = new ArrayList<Deadline>();
        var results = new ArrayList<CompletableFuture<Void>>();
        for (int i = 0; i < 3; i++) {
            Deadline query = newQuery();
            queries.add(query);
            results.add(
                    CompletableFuture.runAsync(
                            () -> expensive.accept(query), Thread::startVirtualThread));
        }
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofMinutes(1))
                .until(() -> queries.stream().allMatch(query -> query.control().cpuNanos() > 50e6));

        assertThat(count(small, "text = 'hello'", newQuery())).isOne();

        assertThat(results).noneMatch(CompletableFuture::isDone);
        queries.forEach(
                query -> query.control().cancel(new LynseError.DeadlineExceeded("cancelled")));
        for (CompletableFuture<Void> result : results) {
            assertThatThrownBy(result::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            LynseException.class,
                            stopped ->
                                    assertThat(stopped.error())
                                            .isInstanceOf(LynseError.DeadlineExceeded.class));
        }
    }

    private CollectionId withText(String name, String text) {
        CollectionId id = test.create(name, 1, ElementType.FLOAT32);
        test.add(id, Ids.of(1), List.of(Fields.of(Map.of("text", text))), new float[1]);
        return id;
    }

    private long count(CollectionId id, String where, Deadline deadline) {
        var scope = new RowScope(new Condition(where), RowScope.Tombstones.EXCLUDE);
        return engine.count(id, scope, MEMORY, deadline);
    }

    private static Deadline newQuery() {
        return Deadline.after(Duration.ofHours(1)).controlledBy(new QueryControl());
    }
}
