package io.lynse.shard.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.backend.Backend;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadCall;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.HybridClock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.FacetCounter;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.ValueCount;
import io.lynse.model.search.ValueOrder;
import io.lynse.shard.membership.NodeMembership;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/** Tests facets and ordered rows on a standalone node, in memtables and in indexed segments. */
class StandaloneValuesIT {
    private static final CollectionName NAME = new CollectionName("docs", "articles");

    @TempDir Path directory;

    private final RequestMemory memory = RequestMemory.unbounded();
    private Engine engine;
    private Backend backend;

    @BeforeEach
    void create() throws IOException {
        engine = Engine.open(EngineSettings.builder(directory).warmUp(false).build());
        var membership = NodeMembership.open(engine.directory(), engine.nodeId(), false);
        backend =
                EngineBackend.create(
                        engine,
                        membership,
                        new HybridClock(System::currentTimeMillis),
                        CollectionLimits.NONE,
                        () -> {});
        backend.catalog().createDatabase("docs", false, deadline());
        backend.catalog()
                .openCollection(
                        NAME, new CollectionSpec(1, ElementType.FLOAT32, null), true, deadline());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void aFacetCountsEachLiveRowOncePerDistinctElement() {
        put(1, "replaced");
        put(2, "deleted");
        put(3, List.of("b", "b", 5, 5.0, List.of("inner")));
        engine.checkpoint();
        put(1, List.of("😀", "\uffff", true, 5, "5"));
        put(4, "b");
        backend.writes().setDeleted(NAME, Ids.of(2), true, null, deadline());
        beforeAndAfterCheckpoint(() -> {
            assertThat(facet("a.v", null, 10))
                    .containsExactly(
                            new ValueCount("b", 2),
                            new ValueCount(5L, 2),
                            new ValueCount("5", 1),
                            new ValueCount("\uffff", 1),
                            new ValueCount("😀", 1),
                            new ValueCount(true, 1));
            assertThat(facet("a.v", new Condition("has_id(2, 3)"), 1))
                    .containsExactly(new ValueCount("b", 1));
            assertThat(facet("a.missing", null, 1)).isEmpty();
        });
    }

    @Test
    void aRowIsOrderedOncePerDistinctNumber() {
        long large = (1L << 53) + 1;
        put(1, 0);
        put(2, -1);
        put(5, List.of(2, 2.0, 7.5, "1", true));
        put(3, 2.0);
        put(6, large);
        engine.checkpoint();
        put(1, List.of(2, 0x1p53));
        put(4, "no number");
        backend.writes().setDeleted(NAME, Ids.of(2), true, null, deadline());
        beforeAndAfterCheckpoint(() -> {
            assertThat(numbers(false, null, 10))
                    .containsExactly(
                            row(1, 2L),
                            row(3, 2.0),
                            row(5, 2L),
                            row(5, 7.5),
                            row(1, 0x1p53),
                            row(6, large));
            assertThat(numbers(false, 2L, 2)).containsExactly(row(1, 2L), row(3, 2.0));
            assertThat(numbers(true, 7.5, 3)).containsExactly(row(5, 7.5), row(5, 2L), row(3, 2.0));
            assertThat(numbers(false, large, 10)).containsExactly(row(6, large));
            assertThat(numbers(true, 1L, 10)).isEmpty();
        });
    }

    @Test
    void timesAreOrderedInMicroseconds() {
        put(1, "1970-01-01T01:00:00.000002999+01:00");
        put(2, List.of("1970-01-01 00:00:00.000002", "1969-12-31T23:59:59.5Z", 1, "today"));
        put(3, "1970-01-01");
        var order = new ValueOrder("a.v", ValueOrder.Kind.TIME, false, null);
        beforeAndAfterCheckpoint(() ->
                assertThat(orderBy(order, new Condition("NOT has_id(3)"), 10))
                        .containsExactly(row(2, -500_000L), row(1, 2L), row(2, 2L)));
    }

    @Test
    void rejectsInvalidArgumentsAndTooManyValues() {
        assertInvalid("path", () -> facet("a..v", null, 1));
        assertInvalid("limit", () -> facet("a.v", null, 0));
        assertInvalid("limit", () -> numbers(false, null, 0));
        assertInvalid("from", () -> numbers(false, Double.NaN, 1));
        put(1, LongStream.range(0, FacetCounter.VALUES_MAX).boxed().toList());
        put(2, -1);
        assertInvalid("path", () -> facet("a.v", null, 1));
        assertThat(facet("a.v", new Condition("has_id(1)"), 1))
                .containsExactly(new ValueCount(0L, 1));
    }

    private void beforeAndAfterCheckpoint(Runnable assertions) {
        assertions.run();
        engine.checkpoint();
        assertions.run();
    }

    private void put(long id, Object value) {
        var fields = FieldBlock.of(List.of(Fields.of(Map.of("a", Map.of("v", value)))));
        var batch = new RowBatch(WriteKind.UPSERT, Vectors.of(new float[] {1}), Ids.of(id), fields);
        backend.writes().write(NAME, batch, null, memory, deadline());
    }

    private List<ValueCount> facet(String path, @Nullable Condition where, int limit) {
        return backend.values()
                .facet(NAME, path, where, limit, ReadCall.defaults(memory, deadline()));
    }

    private List<OrderedId> numbers(boolean descending, @Nullable Number from, int limit) {
        return orderBy(
                new ValueOrder("a.v", ValueOrder.Kind.NUMBER, descending, from), null, limit);
    }

    private List<OrderedId> orderBy(ValueOrder order, @Nullable Condition where, int limit) {
        return backend.values()
                .orderBy(NAME, order, where, limit, ReadCall.defaults(memory, deadline()));
    }

    private static OrderedId row(long id, Number value) {
        return new OrderedId(RowId.of(id), value);
    }

    private static Deadline deadline() {
        return Deadline.after(Duration.ofMinutes(1));
    }

    private static void assertInvalid(String field, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown ->
                                assertThat(thrown.error())
                                        .isInstanceOfSatisfying(
                                                LynseError.InvalidArgument.class,
                                                invalid ->
                                                        assertThat(invalid.field())
                                                                .isEqualTo(field)));
    }
}
