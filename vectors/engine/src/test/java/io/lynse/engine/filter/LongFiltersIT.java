package io.lynse.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.AttachmentChange;
import io.lynse.engine.TestEngine;
import io.lynse.engine.changes.LiveCopy;
import io.lynse.memory.RequestMemory;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.KeyPath;
import io.lynse.model.change.RowChange;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowDigest;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Query;
import io.lynse.wire.EntryWire;
import io.lynse.wire.IndexWire;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.IndexSetting;
import io.lynse.wire.v1.UpdateCollection;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The recall of a large tenant, and the replay of writes whose filters need format level 7. */
class LongFiltersIT {
    private static final int DIMENSION = 32;

    @TempDir Path directory;

    private final Random random = new Random(1);

    @Test
    void aLargeTenantHasFullRecallDespiteAPoorIndex() {
        int rows = 4_000;
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c");
            engine.add(
                    id,
                    Ids.range(0, rows),
                    fields(rows, row -> row % 20 == 0 ? "small" : "large"),
                    vectors(rows));
            IndexParameters oneList =
                    IndexParameters.of(
                            IndexMode.parse("IVF-L2").orElseThrow(),
                            Map.of("n_clusters", 16, "nprobe", 1));
            var index =
                    IndexSetting.newBuilder()
                            .setMode("IVF-L2")
                            .setParameters(IndexWire.message(oneList));
            engine.apply(
                    EntryType.UPDATE_COLLECTION,
                    UpdateCollection.newBuilder()
                            .setCollectionId(id.value())
                            .setIndex(index)
                            .build());
            assertThat(engine.engine().indexes().built(id).join().linked()).isEqualTo(rows);

            Query.Options ten = new Query.Options(10, false, 0);
            Query.Options plain = ten.where(new Condition("any_in('v', 'large')"));
            Query.Options tenant = ten.where(new Condition("tenant_in('v', 'large')"));
            int missed = 0;
            for (float[] query : vectors(10)) {
                Ids exact = engine.engine().search(id, new Query(query, plain.exactly())).ids();
                assertThat(engine.engine().search(id, new Query(query, tenant)).ids())
                        .isEqualTo(exact);
                if (!engine.engine().search(id, new Query(query, plain)).ids().equals(exact))
                    missed++;
            }
            assertThat(missed).as("searches in which the index misses a row").isPositive();
        }
    }

    @Test
    void aReplayGivesTheSameRows() {
        Ids all = Ids.range(0, 100);
        var even =
                new Condition(
                        IntStream.range(0, 100_000)
                                .mapToObj(n -> "'v" + 2 * n + "'")
                                .collect(Collectors.joining(",", "any_in('v',", ")")));
        var patch =
                new RowChange.Patch(
                        all,
                        List.of(new FieldChange.Set(KeyPath.ROOT, Fields.of(Map.of("even", true)))),
                        List.of(),
                        even);
        long digest = RowDigest.of(RowId.of(1), Fields.of(Map.of("v", "v1")).encoded(), 0);
        Path copy = directory.resolve("copy");
        CollectionId id;
        try (var engine = new TestEngine(directory.resolve("node"))) {
            id = engine.create("c");
            engine.add(id, all, fields(100, row -> "v" + row), vectors(100));
            var change = new AttachmentChange.ChangeRows(patch, 0);
            assertThatThrownBy(() ->
                            engine.apply(
                                    EntryType.PATCH_ROWS,
                                    change.message(id, TestEngine.requestId())))
                    .hasMessageContaining("upgrade the coordinator");
            engine.apply(change.type(), change.message(id, TestEngine.requestId()));
            for (String text :
                    List.of("has_digest(0, " + digest + ")", "even AND in_slice(0, 2)")) {
                var where = new Condition(text);
                engine.apply(
                        EntryType.DELETE_MATCHING_V2,
                        EntryWire.deleteMatching(id, all, where, TestEngine.requestId()));
            }
            LiveCopy.of(engine.engine().directory(), copy);
        }
        for (Path each : List.of(copy, directory.resolve("node"))) {
            try (var engine = new TestEngine(each)) {
                assertThat(count(engine, id, "even IS NULL")).isEqualTo(49);
                assertThat(count(engine, id, "even AND in_slice(0, 2)")).isZero();
                assertThat(count(engine, id, "even")).isPositive();
            }
        }
    }

    private static long count(TestEngine engine, CollectionId id, String where) {
        return engine.engine()
                .count(
                        id,
                        new RowScope(new Condition(where), RowScope.Tombstones.EXCLUDE),
                        RequestMemory.unbounded(),
                        Deadline.after(Duration.ofMinutes(5)));
    }

    private static List<@Nullable Fields> fields(int count, IntFunction<String> value) {
        var fields = new ArrayList<@Nullable Fields>();
        for (int row = 0; row < count; row++) fields.add(Fields.of(Map.of("v", value.apply(row))));
        return fields;
    }

    private float[][] vectors(int count) {
        var vectors = new float[count][DIMENSION];
        for (float[] vector : vectors) {
            for (int i = 0; i < DIMENSION; i++) vector[i] = (float) random.nextGaussian();
        }
        return vectors;
    }
}
