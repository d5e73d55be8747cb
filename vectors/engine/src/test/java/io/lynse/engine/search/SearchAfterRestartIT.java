package io.lynse.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.TestEngine;
import io.lynse.engine.collection.Collection;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;
import io.lynse.model.search.Query;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Random;

class SearchAfterRestartIT {

    @Test
    void firstSearchWaitsForTheGraph(@TempDir Path directory) {
        var random = new Random(1);
        var rows = new float[3_000][8];
        for (float[] row : rows) {
            for (int i = 0; i < row.length; i++) row[i] = (float) random.nextGaussian();
        }
        try (var engine = new TestEngine(directory)) {
            CollectionId id = engine.create("c");
            engine.bulkAdd(id, rows);
            engine.setIndex(id, "HNSW-L2", 8, 32);
            engine.engine().indexes().built(id).join();
            engine.engine().checkpoint();

            Deadline wait = Deadline.after(Collection.GRAPH_WAIT_MAX);
            engine.reopen();
            var query = new Query(rows[7], new Query.Options(1, false, 0));
            assertThat(engine.engine().search(id, query).ids()).isEqualTo(Ids.of(7));
            assertThat(!engine.engine().indexes().isCold(id) || wait.passed()).isTrue();
        }
    }
}
