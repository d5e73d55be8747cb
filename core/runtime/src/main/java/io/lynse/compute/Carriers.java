package io.lynse.compute;

import jdk.management.VirtualThreadSchedulerMXBean;

import java.lang.management.ManagementFactory;

/** Sizes the JVM's pool of the platform threads that carry virtual threads. */
public final class Carriers {
    private static final String PARALLELISM = "jdk.virtualThreadScheduler.parallelism";

    private Carriers() {}

    /**
     * Provides one carrier more than the {@linkplain ComputePool#invokeShort short reads} can
     * occupy, unless the user has set their number. A carrier empties one queue of the JVM's
     * scheduler before it looks at the next. Without a spare one, a steady flow of searches would
     * keep writes and health checks waiting in the other queues.
     */
    public static void addSpare() {
        if (System.getProperty(PARALLELISM) != null) return;
        ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)
                .setParallelism(CoreScheduler.ofThisProcess().cores() + 1);
    }
}
