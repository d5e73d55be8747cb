package io.lynse.shard.host;

import com.sun.management.OperatingSystemMXBean;

import java.lang.management.ManagementFactory;

/**
 * The resources that this process uses.
 *
 * @param cpu the share of the machine's CPU time from 0 to 1, or 0 if it is unknown
 */
public record ProcessLoad(double cpu, long heapUsedBytes) {

    public static ProcessLoad measure() {
        double cpu =
                ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? system.getProcessCpuLoad()
                        : 0;
        Runtime runtime = Runtime.getRuntime();
        // The JVM returns a negative value or NaN if the load is unknown.
        return new ProcessLoad(cpu > 0 ? cpu : 0, runtime.totalMemory() - runtime.freeMemory());
    }
}
