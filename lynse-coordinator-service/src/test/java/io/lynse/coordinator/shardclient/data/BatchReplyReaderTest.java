package io.lynse.coordinator.shardclient.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Hits;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.BatchSearchReply;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;

class BatchReplyReaderTest {

    @Test
    void decodesEachResultAndChargesTheObjectsOfStringIds() throws IOException {
        Ids ids = Ids.of(Collections.nCopies(1_000, RowId.of("a")));
        BatchSearchReply reply =
                BatchSearchReply.newBuilder()
                        .addResults(Wire.hits(Hits.NONE))
                        .addResults(Wire.hits(new Hits(ids, new float[1_000], FieldBlock.NONE)))
                        .setHoldsTextIds(true)
                        .build();
        var budget = new MemoryBudget("heap", 1 << 20);

        try (var memory = new RequestMemory(budget, budget)) {
            GroupHits read =
                    BatchReplyReader.read(ByteBuffer.wrap(reply.toByteArray()), memory, Wire::hits);

            assertThat(read.results()).extracting(Hits::ids).containsExactly(Ids.NONE, ids);
            assertThat(read.holdsTextIds()).isTrue();
            assertThat(budget.usedBytes()).isGreaterThan(64 * 1_000);
        }
    }
}
