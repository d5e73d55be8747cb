package io.lynse.tests.faults;

import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The fault injection facilities of this machine. Unsupported kinds of fault are skipped and
 * reported with the reason.
 */
final class FaultEnvironment implements AutoCloseable {

    private static final Set<Fault.Kind> DISKS =
            EnumSet.of(Fault.Kind.FULL_DISK, Fault.Kind.SLOW_DISK, Fault.Kind.STUCK_DISK);

    private final Path directory;
    private final Map<Fault.Kind, String> skippedFaults = new EnumMap<>(Fault.Kind.class);
    private final @Nullable NamespaceNetwork network;
    private final @Nullable Path clocks;

    /**
     * Detects and sets up all available facilities.
     *
     * @param directory an empty directory
     * @param nodeCount the number of nodes
     */
    FaultEnvironment(Path directory, int nodeCount) {
        this.directory = directory;
        network =
                trySetup(EnumSet.of(Fault.Kind.PARTITION), () -> NamespaceNetwork.open(nodeCount));
        clocks = trySetup(EnumSet.of(Fault.Kind.CLOCK_JUMP), () -> WallClock.compile(directory));
        tryDisks();
    }

    private FaultEnvironment(Path directory) {
        this.directory = directory;
        network = null;
        clocks = null;
        EnumSet.complementOf(EnumSet.of(Fault.Kind.KILL, Fault.Kind.PAUSE))
                .forEach(kind -> skippedFaults.put(kind, "not requested"));
    }

    /**
     * Returns an environment with only process faults. Nodes use the host's network, disks and
     * clock.
     */
    static FaultEnvironment processesOnly(Path directory) {
        return new FaultEnvironment(directory);
    }

    /** Returns an environment with process faults and a separate disk for each node. */
    static FaultEnvironment withDisks(Path directory) {
        var machine = new FaultEnvironment(directory);
        machine.skippedFaults.keySet().removeAll(DISKS);
        machine.tryDisks();
        return machine;
    }

    private void tryDisks() {
        trySetup(
                DISKS,
                () -> {
                    Path mountPoint = directory.resolve("disk");
                    try (LoopDisk disk = LoopDisk.mount(mountPoint)) {
                        disk.freeze();
                        disk.thaw();
                    }
                    Files.delete(directory.resolve("disk.img"));
                    return mountPoint;
                });
    }

    private interface Setup<T> {
        T run() throws IOException;
    }

    private <T> @Nullable T trySetup(Set<Fault.Kind> kinds, Setup<T> setup) {
        try {
            return setup.run();
        } catch (IOException unsupported) {
            kinds.forEach(
                    kind -> skippedFaults.put(kind, String.valueOf(unsupported.getMessage())));
            return null;
        }
    }

    Map<Fault.Kind, String> skippedFaults() {
        return Map.copyOf(skippedFaults);
    }

    Set<Fault.Kind> supportedFaults() {
        Set<Fault.Kind> supportedFaults = EnumSet.allOf(Fault.Kind.class);
        supportedFaults.removeAll(skippedFaults.keySet());
        return supportedFaults;
    }

    /** Returns an address for each node, on the partitionable network if there is one. */
    List<Node.Address> nodeAddresses(int count) {
        if (network == null) {
            return FreePorts.find(count).stream().map(Node.Address::loopback).toList();
        }
        return IntStream.range(0, count).mapToObj(network::nodeAddress).toList();
    }

    NamespaceNetwork network() {
        if (network == null) {
            throw new IllegalStateException(
                    "network partitions are not supported: " + skippedFaults);
        }
        return network;
    }

    @Nullable LoopDisk disk(Path mountPoint) throws IOException {
        return supportedFaults().containsAll(DISKS) ? LoopDisk.mount(mountPoint) : null;
    }

    @Nullable WallClock clock(String node) throws IOException {
        return clocks == null ? null : WallClock.of(clocks, directory, node);
    }

    @Override
    public void close() throws IOException {
        if (network != null) network.close();
    }
}
