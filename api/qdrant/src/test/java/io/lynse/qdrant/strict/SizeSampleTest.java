package io.lynse.qdrant.strict;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.row.RowId;
import io.lynse.qdrant.strict.SizeSample.Totals;

import org.junit.jupiter.api.Test;

class SizeSampleTest {
    private static final RowId NEXT = new RowId.TextId("next");

    @Test
    void theEstimateIsExactAfterAPassAndForgetsEarlierPasses() {
        SizeSample started = SizeSample.EMPTY.plus(new Totals(10, 80, 10), NEXT);
        assertThat(started.scaledTo(20)).isEqualTo(new Totals(20, 160, 20));

        SizeSample complete = started.plus(new Totals(10, 80, 9_000), null);
        assertThat(complete.scaledTo(20)).isEqualTo(new Totals(20, 160, 9_010));
        assertThat(complete.plus(new Totals(5, 40, 5), null).scaledTo(5))
                .isEqualTo(new Totals(5, 40, 5));
    }

    @Test
    void largePointsAreReadInSmallPages() {
        assertThat(SizeSample.EMPTY.plus(new Totals(1, 5_000_000, 0), NEXT).pagePoints()).isOne();
    }
}
