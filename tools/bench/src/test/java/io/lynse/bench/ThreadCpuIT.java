package io.lynse.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.lynse.bench.StageCpu.Stage;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class ThreadCpuIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final long WORK_NANOS = TimeUnit.MILLISECONDS.toNanos(60);

    @Test
    void keepsCpuTimeOfExitedThread() throws Exception {
        assumeThat(Path.of("/proc/self/schedstat")).as("per-thread CPU statistics").exists();
        try (var cpu = ThreadCpu.start()) {
            StageCpu before = cpu.read();
            var mayEnd = new CountDownLatch(1);
            Thread worker =
                    Thread.ofPlatform()
                            .name("lynse-flush")
                            .start(() -> {
                                work();
                                await(mayEnd);
                            });
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> cpu.read().since(before).of(Stage.FLUSH) >= WORK_NANOS);
            mayEnd.countDown();
            worker.join();

            StageCpu spent = cpu.read().since(before);
            assertThat(spent.of(Stage.FLUSH)).isGreaterThanOrEqualTo(WORK_NANOS);
            assertThat(spent.processNanos()).isGreaterThanOrEqualTo(WORK_NANOS);
        }
    }

    @Test
    void waitsForMerges() throws Exception {
        assumeThat(Path.of("/proc/self/schedstat")).as("per-thread CPU statistics").exists();
        try (var cpu = ThreadCpu.start()) {
            var mayEnd = new CountDownLatch(1);
            var started = new CountDownLatch(1);
            Thread merge =
                    Thread.ofPlatform()
                            .name("Lucene Merge Thread #0")
                            .start(() -> {
                                started.countDown();
                                await(mayEnd);
                            });
            started.await(); // the thread name is now visible in /proc
            Thread waiting = Thread.ofPlatform().start(cpu::awaitMerges);
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .until(() -> waiting.getState() == Thread.State.TIMED_WAITING);
            assertThat(merge.isAlive()).isTrue();
            mayEnd.countDown();
            waiting.join(TimeUnit.MINUTES.toMillis(1));
            assertThat(waiting.isAlive()).isFalse();
        }
    }

    private static void work() {
        var threads = java.lang.management.ManagementFactory.getThreadMXBean();
        while (threads.getCurrentThreadCpuTime() < WORK_NANOS) Thread.onSpinWait();
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
