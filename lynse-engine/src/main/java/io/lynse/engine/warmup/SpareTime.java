package io.lynse.engine.warmup;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.DoubleSupplier;

/** Detects when at least half of the CPU capacity of the machine or container is idle. */
public final class SpareTime {

    private static final double USED_MAX = 0.5;

    private final DoubleSupplier machineLoad;
    private final DoubleSupplier ownLoad;

    /**
     * Creates a detector from two load sources.
     *
     * @param machineLoad the CPU load from 0 to 1 since the previous call, or negative if not known yet
     * @param ownLoad the part of that load caused by this process
     */
    SpareTime(DoubleSupplier machineLoad, DoubleSupplier ownLoad) {
        this.machineLoad = machineLoad;
        this.ownLoad = ownLoad;
    }

    public static SpareTime ofThisMachine() {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return new SpareTime(system::getCpuLoad, system::getProcessCpuLoad);
    }

    /** Returns whether other processes used at most half of the CPU since the last call. */
    boolean is() {
        double machine = machineLoad.getAsDouble();
        double own = ownLoad.getAsDouble();
        return machine >= 0 && own >= 0 && machine - own <= USED_MAX;
    }

    /** Returns whether all processes, including this one, used at most half of the CPU since the last call. */
    boolean isQuiet() {
        double machine = machineLoad.getAsDouble();
        return machine >= 0 && machine <= USED_MAX;
    }
}
