package io.lynse.compute;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Slows a long query down while the machine has too few cores. The operating system gives a query
 * thread the same priority as the garbage collector, replication and writes. If a thread had to
 * wait for a core during its time slice, so did they. The thread then sleeps for a multiple of that
 * wait. The {@link CoreScheduler} cannot do this, because it sees neither those threads nor other
 * processes.
 *
 * <p>Lower thread priorities are no alternative: on Linux, each thread that a query starts, such as
 * a carrier of virtual threads, would inherit them for good.
 *
 * <p>An instance belongs to one platform thread.
 */
public final class StarvationBackoff {

    /** Returns the CPU time of the current thread, or the elapsed time if that is unavailable. */
    static final LongSupplier THREAD_CPU_CLOCK = threadCpuClock();

    /** A query that has computed for less than this never sleeps. */
    private static final long LONG_QUERY_NANOS = Duration.ofMillis(200).toNanos();

    /** A sleeping thread keeps its core, so this also bounds the delay of a short query. */
    private static final long PAUSE_NANOS_MAX = Duration.ofMillis(40).toNanos();

    private static final int WAIT_FACTOR = 4;

    private long startNanos;
    private long startCpuNanos;
    private boolean started;

    private static LongSupplier threadCpuClock() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return threads.isCurrentThreadCpuTimeSupported() && threads.isThreadCpuTimeEnabled()
                ? threads::getCurrentThreadCpuTime
                : System::nanoTime;
    }

    /**
     * Returns how long a thread sleeps after a time slice.
     *
     * @param cpuNanos the part of the slice in which the thread ran
     * @param queryNanos the time that its query has computed so far
     */
    static long pauseNanos(long sliceNanos, long cpuNanos, long queryNanos) {
        return queryNanos < LONG_QUERY_NANOS ? 0 : pauseNanos(sliceNanos, cpuNanos);
    }

    /** Returns how long a thread sleeps after a time slice, whatever it has computed before. */
    static long pauseNanos(long sliceNanos, long cpuNanos) {
        long waitNanos = sliceNanos - cpuNanos;
        return waitNanos < sliceNanos / 4 ? 0 : Math.min(WAIT_FACTOR * waitNanos, PAUSE_NANOS_MAX);
    }

    /** Marks the start of a time slice. */
    public void startSlice() {
        startNanos = System.nanoTime();
        startCpuNanos = THREAD_CPU_CLOCK.getAsLong();
        started = true;
    }

    /** Ends the time slice, if one has started, and sleeps if the thread lacked a core in it. */
    public void endSlice(long queryNanos) {
        if (!started) return;
        started = false;
        long cpuNanos = THREAD_CPU_CLOCK.getAsLong() - startCpuNanos;
        sleep(pauseNanos(System.nanoTime() - startNanos, cpuNanos, queryNanos));
    }

    /** The scheduler unparks its threads, so one call of {@code parkNanos} can return early. */
    static void sleep(long nanos) {
        long end = System.nanoTime() + nanos;
        for (long left = nanos;
                left > 0 && !Thread.currentThread().isInterrupted();
                left = end - System.nanoTime()) LockSupport.parkNanos(left);
    }
}
