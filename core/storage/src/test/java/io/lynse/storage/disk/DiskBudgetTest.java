package io.lynse.storage.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;

class DiskBudgetTest {

    private static final Watermarks WATERMARKS = new Watermarks(200, 100);
    private static final Path FIRST = Path.of("first");
    private static final Path SECOND = Path.of("second");

    /** A disk of 1,000 bytes with a cache on it. */
    private static final class Disk implements DiskSpace, DiskBudget.Cache {
        long data;
        long cached;

        @Override
        public long freeBytes() {
            return totalBytes() - data - cached;
        }

        @Override
        public long totalBytes() {
            return 1000;
        }

        @Override
        public long bytes() {
            return cached;
        }

        @Override
        public void evict(long bytes) {
            cached -= Math.min(cached, bytes);
        }
    }

    private final Disk disk = new Disk();
    private final DiskBudget budget = new DiskBudget();

    @Test
    void twoReceiversCannotReserveTheSameSpace() {
        assertThat(budget.reserve(FIRST, () -> 600, disk, WATERMARKS)).isZero();
        assertThat(budget.reserve(SECOND, () -> 600, disk, WATERMARKS)).isEqualTo(300);

        budget.release(FIRST);

        assertThat(budget.reserve(SECOND, () -> 600, disk, WATERMARKS)).isZero();
    }

    @Test
    void writtenBytesAreNoLongerReserved() {
        assertThat(budget.reserve(FIRST, () -> 600 - disk.data, disk, WATERMARKS)).isZero();
        disk.data = 500;

        assertThat(budget.reserve(SECOND, () -> 300, disk, WATERMARKS)).isZero();
    }

    @Test
    void aReservationTakesSpaceFromTheCache() {
        budget.setCache(disk);
        disk.cached = 700;

        assertThat(budget.reserve(FIRST, () -> 600, disk, WATERMARKS)).isZero();

        assertThat(disk.cached).isEqualTo(180);
        assertThat(budget.cacheHeadroom(disk, WATERMARKS)).isZero();
    }

    @Test
    void theCacheShrinksUntilAFullDiskRecovers() {
        budget.setCache(disk);
        disk.cached = 500;
        disk.data = 450;

        budget.reclaim(disk, WATERMARKS);

        assertThat(WATERMARKS.next(DiskLevel.FULL, disk.freeBytes())).isEqualTo(DiskLevel.OK);
        assertThat(disk.cached).isEqualTo(330);
    }
}
