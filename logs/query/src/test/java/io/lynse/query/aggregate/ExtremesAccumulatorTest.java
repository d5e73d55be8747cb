package io.lynse.query.aggregate;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.syntax.AggregateCall;

import org.junit.jupiter.api.Test;

class ExtremesAccumulatorTest {
    @Test
    void distinguishesIntegersThatRoundToTheSameDouble() {
        var extremes = new ExtremesAccumulator(TableMemory.uncounted());
        long large = 1L << 60;
        for (long number : new long[] {large, -large, large + 1, -large - 1, large, 0})
            extremes.addLong(number);

        assertThat(extremes.result(new AggregateCall(AggregateCall.Kind.MIN, null, 0, "min")))
                .isEqualTo(-large - 1);
        assertThat(extremes.result(new AggregateCall(AggregateCall.Kind.MAX, null, 0, "max")))
                .isEqualTo(large + 1);
    }
}
