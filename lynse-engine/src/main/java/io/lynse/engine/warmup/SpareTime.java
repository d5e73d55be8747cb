package io.lynse.engine.warmup;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.DoubleSupplier;

/** Tells when half of the machine, or of the container, is unused. */
public final class SpareTime {

    private static final double USED_MAX = 0.5;

    private final DoubleSupplier machineLoad;
    private final DoubleSupplier ownLoad;

    /** @param machineLoad 0 to 1, since it was asked the last time; negative: not known yet @param ownLoad the part of it that is this process's */
    SpareTime(DoubleSupplier machineLoad, DoubleSupplier ownLoad) {
        this.machineLoad = machineLoad;
        this.ownLoad = ownLoad;
    }

    public static SpareTime ofThisMachine() {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return new SpareTime(system::getCpuLoad, system::getProcessCpuLoad);
    }

    /** Whether others left so much since the last call. */
    boolean is() {
        double machine = machineLoad.getAsDouble();
        double own = ownLoad.getAsDouble();
        return machine >= 0 && own >= 0 && machine - own <= USED_MAX;
    }

    /** Whether this process did, too. */
    boolean isQuiet() {
        double machine = machineLoad.getAsDouble();
        return machine >= 0 && machine <= USED_MAX;
    }
}
