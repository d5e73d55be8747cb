package io.lynse.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

class DiskReserveTest {

    private static final long MIB = 1 << 20;

    @TempDir Path directory;

    private long free = 20 * MIB;
    private final DiskSpace disk =
            new DiskSpace() {
                @Override
                public long freeBytes() {
                    return free;
                }

                @Override
                public long totalBytes() {
                    return 32 * MIB;
                }
            };
    private DiskReserve reserve;

    @BeforeEach
    void fill() {
        reserve = new DiskReserve(directory, disk);
        reserve.check();
    }

    @AfterEach
    void close() {
        reserve.close();
    }

    @Test
    void leavesNoFileForBackupsOrOtherReleases() {
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aFullDiskGetsOneHalfAndADropTheOther() {
        free = 0;
        reserve.check();
        reserve.check();
        assertThat(reserve.releasedBytes()).isEqualTo(MIB);

        reserve.releaseForDrop(false, free);
        assertThat(reserve.releasedBytes()).isEqualTo(2 * MIB);
    }

    @Test
    void anOrdinaryDropReleasesNothing() {
        reserve.releaseForDrop(false, free);
        assertThat(reserve.releasedBytes()).isZero();
    }

    @Test
    void aStalledLogGetsTheSpaceForALimitedTime() {
        reserve.releaseForDrop(true, free);
        for (int i = 0; i < DiskReserve.CHECKS_BEFORE_REFILL; i++) reserve.check();
        assertThat(reserve.releasedBytes()).isEqualTo(2 * MIB);

        reserve.check();
        assertThat(reserve.releasedBytes()).isZero();
    }

    @Test
    void newDataCannotUseReleasedSpace() {
        var budget = new DiskBudget();
        budget.setDropReserve(reserve);
        try (var guard =
                new DiskGuard(
                        disk, new Watermarks(MIB, MIB), budget, () -> {}, () -> {}, (_, _) -> {})) {
            guard.makeRoomForDrop(true);
            free = 2 * MIB;
            guard.checkFreeSpace();

            assertThat(guard.rejectionFor(1)).isNotNull();
            assertThat(guard.isExhausted()).isTrue();
        }
    }
}
