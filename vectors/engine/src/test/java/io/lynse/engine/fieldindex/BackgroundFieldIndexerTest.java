package io.lynse.engine.fieldindex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.ScratchRows;
import io.lynse.engine.cache.SegmentIndexCache;
import io.lynse.engine.memtable.ReadView;
import io.lynse.engine.memtable.SegmentView;
import io.lynse.model.field.Fields;
import io.lynse.storage.resource.TaskPool;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

class BackgroundFieldIndexerTest {

    @Test
    void indexesShortFieldsOnceWritesAndReadsPause(@TempDir Path directory) throws IOException {
        Fields fields =
                Fields.of(Map.of("n", 1, "meta", Map.of("source", "a"), "body", "x".repeat(200)));
        var readLoadHigh = new AtomicBoolean();
        try (var indexes = new SegmentIndexCache(16 << 20);
                var rows = new ScratchRows(directory);
                var indexer =
                        new BackgroundFieldIndexer(
                                () -> List.of(ScratchRows.ID),
                                _ -> rows.view(),
                                indexes,
                                readLoadHigh::get,
                                TaskPool.fixed("test", 1).exclusiveGroup())) {
            indexer.check();
            rows.upsert(0, Collections.nCopies(300, fields), 1);
            rows.flush();
            indexer.check();
            assertThat(indexes.pending() + indexes.bytes()).isZero();

            readLoadHigh.set(true);
            indexer.check();
            assertThat(indexes.pending() + indexes.bytes()).isZero();

            readLoadHigh.set(false);
            indexer.check();
            await().pollInterval(Duration.ofMillis(2))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> indexes.pending() == 0);
            try (ReadView view = rows.view()) {
                SegmentView segment = view.segments().getFirst();
                assertThat(indexes.find(segment, key("n"))).isNotNull();
                assertThat(indexes.find(segment, key("meta", "source"))).isNotNull();
                assertThat(indexes.find(segment, key("body"))).isNull();
            }
        }
    }

    @Test
    void prefersFrequentFieldsUpToTheLimit() {
        var sample = new FieldSample();
        var wide = new HashMap<String, Integer>();
        for (int field = 0; field < 40; field++) wide.put("f" + field, field);
        sample.add(wide);
        sample.add(Map.of("f33", 1));
        assertThat(sample.pathsToIndex())
                .hasSize(FieldSample.INDEXED_PATHS_MAX)
                .startsWith(FieldPath.of("f33"));
    }

    private static FieldIndexKey key(String... keys) {
        return new FieldIndexKey(FieldPath.of(keys));
    }
}
