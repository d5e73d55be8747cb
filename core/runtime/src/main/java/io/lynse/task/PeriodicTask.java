package io.lynse.task;

import io.lynse.model.logs.AlignedTime;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Repeats background work until the task is closed. An exception ends only one run: the task logs
 * it, and {@link #failures} lists it until a run succeeds. The work must therefore catch the errors
 * that it expects, such as an unavailable shard group.
 *
 * <p>Each task has its own platform thread, so neither requests nor other tasks delay it. The
 * thread is never interrupted, because an interrupt closes the file channel that it is using.
 * Thread-safe.
 */
public final class PeriodicTask implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(PeriodicTask.class);

    /** The tasks of this process that are started and not closed. */
    private static final Set<PeriodicTask> STARTED = ConcurrentHashMap.newKeySet();

    /** The key of the task's own work among those of its subtasks. */
    private static final String OWN_WORK = "";

    private final String name;
    private final Supplier<Duration> pause;
    private final boolean fixedRate;
    private final Runnable work;
    private final Semaphore wakeUps = new Semaphore(0);
    private final Set<String> runningSubtasks = ConcurrentHashMap.newKeySet();
    private final Map<String, Throwable> latestErrors = new ConcurrentHashMap<>();
    private volatile @Nullable Thread thread;
    private volatile boolean closed;

    private PeriodicTask(String name, Supplier<Duration> pause, boolean fixedRate, Runnable work) {
        this.name = name;
        this.pause = pause;
        this.fixedRate = fixedRate;
        this.work = work;
    }

    /**
     * Creates a task that pauses for the interval after each run.
     *
     * @param name the name of the thread, and of the task in the log and in health problems
     */
    public PeriodicTask(String name, Duration interval, Runnable work) {
        this(name, () -> interval, false, work);
    }

    /**
     * Creates a task whose pause varies.
     *
     * @param pause returns the next pause; must not throw
     */
    public PeriodicTask(String name, Supplier<Duration> pause, Runnable work) {
        this(name, pause, false, work);
    }

    /**
     * Creates a task whose runs begin at {@linkplain AlignedTime multiples} of the interval. A slow
     * run delays the next one.
     */
    public static PeriodicTask atFixedRate(String name, Duration interval, Runnable work) {
        return new PeriodicTask(name, () -> interval, true, work);
    }

    /** Returns the failing tasks of this process, by name. Never blocks. */
    public static List<TaskFailure> failures() {
        return STARTED.stream()
                .flatMap(task -> task.latestErrors.values().stream().map(task::failure))
                .distinct()
                .sorted(Comparator.comparing(TaskFailure::task))
                .toList();
    }

    private TaskFailure failure(Throwable error) {
        return new TaskFailure(name, error.getClass().getName());
    }

    /** Starts the task with a pause. */
    public void start() {
        startAfter(pause.get());
    }

    /** Starts the task with a run. */
    public void startNow() {
        startAfter(Duration.ZERO);
    }

    private synchronized void startAfter(Duration delay) {
        if (isClosed() || !STARTED.add(this)) return;
        thread = Thread.ofPlatform().daemon().name(name).start(() -> repeat(delay));
    }

    /** Ends the current pause. During a run, ends the next pause. Never blocks. */
    public void wake() {
        if (wakeUps.availablePermits() == 0) wakeUps.release();
    }

    /** Returns false if the task is closed. */
    private boolean awaitNextRun(Duration delay) throws InterruptedException {
        var _ = wakeUps.tryAcquire(TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
        wakeUps.drainPermits();
        return !closed;
    }

    private void repeat(Duration firstDelay) {
        Duration delay = firstDelay;
        try {
            while (awaitNextRun(delay)) {
                long startNanos = System.nanoTime();
                run(OWN_WORK, work);
                delay =
                        fixedRate
                                ? Duration.ofNanos(
                                        AlignedTime.next(startNanos, pause.get())
                                                - System.nanoTime())
                                : pause.get();
                // Work that restores an interrupt of its own must not end the task.
                var _ = Thread.interrupted();
            }
        } catch (InterruptedException interrupted) {
            recordError(OWN_WORK, interrupted);
        }
    }

    /**
     * Starts each subtask on a virtual thread, unless its previous run continues. A slow subtask
     * therefore delays no other. The failure of a subtask lasts until the subtask succeeds, or is
     * absent from a call of this method.
     *
     * @param subtasks the work by a non-empty key, such as the name of a shard group
     */
    public void startSubtasks(Map<String, Runnable> subtasks) {
        latestErrors.keySet().removeIf(key -> !key.equals(OWN_WORK) && !subtasks.containsKey(key));
        subtasks.forEach(this::startSubtask);
    }

    private void startSubtask(String key, Runnable subtask) {
        if (isClosed() || !runningSubtasks.add(key)) return;
        Thread.ofVirtual()
                .name(name + "-subtask")
                .start(() -> {
                    try {
                        run(key, subtask);
                    } finally {
                        runningSubtasks.remove(key);
                    }
                });
    }

    private void run(String key, Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error unexpected) {
            recordError(key, unexpected);
            return;
        }
        if (latestErrors.remove(key) != null)
            log.atInfo().addKeyValue("task", describe(key)).log("background task recovered");
    }

    private void recordError(String key, Throwable error) {
        // The process closes what the work uses, so an error is normal after the close.
        if (isClosed()) return;
        Throwable previous = latestErrors.put(key, error);
        // Some tasks run ten times a second, so an error that repeats is logged once.
        if (previous != null && previous.getClass() == error.getClass()) return;
        log.atError()
                .addKeyValue("task", describe(key))
                .setCause(error)
                .log("unexpected error in a background task; the task is retried");
    }

    private String describe(String key) {
        return key.equals(OWN_WORK) ? name : name + "/" + key;
    }

    /** Returns whether the task is closed. Long work should check this between its steps. */
    public boolean isClosed() {
        return closed;
    }

    /** Prevents further runs. Does not wait for the current one. */
    @Override
    public synchronized void close() {
        closed = true;
        wake();
        STARTED.remove(this);
    }

    /** Closes the task, and waits for its current run. Does not wait for subtasks. */
    public void closeAndWait(Duration timeout) {
        close();
        Thread started = thread;
        try {
            if (started != null) started.join(timeout);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
