package io.lynse.storage.log;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Queues file operations for the log thread, so that they never run concurrently with a write.
 * Trims have a separate queue, because they do not depend on pending frames and may free the disk
 * space that those frames need. Guarded by the log's lock unless noted otherwise.
 */
final class FileTasks {

    interface Work {
        void run() throws IOException;
    }

    static final class Task {
        private final Work work;
        private boolean done;

        private Task(Work work) {
            this.work = work;
        }

        boolean isDone() {
            return done;
        }
    }

    private final ReentrantLock lock;
    private final Condition changed;
    private final Queue<Task> tasks = new ArrayDeque<>();
    private final Queue<Task> trims = new ArrayDeque<>();

    FileTasks(ReentrantLock lock) {
        this.lock = lock;
        changed = lock.newCondition();
    }

    Task add(Work work) {
        var task = new Task(work);
        tasks.add(task);
        return task;
    }

    Task addTrim(Work trim) {
        var task = new Task(trim);
        trims.add(task);
        return task;
    }

    boolean isEmpty() {
        return tasks.isEmpty() && trims.isEmpty();
    }

    boolean hasTrims() {
        return !trims.isEmpty();
    }

    /** Removes and returns the next task that is not a trim, or null if there is none. */
    @Nullable Task poll() {
        return tasks.poll();
    }

    /** Waits until a task completes or the log fails. */
    void await() {
        changed.awaitUninterruptibly();
    }

    void signalAll() {
        changed.signalAll();
    }

    /** Runs all queued trims. Call on the log thread, without the lock. */
    void runTrims() throws IOException {
        for (Task trim = pollTrim(); trim != null; trim = pollTrim()) execute(trim);
    }

    private @Nullable Task pollTrim() {
        lock.lock();
        try {
            return trims.poll();
        } finally {
            lock.unlock();
        }
    }

    /** Runs a task. Call on the log thread, without the lock. */
    void execute(Task task) throws IOException {
        task.work.run();
        lock.lock();
        try {
            task.done = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
