package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.RandomRows;
import io.lynse.engine.StoredFiles;
import io.lynse.engine.TestEngine;
import io.lynse.engine.multivector.MultivectorIndexKey;
import io.lynse.engine.read.PurgeScan;
import io.lynse.engine.sparse.SparseIndexKey;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.ContentChecksum;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.PurgeVectors;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** Purges a removed main vector step by step. */
class VectorPurgeIT {
    private static final int DIMENSION = 256;
    private static final int ROWS = 3_000;
    private static final RemovedVectors MAIN = RemovedVectors.main();

    @TempDir Path directory;

    /** One replica has a graph, and restarts after every step. The other has neither. */
    @ParameterizedTest
    @EnumSource(ElementType.class)
    void replicasWithDifferentSegmentsKeepEqualRows(ElementType elements) throws IOException {
        try (var primary = new TestEngine(directory.resolve("a"));
                var replica = open("b")) {
            CollectionId id = primary.create("rows", DIMENSION, elements);
            replica.create("rows", DIMENSION, elements);
            var random = new Random(1);
            float[][] vectors =
                    Stream.generate(() -> RandomRows.vector(random, DIMENSION))
                            .limit(ROWS)
                            .toArray(float[][]::new);
            var rows =
                    primary.entry(
                            id,
                            new RowBatch(
                                    WriteKind.ADD, Vectors.of(vectors), null, FieldBlock.NONE));
            List<TestEngine> both = List.of(primary, replica);
            both.forEach(each -> each.apply(EntryType.WRITE_ROWS, rows));
            replica.setIndex(id, "HNSW-L2", 4, 16);
            for (TestEngine each : both) {
                each.setDeleted(id, Ids.of(1, 2_000), true);
                each.apply(EntryType.REMOVE_VECTORS, DefinitionWire.message(id, MAIN.removal()));
            }
            // A write that was already in flight must survive in the new vector format.
            var late =
                    primary.entry(
                            id,
                            new RowBatch(
                                    WriteKind.ADD,
                                    Vectors.of(vectors[0], new float[DIMENSION], vectors[1]),
                                    null,
                                    FieldBlock.NONE));
            both.forEach(each -> each.apply(EntryType.WRITE_ROWS, late));
            assertThat(primary.engine().indexes().report(id).text()).startsWith("building");

            var scan = new PurgeScan(MAIN);
            int purged = 0;
            for (var batch = primary.engine().findUnpurged(id, scan);
                    !batch.isComplete();
                    batch = primary.engine().findUnpurged(id, scan)) {
                assertThat(batch.ids().size()).isLessThan(ROWS / 4);
                purged += batch.ids().size();
                var purge =
                        PurgeVectors.newBuilder()
                                .setCollectionId(id.value())
                                .setIds(Wire.ids(batch.ids()))
                                .addAllRemovedVectors(MAIN.keys())
                                .build();
                both.forEach(each -> each.apply(EntryType.PURGE_VECTORS, purge));
                replica.reopen();
                assertThat(checksum(replica, id)).isEqualTo(checksum(primary, id));
            }

            assertThat(purged).isEqualTo(ROWS + 3);
            assertThat(replica.engine().findUnpurged(id, new PurgeScan(MAIN)).isComplete())
                    .isTrue();
            assertThat(replica.engine().stats(id, false).rows()).isEqualTo(ROWS + 3);
            assertThat(replica.engine().stats(id, false).tombstones()).isEqualTo(2);

            // A merged segment can keep some replaced rows, so the bound is not close to zero.
            await().atMost(Duration.ofMinutes(2))
                    .ignoreExceptions()
                    .until(() -> bytes("b") < 1.5 * ROWS * DIMENSION);
        }
    }

    @Test
    void aRemovalDeletesTheIndexFilesOfItsVectors() throws IOException {
        try (var test = open("a")) {
            CollectionId id = test.create("rows");
            Fields large = Fields.of(Map.of("text", "word ".repeat(250_000)));
            test.add(id, Ids.range(0, 1), List.of(large), new float[] {1});
            test.engine().flush();
            var indexes = test.engine().indexes().stored(id);
            indexes.recordScan(SparseIndexKey.of("kept"), ROWS);
            indexes.recordScan(SparseIndexKey.of("s"), ROWS);
            indexes.recordScan(new MultivectorIndexKey("m", DIMENSION), ROWS);
            awaitIndexes(id, 3);

            for (var removed : List.of(RemovedVectors.sparse("s"), RemovedVectors.field("m")))
                test.apply(EntryType.REMOVE_VECTORS, DefinitionWire.message(id, removed.removal()));

            awaitIndexes(id, 1);
        }
    }

    private void awaitIndexes(CollectionId id, int count) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(
                                        StoredFiles.indexLabels(
                                                directory.resolve("a/collections/" + id)))
                                .hasSize(count));
    }

    private TestEngine open(String name) {
        return new TestEngine(
                EngineSettings.builder(directory.resolve(name))
                        .checkpointInterval(Duration.ofMillis(200))
                        .build());
    }

    private long bytes(String name) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(name + "/collections"))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    private static ContentChecksum checksum(TestEngine engine, CollectionId id) {
        return engine.engine()
                .generations()
                .checksum(id, RequestMemory.unbounded(), Deadline.after(Duration.ofHours(1)));
    }
}
