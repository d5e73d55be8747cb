package io.lynse.memory;

import com.sun.management.OperatingSystemMXBean;

import java.lang.management.ManagementFactory;

/** The resources of the machine on which this process runs. */
public final class MachineResources {

    private MachineResources() {}

    /** Returns the machine's physical memory, or the container's memory limit. */
    public static long memoryBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                .getTotalMemorySize();
    }
}
