package io.lynse.engine.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class ReadLoadTest {

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private long nowNanos = Long.MAX_VALUE - SECOND; // The clock overflows during the test.
    private boolean loadsGraphs;
    private final ReadLoad load = new ReadLoad(8, () -> loadsGraphs, () -> nowNanos);

    @Test
    void isHighOnceReadsTakeAQuarterOfTheCores() {
        assertThat(load.isHigh()).isFalse();
        assertThat(afterOneSecondWithReads(2 * SECOND - 1_000)).isFalse();
        assertThat(afterOneSecondWithReads(2 * SECOND)).isTrue();
    }

    @Test
    void oneSlowReadInAShortSampleIsNoHighLoad() {
        nowNanos += 1_000;
        load.record(SECOND / 10);
        assertThat(load.isHigh()).isFalse();
        assertThat(afterOneSecondWithReads(0)).isFalse();
    }

    @Test
    void staysHighForAWhileAfterAGraphLoad() {
        loadsGraphs = true;
        assertThat(load.isHigh()).isTrue();
        loadsGraphs = false;
        nowNanos += ReadLoad.HOLD_TIME.toNanos() - 1;
        assertThat(load.isHigh()).isTrue();
        nowNanos++;
        assertThat(load.isHigh()).isFalse();
    }

    private boolean afterOneSecondWithReads(long readNanos) {
        load.record(readNanos);
        nowNanos += SECOND;
        return load.isHigh();
    }
}
