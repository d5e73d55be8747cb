package io.lynse.streams.flush;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class MergeChoiceTest {

    @Test
    void mergesEightSmallSegmentsOfSimilarSize() {
        assertThat(MergeChoice.choose(new long[] {1, 1, 1, 1, 1, 1, 1}, 100, false)).isNull();
        assertThat(MergeChoice.choose(new long[] {50, 1, 1, 1, 1, 1, 1, 1}, 100, false)).isNull();
        assertThat(MergeChoice.choose(new long[] {50, 1, 1, 1, 1, 1, 1, 1, 1, 100}, 100, false))
                .isEqualTo(new MergeChoice(1, 9));
    }

    @Test
    void mergesAnyAdjacentSmallSegmentsOfAFinalBlock() {
        assertThat(MergeChoice.choose(new long[] {50, 1, 100, 1}, 100, true))
                .isEqualTo(new MergeChoice(0, 2));
        assertThat(MergeChoice.choose(new long[] {1, 100, 1}, 100, true)).isNull();
    }

    @Test
    void aDayOfCheckpointsLeavesFewSegmentsAndRewritesEachByteRarely() {
        var sizes = new ArrayList<Long>();
        long rewritten = 0;
        int checkpoints = 2880;
        for (int i = 0; i < checkpoints; i++) {
            sizes.add(1L);
            for (MergeChoice choice = choose(sizes); choice != null; choice = choose(sizes)) {
                List<Long> inputs = sizes.subList(choice.from(), choice.to());
                long merged = inputs.stream().mapToLong(Long::longValue).sum();
                inputs.clear();
                inputs.add(merged);
                rewritten += merged;
            }
            assertThat(sizes).hasSizeLessThan(MergeChoice.RUN_MAX);
        }
        assertThat(rewritten).isLessThan(10L * checkpoints);
    }

    private static @Nullable MergeChoice choose(List<Long> sizes) {
        return MergeChoice.choose(
                sizes.stream().mapToLong(Long::longValue).toArray(), Long.MAX_VALUE, false);
    }
}
