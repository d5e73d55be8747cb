package io.lynse.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Lsn;
import io.lynse.testkit.disk.FaultyDisk;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Random;

class QuietLogTest extends FaultyDiskLogFixture {
    private static final int MIB = 1 << 20;
    private static final int SMALL = 260 << 10;
    private static final LogSettings SETTINGS =
            new LogSettings(2 * MIB, MIB, 4 * MIB, Duration.ofDays(1));

    private FaultyDisk files = new FaultyDisk();

    @BeforeEach
    void openWithLargeSegments() {
        log.close();
        log = open(files, SETTINGS);
    }

    private void write(int entries, int bytes) {
        for (int i = 0; i < entries; i++) log.sync(append(ONE, bytes)).join();
    }

    private List<Integer> fileSizes() {
        return files.list().stream().sorted().map(name -> files.bytes(name).length).toList();
    }

    private void trimAll() {
        trimTo(log.lastLsn().value() + 1);
        log.retention().releaseSpare();
    }

    @Test
    void aQuietLogKeepsOneSmallSegmentAndGrowsAgain() {
        assertThat(fileSizes()).containsExactly(SMALL);
        write(30, 50_000);
        trimAll();
        assertThat(fileSizes()).containsExactly(2 * MIB);

        assertThat(log.shrink()).isEqualTo(2 * MIB);
        trimAll();
        assertThat(fileSizes()).containsExactly(SMALL);

        write(30, 50_000);
        assertThat(fileSizes()).containsExactly(SMALL, 4 * SMALL, 2 * MIB);
    }

    @Test
    void aTrickleStaysInSmallSegments() {
        for (int interval = 0; interval < 10; interval++) {
            assertThat(log.shrink()).isZero();
            write(10, 10_000);
            trimAll();
            assertThat(fileSizes()).containsExactly(SMALL);
        }
    }

    @Test
    void theLargestFrameFitsAfterASmallSegment() {
        assertThat(log.shrink()).isZero();

        write(1, MIB);

        assertThat(entries(1)).hasSize(1);
        assertThat(fileSizes()).startsWith(SMALL, 4 * SMALL);
    }

    @Test
    void aTrickleThatIsNotTrimmedDoesNotAddASegmentInEachInterval() {
        for (int interval = 0; interval < 30; interval++) {
            int _ = log.shrink();
            write(2, 50_000);
        }

        assertThat(fileSizes()).hasSizeLessThan(8);
    }

    @Test
    void aPowerFailureDuringAShrinkLosesNoEntry() {
        for (int changes = 0; changes < 16; changes++) {
            write(6, 50_000);
            Lsn last = log.lastLsn();
            files.cutPowerAfter(changes);
            try {
                int _ = log.shrink();
                log.retention().trimTo(last.next(), RetentionLimits.DEFAULT);
            } catch (LogFailedException expected) {
                // The power has failed.
            }
            FaultyDisk survivor = files.afterPowerCut(new Random(changes));
            log.close();
            files = survivor;
            log = open(files, SETTINGS);

            assertThat(log.lastLsn()).isEqualTo(last);
            assertThat(log.lastEpoch()).isEqualTo(ONE);
            trimAll();
        }
    }
}
