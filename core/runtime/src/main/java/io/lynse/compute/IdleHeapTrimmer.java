package io.lynse.compute;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;

import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.Semaphore;

import javax.management.ListenerNotFoundException;
import javax.management.NotificationEmitter;
import javax.management.NotificationListener;

/**
 * Returns a grown heap to the operating system soon after the work has ended.
 *
 * <p>G1 shrinks the heap only during a marking cycle, and an idle process starts none before the
 * periodic one of {@code bin/jvm.options}. A shorter period would cost an idle node CPU time. This
 * class instead requests a cycle if the heap has grown and the process has stopped allocating. Its
 * thread wakes only after a collection.
 *
 * <p>A cycle frees only the regions without a live object. G1 compacts the others in the young
 * collections that follow, and an idle process has none. After a load of logs, those regions hold
 * most of the heap. This class therefore causes the young collections, and then a second cycle.
 *
 * <p>The class does nothing unless the JVM runs a requested collection concurrently.
 */
public final class IdleHeapTrimmer implements AutoCloseable {

    private static final Duration WINDOW = Duration.ofSeconds(4);

    /** The probes and heartbeats of an idle cluster node allocate less within a window. */
    private static final long IDLE_ALLOCATION_BYTES_MAX = 32 << 20;

    /** A smaller change of the heap size does not justify a cycle. */
    private static final long STEP_BYTES = 16 << 20;

    /** G1 prepares the compaction in one young collection, and spreads it over up to eight. */
    private static final int YOUNG_COLLECTIONS_MAX = 9;

    /** The heap of a JVM. */
    interface Heap {
        long committedBytes();

        /** Waits for {@link #WINDOW}, and returns the bytes that were allocated meanwhile. */
        long measureAllocation() throws InterruptedException;

        /** Runs a concurrent marking cycle, and waits for its end. */
        void collect();

        /** Causes a young collection, and returns the bytes that are used afterwards. */
        long collectYoung() throws InterruptedException;
    }

    private final Heap heap;
    private final Semaphore collections = new Semaphore(0);
    private final NotificationListener listener = (_, _) -> collections.release();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("lynse-heap-trim").unstarted(this::run);

    /** The smallest size of the heap since the last cycle. */
    private long trimmedBytes;

    public IdleHeapTrimmer() {
        this(new JvmHeap());
    }

    IdleHeapTrimmer(Heap heap) {
        this.heap = heap;
    }

    public void start() {
        if (!isEnabled("UseG1GC") || !isEnabled("ExplicitGCInvokesConcurrent")) return;
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            ((NotificationEmitter) collector).addNotificationListener(listener, null, null);
        }
        thread.start();
    }

    private static boolean isEnabled(String option) {
        try {
            var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm != null && Boolean.parseBoolean(jvm.getVMOption(option).getValue());
        } catch (IllegalArgumentException unknownOption) {
            return false;
        }
    }

    private void run() {
        try {
            while (true) {
                trimIfGrown();
                collections.acquire();
            }
        } catch (InterruptedException closed) {
            // The process is stopping.
        }
    }

    /** If the heap has grown, waits until the process is idle, and then shrinks the heap. */
    void trimIfGrown() throws InterruptedException {
        do {
            collections.drainPermits();
            trimmedBytes = Math.min(trimmedBytes, heap.committedBytes());
            if (heap.committedBytes() < trimmedBytes + STEP_BYTES) return;
        } while (heap.measureAllocation() > IDLE_ALLOCATION_BYTES_MAX);

        heap.collect();
        if (heap.committedBytes() >= trimmedBytes + STEP_BYTES && compact()) heap.collect();
        trimmedBytes = heap.committedBytes();
    }

    /** Returns whether the young collections have freed enough for another cycle. */
    private boolean compact() throws InterruptedException {
        long before = heap.collectYoung();
        long used = before;
        for (int count = 1; count < YOUNG_COLLECTIONS_MAX; count++) {
            long previous = used;
            used = heap.collectYoung();
            if (used > previous - STEP_BYTES / 4) break;
        }
        return used <= before - STEP_BYTES;
    }

    @Override
    public void close() throws ListenerNotFoundException {
        if (!thread.isAlive()) return;
        thread.interrupt();
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            ((NotificationEmitter) collector).removeNotificationListener(listener);
        }
    }

    private static final class JvmHeap implements Heap {
        /** Collections in quick succession would make G1 grow the heap. */
        private static final Duration COLLECTION_INTERVAL = Duration.ofMillis(200);

        private static final int GARBAGE_BYTES = 256 << 10;

        @Override
        public long committedBytes() {
            return Runtime.getRuntime().totalMemory();
        }

        @Override
        public long measureAllocation() throws InterruptedException {
            var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
            long before = threads.getTotalThreadAllocatedBytes();
            Thread.sleep(WINDOW);
            return threads.getTotalThreadAllocatedBytes() - before;
        }

        @Override
        public void collect() {
            System.gc();
        }

        /**
         * The JVM has no call for this, so the method allocates until a weak reference is cleared.
         */
        @Override
        public long collectYoung() throws InterruptedException {
            Thread.sleep(COLLECTION_INTERVAL);
            var young = new WeakReference<>(new Object());
            for (long left = committedBytes();
                    left > 0 && !young.refersTo(null);
                    left -= GARBAGE_BYTES) Reference.reachabilityFence(new byte[GARBAGE_BYTES]);
            return committedBytes() - Runtime.getRuntime().freeMemory();
        }
    }
}
