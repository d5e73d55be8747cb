package io.lynse.shard.upload;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.UploadReport;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;

class UploadScheduleTest {
    private final UploadSchedule schedule = new UploadSchedule(Duration.ofMinutes(1), at(0));

    @Test
    void aGroupWithoutAKnownRestorePointUploadsAtOnce() {
        assertThat(schedule.isDue(at(0))).isTrue();
        assertThat(report(0)).isEqualTo(new UploadReport("store", 1, 2, null, ""));
    }

    @Test
    void anIdleGroupIsNeverDueAndHasAgeZero() {
        uploaded(5, 0);
        schedule.observe(new Lsn(5), at(999));
        assertThat(schedule.isDue(at(999))).isFalse();
        assertThat(report(999)).isEqualTo(new UploadReport("store", 0, 2, Duration.ZERO, ""));
    }

    @Test
    void anIdleGroupChecksItsRestorePointEveryTenIntervals() {
        uploaded(5, 0);
        assertThat(schedule.isCheckDue(at(599))).isFalse();
        assertThat(schedule.isCheckDue(at(600))).isTrue();
        schedule.onCheck(at(600));
        assertThat(schedule.isCheckDue(at(1199))).isFalse();
    }

    @Test
    void uploadsAreAnIntervalApartUnlessRequested() {
        uploaded(5, 0);
        schedule.observe(new Lsn(6), at(10));
        schedule.observe(new Lsn(7), at(20));
        assertThat(schedule.isDue(at(59))).isFalse();
        assertThat(schedule.isDue(at(60))).isTrue();
        assertThat(report(60).restorePointAge()).isEqualTo(Duration.ofSeconds(50));
        schedule.request();
        assertThat(schedule.isDue(at(21))).isTrue();
    }

    @Test
    void aWriteDuringAnUploadCountsFromItsStart() {
        schedule.onCovered(new Lsn(5), new Lsn(6), at(10), true);
        assertThat(report(25).restorePointAge()).isEqualTo(Duration.ofSeconds(15));
    }

    @Test
    void anInheritedRestorePointCountsFromItsOwnTime() {
        schedule.onOutdated(Instant.ofEpochSecond(100), Instant.ofEpochSecond(140), at(0));
        assertThat(report(2).restorePointAge()).isEqualTo(Duration.ofSeconds(42));
    }

    @Test
    void theBackoffDoublesUpToThirtySeconds() {
        for (int seconds : new int[] {1, 2, 4, 8, 16, 30, 30}) {
            schedule.onFailure("down", at(0));
            assertThat(schedule.isDue(at(seconds) - 1)).isFalse();
            assertThat(schedule.isDue(at(seconds))).isTrue();
        }
        uploaded(5, 40);
        assertThat(schedule.isFailing()).isFalse();
    }

    private void uploaded(long lsn, long second) {
        schedule.onCovered(new Lsn(lsn), new Lsn(lsn), at(second), true);
    }

    private UploadReport report(long second) {
        return schedule.report("store", 2, at(second));
    }

    private static long at(long second) {
        return Duration.ofSeconds(second).toNanos();
    }
}
