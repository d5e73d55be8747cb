package io.lynse.query.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SumAccumulatorTest {
    private static @Nullable Object result(AggregateCall.Kind function, double... values) {
        var sum = new SumAccumulator();
        for (double value : values) AccumulatorKind.of(function).addTo(sum, value, RowTime.UNUSED);
        return sum.result(new AggregateCall(function, null, 0, "result"));
    }

    @Test
    void onlyAnInfiniteSampleGivesAnInfiniteResult() {
        assertThat(result(AggregateCall.Kind.SUM, 1, Double.NEGATIVE_INFINITY, 2))
                .isEqualTo(Double.NEGATIVE_INFINITY);
        assertThat(result(AggregateCall.Kind.SUM, 1e308, 1e308, 1)).isNull();
        assertThat(result(AggregateCall.Kind.SUMSQ, 1e200, 1)).isNull();
    }
}
