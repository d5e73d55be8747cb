package io.lynse.engine.vector.kernels;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.lucene.util.FixedBitSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;

class RowBatchesTest {

    private final Random random = new Random(Long.getLong("lynse.seed", 1));

    @ParameterizedTest
    @ValueSource(ints = {1, 63, 64, 65, 128, 1_000})
    void listsTheSelectedLiveRowsInOrder(int rows) {
        assertThat(list(new RowBatches(rows, null, null)))
                .isEqualTo(IntStream.range(0, rows).toArray());
        for (double share : new double[] {0, 0.01, 0.5, 0.73, 0.97, 1}) {
            FixedBitSet selected = bits(rows, share);
            FixedBitSet live = bits(rows, 0.75);
            assertThat(list(new RowBatches(rows, selected, null)))
                    .isEqualTo(IntStream.range(0, rows).filter(selected::get).toArray());
            assertThat(list(new RowBatches(rows, null, selected)))
                    .isEqualTo(IntStream.range(0, rows).filter(selected::get).toArray());
            assertThat(list(new RowBatches(rows, selected, live)))
                    .isEqualTo(
                            IntStream.range(0, rows)
                                    .filter(selected::get)
                                    .filter(live::get)
                                    .toArray());
        }
    }

    private FixedBitSet bits(int rows, double share) {
        var bits = new FixedBitSet(rows);
        IntStream.range(0, rows).filter(_ -> random.nextDouble() < share).forEach(bits::set);
        return bits;
    }

    private static int[] list(RowBatches batches) {
        var batch = new int[RowBatches.CAPACITY];
        IntStream.Builder rows = IntStream.builder();
        for (int count = batches.next(batch); count > 0; count = batches.next(batch)) {
            Arrays.stream(batch, 0, count).forEach(rows);
        }
        return rows.build().toArray();
    }
}
