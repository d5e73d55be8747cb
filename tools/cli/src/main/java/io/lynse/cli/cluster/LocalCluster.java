package io.lynse.cli.cluster;

import io.lynse.cli.CommandFailedException;
import io.lynse.files.FileTrees;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Runs a {@link ClusterPlan}, with each node as a separate process started by {@code bin/lynse}.
 *
 * <p>{@link #close} stops the nodes and deletes their directory. If this process is killed, a
 * {@link Watchdog} does that instead.
 */
public final class LocalCluster implements AutoCloseable {

    private static final int TAIL_LINES = 25;
    private static final long STOP_SECONDS_MAX = 10;

    /** Overrides the launcher's memory sizing, which assumes one node per machine. */
    private static final String MEMORY_OPTIONS = "-Xmx512m -XX:MaxDirectMemorySize=2g";

    private final ClusterPlan plan;
    private final Watchdog watchdog;
    private final List<Running> running = new ArrayList<>();
    private volatile boolean closing;

    private record Running(ClusterPlan.Node node, Process process) {}

    /**
     * A node process that has exited.
     *
     * @param description a message with the node's name, its exit code and the end of its log
     */
    public record NodeExit(String name, int exitCode, String description) {

        private static final Set<Integer> SIGINT_SIGTERM = Set.of(130, 143);

        /** Returns whether the node exited on SIGINT or SIGTERM, for example because of Ctrl-C. */
        public boolean wasRequested() {
            return SIGINT_SIGTERM.contains(exitCode);
        }
    }

    private LocalCluster(ClusterPlan plan, Watchdog watchdog) {
        this.plan = plan;
        this.watchdog = watchdog;
    }

    /**
     * Starts all nodes without waiting for them to become ready. On failure, cleans up as {@link
     * #close} does.
     *
     * @param launcher the path of {@code bin/lynse}
     * @throws CommandFailedException if a port is in use
     */
    public static LocalCluster start(ClusterPlan plan, Path launcher) throws IOException {
        var cluster = new LocalCluster(plan, Watchdog.start(plan.directory()));
        try {
            checkPortsFree(plan);
            Files.createDirectories(plan.directory());
            Files.writeString(plan.configFile(), plan.configJson());
            for (ClusterPlan.Node node : plan.nodes()) cluster.start(node, launcher);
            return cluster;
        } catch (IOException | RuntimeException failure) {
            cluster.close();
            throw failure;
        }
    }

    private synchronized void start(ClusterPlan.Node node, Path launcher) throws IOException {
        var command = new ArrayList<String>();
        command.add(launcher.toString());
        command.addAll(node.arguments());
        Path log = plan.logFile(node);
        var builder =
                new ProcessBuilder(command)
                        .directory(plan.directory().toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        prepareEnvironment(builder.environment());
        Process process = builder.start();
        process.getOutputStream().close();
        watchdog.watch(process.toHandle());
        running.add(new Running(node, process));
    }

    // Settings for the user's own nodes (LYNSE_PORT, LYNSE_API_KEY, PORT and so on) must not affect
    // these nodes.
    private static void prepareEnvironment(Map<String, String> environment) {
        environment
                .keySet()
                .removeIf(
                        name ->
                                name.equals("PORT")
                                        || (name.startsWith("LYNSE_")
                                                && !name.equals("LYNSE_JAVA_OPTS")));
        environment.merge(
                "LYNSE_JAVA_OPTS", MEMORY_OPTIONS, (user, defaults) -> defaults + " " + user);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
    }

    /** Returns the first node that has exited, if any. */
    public synchronized Optional<NodeExit> firstExit() {
        return running.stream()
                .filter(node -> !node.process().isAlive())
                .findFirst()
                .map(this::describe);
    }

    /** Calls the listener asynchronously, once for each node that exits or has already exited. */
    public synchronized void onExit(Consumer<NodeExit> listener) {
        for (Running node : running) {
            var _ = node.process().onExit().thenAccept(process -> listener.accept(describe(node)));
        }
    }

    /** Returns whether {@link #close} has been called. */
    public boolean isClosing() {
        return closing;
    }

    private NodeExit describe(Running node) {
        int exitCode = node.process().exitValue();
        return new NodeExit(
                node.node().name(),
                exitCode,
                describe(node.node(), "exited (exit code " + exitCode + ")"));
    }

    /** Returns a message with the node's name, the given event and the end of its log. */
    public String describe(ClusterPlan.Node node, String event) {
        return LogTail.of(plan.logFile(node), TAIL_LINES).stream()
                .map("  "::concat)
                .collect(
                        Collectors.joining(
                                System.lineSeparator(),
                                node.name()
                                        + " "
                                        + event
                                        + ". Last lines of its log:"
                                        + System.lineSeparator(),
                                ""));
    }

    /**
     * Stops every node (SIGTERM, then SIGKILL after ten seconds) and deletes the directory.
     * Idempotent.
     */
    @Override
    public void close() {
        closing = true;
        stopAll();
    }

    private synchronized void stopAll() {
        running.forEach(node -> node.process().destroy());
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS_MAX);
        running.forEach(node -> awaitExitOrKill(deadline, node.process()));
        running.clear();
        deleteDirectory(plan.directory());
        watchdog.close();
    }

    private static void awaitExitOrKill(long deadline, Process process) {
        try {
            if (process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) return;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        process.destroyForcibly();
        process.onExit().join();
    }

    private static void deleteDirectory(Path directory) {
        try {
            FileTrees.delete(directory);
        } catch (IOException failure) {
            System.err.println(
                    "lynse: could not remove " + directory + ": " + failure.getMessage());
        }
    }

    private static void checkPortsFree(ClusterPlan plan) {
        for (ClusterPlan.Node node : plan.nodes()) {
            try {
                probe(node.port());
            } catch (IOException taken) {
                throw new CommandFailedException(
                        "port %d for %s is already in use (%s): stop the process that uses it, or choose another first port with --port"
                                .formatted(node.port(), node.name(), taken.getMessage()),
                        taken);
            }
        }
    }

    /** Returns whether a node could listen on both ports now. */
    public static boolean areFree(ClusterPlan.QdrantPorts ports) {
        try {
            probe(ports.http());
            probe(ports.grpc());
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    private static void probe(int port) throws IOException {
        try (var socket = new ServerSocket()) {
            // As in the services, a connection in TIME_WAIT does not make the port unavailable.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        }
    }
}
