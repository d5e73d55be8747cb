package io.lynse.engine;

import static io.lynse.engine.IndexedWorkload.BATCH_ROWS;
import static io.lynse.engine.IndexedWorkload.KEYS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.files.MappingBudget;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Tests an engine whose process is near its limit of memory mappings. */
@EnabledOnOs(OS.LINUX)
class MappingLimitIT {
    private final MappingBudget budget = MappingBudget.ofThisProcess();

    @TempDir Path directory;

    @AfterEach
    void restoreLimit() {
        budget.capLimit(Integer.MAX_VALUE);
    }

    @Test
    void segmentsStayWithinTheLimitAndReadableAcrossARestart() throws IOException {
        try (var test = new TestEngine(directory)) {
            int room = 200;
            restoreLimit();
            budget.capLimit((budget.usage().used() + room) * 5 / 4);
            var ids = new ArrayList<CollectionId>();
            for (int i = 0; i < 400; i++)
                ids.add(
                        test.create(
                                "c" + i,
                                1,
                                i % 2 == 0 ? ElementType.FLOAT32 : ElementType.FLOAT16));
            for (int row = 0; row < 4; row += 2) {
                for (CollectionId id : ids)
                    test.add(id, Ids.range(row, 2), new float[] {row + 1}, new float[] {row + 2});
                test.engine().flush();
            }
            // The other mappings of the JVM vary. All segments would need 800.
            assertThat(mappedFiles().size()).isLessThan(3 * room);
            test.reopen();

            assertThat(mappedFiles().size()).isLessThan(3 * room);
            for (CollectionId id : ids) assertThat(topScores(test, id)).containsExactly(4, 3, 2, 1);
        }
    }

    @Test
    void queriesScanUntilIndexFilesCanBeMapped() throws IOException {
        try (var test = new TestEngine(directory)) {
            CollectionId id = test.create("c");
            test.engine().indexes().stored(id).declare(KEYS);
            var workload = new IndexedWorkload(test, id, 1);
            workload.write(0, BATCH_ROWS);
            test.engine().flush();
            Map<String, Object> indexed = IndexedWorkload.answers(test.engine(), id, 1);

            budget.capLimit(1);
            test.reopen();
            test.engine().indexes().stored(id).declare(KEYS);
            assertThat(IndexedWorkload.answers(test.engine(), id, 1)).isEqualTo(indexed);
            assertThat(mappedFiles()).noneMatch(line -> line.endsWith(".index"));

            workload.write(BATCH_ROWS, BATCH_ROWS);
            workload.change();
            test.compact(id);
            test.engine().flush();
            await().until(() -> test.engine().indexes().progress(id).problem() != null);
            await().until(() -> mappedFiles().isEmpty());
            Map<String, Object> scanned = IndexedWorkload.answers(test.engine(), id, 2);

            restoreLimit();
            await().until(test.engine().indexes().stored(id)::isComplete);
            assertThat(test.engine().indexes().progress(id).problem()).isNull();
            test.reopen();
            assertThat(IndexedWorkload.answers(test.engine(), id, 2)).isEqualTo(scanned);
        }
    }

    @Test
    void aGraphFileThatCannotBeMappedIsReported() throws IOException {
        try (var test = new TestEngine(directory)) {
            budget.capLimit(1);
            CollectionId id = test.create("c");
            float[][] rows =
                    IntStream.rangeClosed(1, 2_100)
                            .mapToObj(row -> new float[] {row})
                            .toArray(float[][]::new);
            test.add(id, Ids.range(0, rows.length), rows);
            test.setIndex(id, "HNSW-IP", 16, 32);
            test.engine().indexes().built(id).join();

            assertThat(topScores(test, id)).containsExactly(2_100, 2_099, 2_098, 2_097);
            assertThat(test.engine().indexes().progress(id).problem()).isNotNull();
            await().until(() -> mappedFiles().isEmpty());
        }
    }

    private static float[] topScores(TestEngine test, CollectionId id) {
        var query = new Query(new float[] {1}, new Query.Options(4, false, 0));
        return test.engine().search(id, query).scores();
    }

    private List<String> mappedFiles() throws IOException {
        String prefix = directory.toRealPath() + "/";
        return Files.readAllLines(Path.of("/proc/self/maps")).stream()
                .filter(line -> line.contains(prefix))
                .toList();
    }
}
