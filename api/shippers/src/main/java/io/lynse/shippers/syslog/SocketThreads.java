package io.lynse.shippers.syslog;

import io.lynse.model.request.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Runs one thread for each socket, and stops them all. Thread-safe. */
final class SocketThreads {
    /** The timeout of blocking socket calls, after which a task checks {@link #isStopping}. */
    static final int POLL_MILLIS = 500;

    private static final Logger log = LoggerFactory.getLogger(SocketThreads.class);

    private final Map<Thread, Closeable> running = new ConcurrentHashMap<>();
    private volatile boolean stopping;

    /** Starts a task, and closes its socket when the task ends. */
    void start(Thread.Builder builder, Closeable socket, Runnable task) {
        Thread thread =
                builder.unstarted(() -> {
                    try {
                        task.run();
                    } finally {
                        close(socket);
                        running.remove(Thread.currentThread());
                    }
                });
        synchronized (this) {
            running.put(thread, socket);
            thread.start();
        }
    }

    /** Returns whether a task should end as soon as its socket has no more input. */
    boolean isStopping() {
        return stopping;
    }

    /** Waits for the tasks. After the timeout, closes their sockets and interrupts them. */
    void stop(Duration timeout) throws InterruptedException {
        stopping = true;
        if (awaitAll(Deadline.after(timeout))) return;
        log.atWarn()
                .addKeyValue("sockets", running.size())
                .log("closing syslog sockets that still have input; unread messages are lost");
        running.values().forEach(SocketThreads::close);
        // A task first gets the time to queue the messages in its buffer.
        if (!awaitAll(Deadline.after(Duration.ofMillis(POLL_MILLIS))))
            threads().forEach(Thread::interrupt);
    }

    private boolean awaitAll(Deadline deadline) throws InterruptedException {
        while (!running.isEmpty() && !deadline.passed()) {
            for (Thread thread : threads())
                thread.join(Duration.ofNanos(deadline.remainingNanos()));
        }
        return running.isEmpty();
    }

    /** Returns only threads that have been started, because others cannot be joined. */
    private synchronized List<Thread> threads() {
        return List.copyOf(running.keySet());
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException failed) {
            log.atDebug().setCause(failed).log("closing a syslog socket failed");
        }
    }
}
