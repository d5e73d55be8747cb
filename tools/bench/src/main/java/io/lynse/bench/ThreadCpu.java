package io.lynse.bench;

import com.sun.management.OperatingSystemMXBean;

import io.lynse.bench.StageCpu.Stage;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the CPU time of this process by stage. Linux reports it in nanoseconds for every thread,
 * including the JVM's own ({@code /proc/self/task/N/schedstat}), but not for threads that have
 * exited, such as merge threads. The threads are therefore sampled every few milliseconds, and the
 * last sample of each is kept. Without {@code /proc}, every stage is 0.
 */
final class ThreadCpu implements AutoCloseable {

    static final String SAMPLER = "lynse-sampler";

    private static final long SAMPLE_MILLIS = 20;
    private static final Path TASKS = Path.of("/proc/self/task");
    private static final OperatingSystemMXBean PROCESS =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);

    private record ThreadSample(@Nullable Stage stage, long nanos) {}

    private final Map<String, ThreadSample> threads = new HashMap<>(); // by thread id
    private final Thread sampler = Thread.ofPlatform().daemon().name(SAMPLER).unstarted(this::run);
    private volatile boolean stopped;

    static ThreadCpu start() {
        var cpu = new ThreadCpu();
        cpu.sampler.start();
        return cpu;
    }

    /** Returns the CPU time spent since the process started. */
    synchronized StageCpu read() {
        sampleThreads();
        var nanos = new EnumMap<Stage, Long>(Stage.class);
        for (ThreadSample lastSample : threads.values()) {
            if (lastSample.stage != null) {
                nanos.merge(lastSample.stage, lastSample.nanos, Long::sum);
            }
        }
        return new StageCpu(nanos, PROCESS.getProcessCpuTime());
    }

    /** Waits until no segments are being merged. */
    void awaitMerges() {
        while (isMerging()) sleepOneInterval();
    }

    @Override
    public void close() {
        stopped = true;
        sampler.interrupt();
    }

    private synchronized boolean isMerging() {
        sampleThreads();
        for (String threadId : names(TASKS)) {
            ThreadSample lastSample = threads.get(threadId);
            if (lastSample != null && lastSample.stage == Stage.MERGE) return true;
        }
        return false;
    }

    private void run() {
        while (!stopped) {
            synchronized (this) {
                sampleThreads();
            }
            sleepOneInterval();
        }
    }

    private void sampleThreads() {
        for (String threadId : names(TASKS)) {
            try {
                // Read the name every time, because a new thread starts with its parent's name.
                Stage stage = stage(Files.readString(TASKS.resolve(threadId + "/comm")));
                String times = Files.readString(TASKS.resolve(threadId + "/schedstat"));
                threads.put(
                        threadId,
                        new ThreadSample(
                                stage, Long.parseLong(times.substring(0, times.indexOf(' ')))));
            } catch (IOException ended) {
                // The thread exited after the listing. Its previous sample is kept.
            }
        }
    }

    private static @Nullable Stage stage(String thread) {
        for (Stage stage : Stage.values()) {
            if (stage.matchesThread(thread)) return stage;
        }
        return null;
    }

    private static String[] names(Path directory) {
        String[] names = new File(directory.toString()).list();
        return names == null ? new String[0] : names;
    }

    private void sleepOneInterval() {
        try {
            Thread.sleep(SAMPLE_MILLIS);
        } catch (InterruptedException _) {
            stopped |= Thread.currentThread() == sampler;
        }
    }
}
