package io.lynse.tests.faults;

import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * One node and its fault injection facilities.
 *
 * @param number the node's position on the test network
 * @param disk its own disk, or null if it uses the host's disk or stores no data
 * @param clock its own clock, or null if it uses the host's clock
 */
record Member(int number, Node node, @Nullable LoopDisk disk, @Nullable WallClock clock)
        implements AutoCloseable {

    /** JVM options for fault runs, in which many nodes share a machine and nothing is timed. */
    static final String SMALL_JVM = LynseProcess.FAST_START_OPTIONS + " -Xmx192m";

    /** No JVM options other than the defaults of {@code bin/lynse}. */
    static final String SERVER_JVM = "";

    /** Returns the environment variables for a node with the given JVM options and clock. */
    static Map<String, String> environment(String jvm, @Nullable WallClock clock) {
        Map<String, String> environment = new HashMap<>(Map.of("LYNSE_JAVA_OPTS", jvm));
        if (clock != null) environment.putAll(clock.environment());
        return environment;
    }

    @Override
    public LoopDisk disk() {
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
