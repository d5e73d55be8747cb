package io.lynse.coordinator.shardclient.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.Metric;
import io.lynse.model.score.Objective;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.VectorScorer;

import org.junit.jupiter.api.Test;

import java.util.Collections;

class MessageMemoryTest {
    private final MemoryBudget heap = new MemoryBudget("heap", 4 << 20);
    private final RequestMemory memory = new RequestMemory(heap, MemoryBudget.unlimited());

    @Test
    void aLongFilterIsChargedForEachMessageUntilTheCallEnds() {
        var where = new Condition("a IN (1,'" + "x".repeat(Condition.CHARS_MAX) + "')");
        try (var _ = MessageMemory.ofFilter(where, 3, memory)) {
            assertThat(heap.usedBytes()).isEqualTo(6L * where.utf8Bytes());
        }
        assertThat(heap.usedBytes()).isZero();
    }

    @Test
    void everyRepetitionOfAnExampleIsCharged() {
        QueryVector example = new QueryVector.Dense(new float[1024]);
        var scorer =
                new VectorScorer(
                        null,
                        Metric.IP,
                        Collections.nCopies(1000, example),
                        new Objective.BestScore(1000));

        assertThatThrownBy(() -> MessageMemory.ofVectors(scorer, memory))
                .isInstanceOf(LynseException.class);
        assertThat(heap.usedBytes()).isZero();
    }
}
