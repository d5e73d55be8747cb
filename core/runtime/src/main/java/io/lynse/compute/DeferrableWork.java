package io.lynse.compute;

import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Work that leaves its core to short requests while the machine is busy. The operating system would
 * give it as much time as a request's thread, so requests would queue for as long as it runs. As in
 * {@link StarvationBackoff}, a thread that had to wait for a core sleeps for a multiple of that
 * wait. On an idle machine, the work never sleeps. On a busy one, it sleeps for at most three times
 * its CPU time.
 *
 * <p>An instance belongs to one platform thread.
 */
public final class DeferrableWork {
    static final long SLICE_NANOS = Duration.ofMillis(1).toNanos() / 2;
    static final long PAUSE_NANOS_MAX = Duration.ofMillis(10).toNanos();

    private static final int SLEEP_FACTOR_MAX = 3;

    /** A checkpoint can follow a single row, for which reading the clock would be too expensive. */
    static final int CHECKPOINTS_PER_CLOCK_READ = 8;

    private static final ScopedValue<DeferrableWork> CURRENT = ScopedValue.newInstance();

    /** Work that calls {@link #checkpoint} at least every few hundred microseconds. */
    public interface Work {
        void run() throws IOException;
    }

    private final BooleanSupplier mayWait;
    private final LongSupplier nanoClock;
    private final LongSupplier cpuClock;
    private final LongConsumer sleep;

    private int checkpoints;
    private long allowedSleepNanos;
    private long startNanos;
    private long startCpuNanos;

    /**
     * Creates work that begins on the current thread.
     *
     * @param mayWait is called before each sleep, and returns false while the work is urgent
     */
    public DeferrableWork(BooleanSupplier mayWait) {
        this(
                mayWait,
                System::nanoTime,
                StarvationBackoff.THREAD_CPU_CLOCK,
                StarvationBackoff::sleep);
    }

    DeferrableWork(
            BooleanSupplier mayWait,
            LongSupplier nanoClock,
            LongSupplier cpuClock,
            LongConsumer sleep) {
        this.mayWait = mayWait;
        this.nanoClock = nanoClock;
        this.cpuClock = cpuClock;
        this.sleep = sleep;
        startSlice();
    }

    /** Runs work whose {@linkplain #checkpoint checkpoints} can sleep. */
    public void run(Work work) throws IOException {
        boolean _ =
                ScopedValue.where(CURRENT, this)
                        .call(() -> {
                            work.run();
                            return true;
                        });
    }

    /** Lets the current work sleep. Outside {@link #run}, this has no effect. */
    public static void checkpoint() {
        if (CURRENT.isBound()) CURRENT.get().sleepIfDue();
    }

    /** Is the checkpoint of a caller that has the instance. */
    public void sleepIfDue() {
        if (++checkpoints % CHECKPOINTS_PER_CLOCK_READ != 0) return;
        long sliceNanos = nanoClock.getAsLong() - startNanos;
        if (sliceNanos < SLICE_NANOS) return;
        long cpuNanos = cpuClock.getAsLong() - startCpuNanos;
        allowedSleepNanos += SLEEP_FACTOR_MAX * cpuNanos;
        long pauseNanos =
                Math.min(
                        StarvationBackoff.pauseNanos(sliceNanos, cpuNanos),
                        Math.min(allowedSleepNanos, PAUSE_NANOS_MAX));
        if (pauseNanos > 0 && mayWait.getAsBoolean()) {
            allowedSleepNanos -= pauseNanos;
            sleep.accept(pauseNanos);
        }
        startSlice();
    }

    /** Excludes the time so far, in which the thread has waited for something else than a core. */
    public void startSlice() {
        startNanos = nanoClock.getAsLong();
        startCpuNanos = cpuClock.getAsLong();
    }
}
