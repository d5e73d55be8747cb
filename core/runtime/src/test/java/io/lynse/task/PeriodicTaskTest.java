package io.lynse.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

class PeriodicTaskTest {

    private static final String NAME = "tested-task";
    private static final Duration SHORT = Duration.ofMillis(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final TaskFailure FAILURE =
            new TaskFailure(NAME, IllegalStateException.class.getName());

    private final AtomicInteger runs = new AtomicInteger();
    private final AtomicBoolean broken = new AtomicBoolean(true);

    @Test
    void anExceptionIsReportedUntilARunSucceeds() {
        try (var task = new PeriodicTask(NAME, SHORT, this::failWhileBroken)) {
            task.start();
            waitUntil(() -> runs.get() >= 3);
            assertThat(failures()).containsExactly(FAILURE);

            broken.set(false);
            waitUntil(() -> failures().isEmpty());
        }
    }

    @Test
    void neitherAnErrorNorARestoredInterruptEndsTheTask() {
        Runnable work =
                () -> {
                    runs.incrementAndGet();
                    Thread.currentThread().interrupt();
                    throw new StackOverflowError();
                };
        try (var task = PeriodicTask.atFixedRate(NAME, SHORT, work)) {
            task.startNow();
            waitUntil(() -> runs.get() >= 3);
            assertThat(failures())
                    .containsExactly(new TaskFailure(NAME, StackOverflowError.class.getName()));
        }
    }

    @Test
    void aWakeUpEndsAPauseAndIsNotLostDuringARun() {
        var release = new Semaphore(0);
        Runnable work =
                () -> {
                    release.acquireUninterruptibly();
                    runs.incrementAndGet();
                };
        try (var task = new PeriodicTask(NAME, Duration.ofDays(1), work)) {
            task.start();
            task.wake();
            waitUntil(release::hasQueuedThreads);

            task.wake();
            release.release(2);

            waitUntil(() -> runs.get() == 2);
        }
    }

    @Test
    void aClosedTaskReportsNothing() {
        var task = new PeriodicTask(NAME, Duration.ofDays(1), this::failWhileBroken);
        task.startNow();
        waitUntil(() -> !failures().isEmpty());

        task.closeAndWait(TIMEOUT);

        assertThat(failures()).isEmpty();
        assertThat(runs).hasValue(1);
    }

    @Test
    void closingDoesNotInterruptARun() {
        var release = new Semaphore(0);
        var interrupted = new AtomicBoolean(true);
        Runnable work =
                () -> {
                    release.acquireUninterruptibly();
                    interrupted.set(Thread.currentThread().isInterrupted());
                };
        var task = new PeriodicTask(NAME, SHORT, work);
        task.startNow();
        waitUntil(release::hasQueuedThreads);

        task.close();
        release.release();
        task.closeAndWait(TIMEOUT);

        assertThat(interrupted).isFalse();
    }

    @Test
    void aSlowSubtaskRunsOnceAndDelaysNoOther() {
        var release = new Semaphore(0);
        Map<String, Runnable> subtasks =
                Map.of("slow", release::acquireUninterruptibly, "fast", runs::incrementAndGet);
        try (var task = new PeriodicTask(NAME, TIMEOUT, () -> {})) {
            waitUntil(() -> {
                task.startSubtasks(subtasks);
                return runs.get() >= 3 && release.hasQueuedThreads();
            });
            assertThat(release.getQueueLength()).isEqualTo(1);
            release.release();
        }
    }

    @Test
    void theFailureOfASubtaskEndsWithItsSuccessOrItsRemoval() {
        var ownRuns = new AtomicInteger();
        Map<String, Runnable> subtasks = Map.of("a", this::failWhileBroken, "b", () -> {});
        try (var task = new PeriodicTask(NAME, SHORT, ownRuns::incrementAndGet)) {
            task.start();
            task.startSubtasks(subtasks);
            waitUntil(() -> !failures().isEmpty());
            int runsBefore = ownRuns.get();
            waitUntil(() -> ownRuns.get() > runsBefore + 1);
            assertThat(failures()).containsExactly(FAILURE);

            task.startSubtasks(Map.of());
            assertThat(failures()).isEmpty();

            waitUntil(() -> {
                task.startSubtasks(subtasks);
                return !failures().isEmpty();
            });
            broken.set(false);
            waitUntil(() -> {
                task.startSubtasks(subtasks);
                return failures().isEmpty();
            });
        }
    }

    private void failWhileBroken() {
        runs.incrementAndGet();
        if (broken.get()) throw new IllegalStateException("broken");
    }

    private static List<TaskFailure> failures() {
        return PeriodicTask.failures().stream().filter(each -> each.task().equals(NAME)).toList();
    }

    private static void waitUntil(Callable<Boolean> condition) {
        await().pollInterval(SHORT).atMost(TIMEOUT).until(condition);
    }
}
