package io.lynse.coordinator.placement;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/** Runs a task at a fixed rate on its own platform thread. A slow run delays the next one. */
final class PeriodicTask {

    private static final Logger log = LoggerFactory.getLogger(PeriodicTask.class);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final Thread thread;
    private volatile boolean stopped;

    PeriodicTask(String name, Duration interval, Runnable task) {
        thread = Thread.ofPlatform().daemon().name(name).unstarted(() -> run(interval, task));
    }

    void start() {
        thread.start();
    }

    boolean isStopped() {
        return stopped;
    }

    void stop() {
        stopped = true;
        thread.interrupt();
        try {
            thread.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run(Duration interval, Runnable task) {
        while (!stopped) {
            long startNanos = System.nanoTime();
            try {
                task.run();
            } catch (RuntimeException unexpected) {
                if (stopped) return;
                log.atError()
                        .addKeyValue("task", thread.getName())
                        .setCause(unexpected)
                        .log("unexpected error in a periodic task");
            }
            try {
                Thread.sleep(interval.minusNanos(System.nanoTime() - startNanos));
            } catch (InterruptedException interrupted) {
                return;
            }
        }
    }
}
