package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.IndexedWorkload;
import io.lynse.engine.TestEngine;
import io.lynse.files.MappingBudget;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.row.RowId;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Tests the background work of closed collections while no index file can be mapped. */
@EnabledOnOs(OS.LINUX)
class ReopenQueueIT {
    private static final int LIMIT = 1;
    private static final CollectionProperties INDEX =
            new CollectionProperties(new TreeMap<>(Map.of("lynse.index.n", "value")));

    @TempDir Path directory;

    @AfterEach
    void allowMappings() {
        MappingBudget.ofThisProcess().capLimit(Integer.MAX_VALUE);
    }

    @Test
    void lastingIndexProblemsBlockNoOtherCollectionAndAreRetried() {
        var settings =
                EngineSettings.builder(directory)
                        .openCollectionsMax(LIMIT)
                        .scrubBytesPerSecond(0)
                        .build();
        try (var test = new TestEngine(settings)) {
            CollectionId idle = test.create("idle");
            var ids =
                    IntStream.rangeClosed(0, EvictionPlan.ceiling(LIMIT))
                            .mapToObj(i -> createWithLargeSegment(test, "c" + i))
                            .toList();
            test.closeAllExcept(idle);
            var indexes = test.engine().indexes();
            MappingBudget.ofThisProcess().capLimit(1);

            indexes.declare(ids.stream().collect(Collectors.toMap(id -> id, _ -> INDEX)));
            // Requests open all but the last collection, which depends on the queue.
            for (CollectionId id : ids.subList(0, ids.size() - 1))
                test.engine().hasRow(id, RowId.of(0));

            await().untilAsserted(() ->
                    assertThat(ids).allMatch(id -> indexes.progress(id).problem() != null));
            test.closeAllExcept(idle);

            allowMappings();

            await().untilAsserted(() ->
                    assertThat(ids).noneMatch(id -> indexes.report(id).lacksFieldIndexes()));
        }
    }

    private static CollectionId createWithLargeSegment(TestEngine test, String name) {
        CollectionId id = test.create(name);
        new IndexedWorkload(test, id, 1).write(0, IndexedWorkload.BATCH_ROWS);
        test.engine().checkpoint();
        return id;
    }
}
