package io.lynse.cli.cluster;

import io.lynse.cli.CommandFailedException;
import io.lynse.error.IoErrors;
import io.lynse.files.FileTrees;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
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
    private final Path launcher;
    private final Map<ClusterPlan.Node, Process> processes = new LinkedHashMap<>();
    private volatile boolean closing;

    /**
     * A node process that has exited.
     *
     * @param description a message with the node's name, its exit code and the end of its log
     */
    public record NodeExit(String name, int exitCode, String description) {}

    private LocalCluster(ClusterPlan plan, Path launcher, Watchdog watchdog) {
        this.launcher = launcher;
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
        var cluster = new LocalCluster(plan, launcher, Watchdog.start(plan.directory()));
        try {
            checkPortsFree(plan);
            Files.createDirectories(plan.directory());
            Files.writeString(plan.configFile(), plan.configJson());
            for (ClusterPlan.Node node : plan.nodes()) cluster.start(node);
            return cluster;
        } catch (IOException | RuntimeException failure) {
            cluster.close();
            throw failure;
        }
    }

    /** Starts or restarts a node, unless the cluster is closing. */
    synchronized void start(ClusterPlan.Node node) throws IOException {
        if (closing) return;
        var command = new ArrayList<String>();
        command.add(launcher.toString());
        command.addAll(node.arguments());
        Path log = plan.logFile(node);
        var builder =
                new ProcessBuilder(command)
                        .directory(plan.directory().toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        prepareEnvironment(builder.environment());
        Process process = builder.start();
        process.getOutputStream().close();
        processes.put(node, process);
        watchdog.watch(processes.values());
    }

    // Settings for the user's own nodes (LYNSE_PORT, LYNSE_API_KEY, PORT and so on) must not affect
    // these nodes.
    private static void prepareEnvironment(Map<String, String> environment) {
        environment
                .keySet()
                .removeIf(name ->
                        name.equals("PORT")
                                || (name.startsWith("LYNSE_") && !name.equals("LYNSE_JAVA_OPTS")));
        environment.merge(
                "LYNSE_JAVA_OPTS", MEMORY_OPTIONS, (user, defaults) -> defaults + " " + user);
        environment.put("JAVA_HOME", System.getProperty("java.home"));
    }

    /** Returns the first node that has exited, if any. */
    public synchronized Optional<NodeExit> firstExit() {
        return processes.keySet().stream()
                .filter(node -> !isAlive(node))
                .findFirst()
                .map(this::describe);
    }

    boolean isAlive(ClusterPlan.Node node) {
        return process(node).isAlive();
    }

    int exitCode(ClusterPlan.Node node) {
        return process(node).exitValue();
    }

    private synchronized Process process(ClusterPlan.Node node) {
        return Objects.requireNonNull(processes.get(node));
    }

    /** Returns whether {@link #close} has been called. */
    public boolean isClosing() {
        return closing;
    }

    private NodeExit describe(ClusterPlan.Node node) {
        int exitCode = exitCode(node);
        return new NodeExit(
                node.name(), exitCode, describe(node, "exited (exit code " + exitCode + ")"));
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
        processes.values().forEach(Process::destroy);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS_MAX);
        processes.values().forEach(process -> awaitExitOrKill(deadline, process));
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
                    "lynse: could not remove " + directory + ": " + IoErrors.describe(failure));
        }
    }

    private static void checkPortsFree(ClusterPlan plan) {
        for (ClusterPlan.Node node : plan.nodes()) {
            try {
                probe(node.port());
            } catch (IOException taken) {
                throw new CommandFailedException(
                        String.format(
                                Locale.ROOT,
                                "port %d for %s is already in use (%s): stop the process that uses"
                                        + " it, or choose another first port with --port",
                                node.port(),
                                node.name(),
                                IoErrors.describe(taken)),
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
