package io.lynse.tests.faults;

import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The fault injection facilities of this machine. Unsupported kinds of fault are skipped and reported with the reason. */
final class Machine implements AutoCloseable {

    private static final Set<Fault.Kind> DISKS = EnumSet.of(Fault.Kind.FULL_DISK, Fault.Kind.SLOW_DISK, Fault.Kind.STUCK_DISK);

    private final Path folder;
    private final Map<Fault.Kind, String> skipped = new EnumMap<>(Fault.Kind.class);
    private final @Nullable Switchboard network;
    private final @Nullable Path clocks;

    /**
     * Detects and sets up all available facilities.
     *
     * @param folder an empty directory
     * @param places the number of nodes
     */
    Machine(Path folder, int places) {
        this.folder = folder;
        network = trying(EnumSet.of(Fault.Kind.PARTITION), () -> Switchboard.open(places));
        clocks = trying(EnumSet.of(Fault.Kind.CLOCK_JUMP), () -> WallClock.compile(folder));
        tryDisks();
    }

    private Machine(Path folder) {
        this.folder = folder;
        network = null;
        clocks = null;
        EnumSet.complementOf(EnumSet.of(Fault.Kind.KILL, Fault.Kind.PAUSE)).forEach(kind -> skipped.put(kind, "not requested"));
    }

    /** Returns an environment with only process faults. Nodes use the host's network, disks and clock. */
    static Machine plain(Path folder) {
        return new Machine(folder);
    }

    /** Returns an environment with process faults and a separate disk for each node. */
    static Machine withDisks(Path folder) {
        var machine = new Machine(folder);
        machine.skipped.keySet().removeAll(DISKS);
        machine.tryDisks();
        return machine;
    }

    private void tryDisks() {
        trying(DISKS, () -> {
            Path place = folder.resolve("disk");
            try (Disk disk = Disk.mount(place)) {
                disk.freeze();
                disk.thaw();
            }
            Files.delete(folder.resolve("disk.img"));
            return place;
        });
    }

    private interface Trial<T> {
        T run() throws IOException;
    }

    private <T> @Nullable T trying(Set<Fault.Kind> kinds, Trial<T> trial) {
        try {
            return trial.run();
        } catch (IOException cannot) {
            kinds.forEach(kind -> skipped.put(kind, String.valueOf(cannot.getMessage())));
            return null;
        }
    }

    Map<Fault.Kind, String> skipped() {
        return Map.copyOf(skipped);
    }

    Set<Fault.Kind> possible() {
        Set<Fault.Kind> possible = EnumSet.allOf(Fault.Kind.class);
        possible.removeAll(skipped.keySet());
        return possible;
    }

    /** Returns an address for each node, on the partitionable network if there is one. */
    List<Node.Place> places(int count) {
        if (network == null) return FreePorts.find(count).stream().map(Node.Place::loopback).toList();
        return IntStream.range(0, count).mapToObj(network::place).toList();
    }

    Switchboard network() {
        if (network == null) throw new IllegalStateException("network partitions are not supported: " + skipped);
        return network;
    }

    @Nullable Disk disk(Path place) throws IOException {
        return possible().containsAll(DISKS) ? Disk.mount(place) : null;
    }

    @Nullable WallClock clock(String node) throws IOException {
        return clocks == null ? null : WallClock.of(clocks, folder, node);
    }

    @Override
    public void close() throws IOException {
        if (network != null) network.close();
    }
}
