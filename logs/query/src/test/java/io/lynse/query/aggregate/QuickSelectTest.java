package io.lynse.query.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.Random;

class QuickSelectTest {

    @ParameterizedTest(name = "magnitudes below {0}")
    @ValueSource(ints = {1, 3, 1_000})
    void selectsTheSameValuesAsSorting(int bound) {
        var random = new Random(bound);
        var values = new double[200];
        Arrays.setAll(values, _ -> (random.nextBoolean() ? 1.0 : -1.0) * random.nextInt(bound));
        Double[] sorted = Arrays.stream(values).boxed().sorted().toArray(Double[]::new);

        for (int rank = 0; rank < values.length - 1; rank++) {
            double[] copy = values.clone();
            Double selected = QuickSelect.select(copy, 0, copy.length, rank);
            Double next = QuickSelect.select(copy, rank + 1, copy.length, rank + 1);
            assertThat(new Double[] {selected, next})
                    .containsExactly(sorted[rank], sorted[rank + 1]);
        }
    }
}
