package io.lynse.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.cluster.Lsn;
import io.lynse.testkit.disk.FaultyDisk;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Tests the log and its callers when the disk is full, slow or failing. */
class LogDiskFailureTest extends FaultyDiskLogFixture {

    @Test
    void stallsOnFullDiskWithoutLosingEntries() {
        append(ONE, 10);
        log.sync(new Lsn(1)).join();
        disk.setFull(true);
        for (int i = 0; i < 40; i++) append(ONE, 200); // More than one segment.
        CompletableFuture<Lsn> sync = log.sync(log.lastLsn());
        Awaitility.await().until(log::isStalled);
        Awaitility.await().until(() -> log.currentIoDuration().toMillis() > 100);
        assertThat(sync).isNotDone();
        assertThat(entries(1)).as("stalled entries are readable").hasSize(41);
        disk.setFull(false);
        assertThat(sync.join()).isEqualTo(new Lsn(41));
        assertThat(log.isStalled()).isFalse();
        Awaitility.await().until(() -> log.currentIoDuration().isZero());
        restart();
        assertThat(entries(1)).hasSize(41);
        assertThat(disk.list()).noneMatch(name -> name.endsWith(".tmp"));
    }

    @Test
    void reportsDurationOfHangingFsync() {
        assertThat(log.currentIoDuration()).isZero();
        var releaseFsync = new CountDownLatch(1);
        disk.beforeSync(() -> assertThatNoException().isThrownBy(releaseFsync::await));
        append(ONE, 10);
        CompletableFuture<Lsn> sync = log.sync(new Lsn(1));
        Awaitility.await().until(() -> log.currentIoDuration().toMillis() > 100);
        assertThat(log.isStalled()).as("the disk is not full").isFalse();
        releaseFsync.countDown();
        assertThat(sync.join()).isEqualTo(new Lsn(1));
        Awaitility.await().until(() -> log.currentIoDuration().isZero());
    }

    @Test
    void trimFreesSpaceForStalledLog() {
        for (int i = 0; i < 200; i++) append(ONE, 200);
        log.sync(new Lsn(200)).join();
        disk.setFull(true);
        // One segment's worth, which overflows the partly filled current segment.
        for (int i = 0; i < 15; i++) append(ONE, 200);
        CompletableFuture<Lsn> sync = log.sync(log.lastLsn());
        Awaitility.await().until(log::isStalled);
        trimTo(150);
        assertThat(log.firstLsn().value()).isBetween(100L, 150L);
        Awaitility.await().until(sync::isDone);
        assertThat(sync.join()).isEqualTo(new Lsn(215));
        assertThat(log.isStalled()).isFalse();
        Lsn first = log.firstLsn();
        restart();
        assertThat(entries(first.value())).hasSize((int) (216 - first.value()));
    }

    @Test
    void trimRequestedBeforeStallCompletes() {
        for (int i = 0; i < 200; i++) append(ONE, 200);
        log.sync(new Lsn(200)).join();
        disk.setFull(true);
        // No sync is requested, so the trim wakes the log thread.
        for (int i = 0; i < 15; i++) append(ONE, 200);
        trimTo(150);
        assertThat(log.firstLsn().value()).isBetween(100L, 150L);
        assertThat(log.sync(log.lastLsn()).join()).isEqualTo(new Lsn(215));
    }

    @Test
    void keepsOnlySegmentUntilNextIsCreated() throws IOException {
        disk.setFull(true); // Prevents preallocation of a spare file.
        for (int i = 0; i < 15; i++) append(ONE, 200);
        log.sync(new Lsn(15)).join();
        append(ONE, 200); // Starts a segment that cannot be created.
        log.requestSync();
        Awaitility.await().until(log::isStalled);
        trimTo(16);
        assertThat(log.firstLsn()).isEqualTo(new Lsn(1));
        try (WriteAheadLog recovered = open(disk.afterKill())) {
            assertThat(recovered.lastLsn())
                    .as("deleting the last segment would lose the LSN sequence")
                    .isEqualTo(new Lsn(15));
        }
        disk.setFull(false);
        log.sync(new Lsn(16)).join();
        trimTo(16);
        assertThat(log.firstLsn()).isEqualTo(new Lsn(16));
    }

