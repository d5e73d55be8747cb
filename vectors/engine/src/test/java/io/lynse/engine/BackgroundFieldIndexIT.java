package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.cache.SegmentIndexCache;
import io.lynse.engine.index.hnsw.IndexState;
import io.lynse.model.CollectionId;
import io.lynse.model.ElementType;
import io.lynse.model.Ids;
import io.lynse.model.field.Fields;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;

/** Tests which collections of an engine get field indexes without a filter that needs them. */
class BackgroundFieldIndexIT {

    private static final int ROWS_WITH_FIELDS = 300;

    private final HnswFixture fixture = new HnswFixture();

    @Test
    void aCollectionIsSkippedDuringItsFirstGraphBuild(@TempDir Path directory) {
        var settings = EngineSettings.of(directory);
        try (var resources = new EngineResources(settings);
                var test = new TestEngine(settings, resources)) {
            SegmentIndexCache indexes = resources.segmentIndexes;
            CollectionId building = fixture.createWithSlowBuild(test);
            addSegmentWithFields(test, building);
            // The indexes of a later write show that the indexer has checked both collections.
            CollectionId flat = test.create("flat", HnswFixture.DIMENSION, ElementType.FLOAT32);
            addSegmentWithFields(test, flat);
            await().until(() -> indexes.bytes() > 0);

            test.drop(flat);

            await().until(() -> indexes.pending() == 0 && indexes.bytes() == 0);
            assertThat(test.engine().indexState(building).phase())
                    .isEqualTo(IndexState.Phase.BUILDING);

            test.setIndex(building, null);

            await().until(() -> indexes.bytes() > 0);
        }
    }

    private void addSegmentWithFields(TestEngine test, CollectionId id) {
        test.add(
                id,
                Ids.range(HnswFixture.ROWS, ROWS_WITH_FIELDS),
                Collections.nCopies(ROWS_WITH_FIELDS, Fields.of(Map.of("section", "libs"))),
                fixture.vectors(ROWS_WITH_FIELDS));
        test.engine().flush();
    }
}
