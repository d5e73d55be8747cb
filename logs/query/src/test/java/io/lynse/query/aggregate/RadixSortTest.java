package io.lynse.query.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.Random;

class RadixSortTest {
    /** The extremes give the other numbers the same high bits, so that runs remain to be sorted. */
    @ParameterizedTest
    @ValueSource(ints = {1, 12, 22, 23, 45, 64})
    void sortsNumbersOfAnyWidthWithAndWithoutExtremes(int bits) {
        var random = new Random(Long.getLong("lynse.seed", 1));
        for (int extremes = 0; extremes <= 3; extremes++) {
            var numbers = new long[1_500];
            Arrays.setAll(numbers, _ -> random.nextLong() >> (Long.SIZE - bits));
            long[] outliers = {Long.MAX_VALUE, Long.MIN_VALUE, 1L << 35};
            System.arraycopy(outliers, 0, numbers, 700, extremes);
            long[] expected = numbers.clone();
            Arrays.sort(expected);

            RadixSort.sort(numbers);

            assertThat(numbers).isEqualTo(expected);
        }
    }
}