    @Test
    void closeOnFullDiskFailsPendingSyncs() {
        append(ONE, 10);
        log.sync(new Lsn(1)).join();
        disk.setFull(true);
        for (int i = 0; i < 40; i++) append(ONE, 200);
        CompletableFuture<Lsn> sync = log.sync(log.lastLsn());
        Awaitility.await().until(log::isStalled);
        log.close();
        assertThatThrownBy(sync::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(LogFailedException.class);
        disk.setFull(false);
        restart();
        assertThat(entries(1)).hasSizeGreaterThanOrEqualTo(1);
    }

    @Test
    void appendersBlockWhenDiskFallsBehind() throws Exception {
        var tight = new LogSettings(4 << 10, 256, 2 << 10, LogScenario.SMALL.markerDelay());
        var separateDisk = new FaultyDisk();
        try (WriteAheadLog small = open(separateDisk, tight);
                var writers = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Lsn>> last = new ArrayList<>();
            for (int writer = 0; writer < 8; writer++) {
                last.add(
                        writers.submit(() -> {
                            Lsn lsn = Lsn.NONE;
                            for (int i = 0; i < 50; i++) {
                                lsn = small.append(ONE, 1, 1, ByteBuffer.allocate(3_000));
                            }
                            return small.sync(lsn).join();
                        }));
            }
            for (Future<Lsn> done : last) assertThat(done.get()).isNotNull();
            assertThat(small.durableLsn()).isEqualTo(new Lsn(400));
        }
        try (WriteAheadLog small = open(separateDisk, tight)) {
            assertThat(small.lastLsn()).isEqualTo(new Lsn(400));
        }
    }

    @Test
    void rejectsAppendsAfterFailedFsync() {
        append(ONE, 1);
        log.sync(new Lsn(1)).join();
        Lsn inDoubt = append(ONE, 1);
        disk.failNextSync();
        CompletableFuture<Lsn> sync = log.sync(inDoubt);
        assertThatThrownBy(sync::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(LogFailedException.class);
        // The disk would work again, but the log must not use it: the data of the failed fsync may
        // be lost.
        assertThatThrownBy(() -> append(ONE, 1))
                .isInstanceOf(LogFailedException.class)
                .hasMessageContaining("the disk reported an error");
        // The sync fails through its future. Throwing would signal a rejection, but the entry was
        // already appended.
        assertThat(log.sync(inDoubt)).isCompletedExceptionally();
        assertThatThrownBy(log.sync(inDoubt)::join)
                .isInstanceOf(CompletionException.class)
                .hasCauseInstanceOf(LogFailedException.class);
        assertThatThrownBy(() -> log.truncateFrom(inDoubt)).isInstanceOf(LogFailedException.class);
        assertThat(log.durableLsn()).isEqualTo(new Lsn(1));
    }

    /** After a failed fsync, the data is still in the page cache and is wrongly marked clean. */
    @Test
    void recoveryRewritesEntriesAfterFailedFsync() throws IOException {
        append(ONE, 1);
        log.sync(new Lsn(1)).join();
        disk.failNextSync();
        assertThatThrownBy(log.sync(append(ONE, 1))::join).isInstanceOf(CompletionException.class);
        FaultyDisk recovered = disk.afterKill();
        try (WriteAheadLog started = open(recovered)) {
            assertThat(started.durableLsn()).isEqualTo(new Lsn(2));
            for (int seed = 0; seed < 20; seed++) {
                try (WriteAheadLog afterPowerCut =
                        open(recovered.afterPowerCut(new Random(seed)))) {
                    assertThat(afterPowerCut.lastLsn()).isEqualTo(new Lsn(2));
                }
            }
        }
    }
}
