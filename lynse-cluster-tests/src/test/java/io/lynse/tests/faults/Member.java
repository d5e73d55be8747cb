package io.lynse.tests.faults;

import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One node with what can be done to it.
 *
 * @param number its place on the network
 * @param disk   null: it lies on the machine's own, or keeps no data
 * @param clock  null: it reads the machine's own
 */
record Member(int number, Node node, @Nullable Disk disk, @Nullable WallClock clock) implements AutoCloseable {

    /** For faults, where many nodes share a machine and nobody is timed. */
    static final String SMALL_JVM = LynseProcess.SHORT_LIVED + " -Xmx192m";
    /** Nothing beside what {@code bin/lynse} chooses for every server. */
    static final String SERVER_JVM = "";

    /** @param jvm its options */
    static Map<String, String> environment(String jvm, @Nullable WallClock clock) {
        Map<String, String> environment = new HashMap<>(Map.of("LYNSE_JAVA_OPTS", jvm));
        if (clock != null) environment.putAll(clock.environment());
        return environment;
    }

    @Override
    public Disk disk() {
        return Objects.requireNonNull(disk, () -> node.name() + " has no disk of its own");
    }

    @Override
    public WallClock clock() {
        return Objects.requireNonNull(clock, () -> node.name() + " has no clock of its own");
    }

    @Override
    public void close() throws IOException {
        node.close();
        if (disk != null) disk.close();
    }
}
