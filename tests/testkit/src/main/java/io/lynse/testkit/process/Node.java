package io.lynse.testkit.process;

import io.lynse.testkit.http.Api;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** One node across restarts. Its address, directory and flags stay the same. Not thread-safe. */
public final class Node implements AutoCloseable {

    /**
     * The address on which a node listens.
     *
     * @param commandPrefix the command prefix that enters the node's network namespace; empty for
     *     the host's network
     */
    public record Address(String host, int port, List<String> commandPrefix) {

        public Address {
            commandPrefix = List.copyOf(commandPrefix);
        }

        public static Address loopback(int port) {
            return new Address("127.0.0.1", port, List.of());
        }

        public String uri() {
            return "http://" + host + ":" + port;
        }
    }

    public static final Map<String, String> FAST_START_ENVIRONMENT =
            Map.of("LYNSE_JAVA_OPTS", LynseProcess.FAST_START_OPTIONS);

    /** The variable with the key that {@link #api} sends. The server ignores it. */
    public static final String CLIENT_KEY = "TEST_CLIENT_KEY";

    private final String name;
    private final Address address;
    private final Path directory;
    private final List<String> arguments;
    private final Map<String, String> variables;
    private @Nullable LynseProcess process;

    private Node(
            String name,
            Address address,
            Path directory,
            List<String> arguments,
            Map<String, String> variables) {
        this.name = name;
        this.address = address;
        this.directory = directory;
        this.arguments = List.copyOf(arguments);
        this.variables = Map.copyOf(variables);
    }

    /**
     * Returns a shard node, which is also a standalone server. Its data is in {@code
     * DIRECTORY/data/NAME}.
     */
    public static Node shard(String name, int port, Path directory, String... flags) {
        return shard(name, Address.loopback(port), directory, flags);
    }

    public static Node shard(String name, Address address, Path directory, String... flags) {
        return server(name, address, directory, List.of("--data-dir", "./data/" + name), flags);
    }

    /** Returns a coordinator for the cluster in {@code DIRECTORY/cluster.json}. */
    public static Node coordinator(int port, Path directory, String... flags) {
        return coordinator(Address.loopback(port), directory, flags);
    }

    static Node coordinator(Address address, Path directory, String... flags) {
        return server(
                "coordinator",
                address,
                directory,
                coordinatorArguments("./cluster_state.cache.json"),
                flags);
    }

    /** Returns one of several coordinators, with its own cache file. */
    static Node coordinator(String name, int port, Path directory, String... flags) {
        return coordinator(name, Address.loopback(port), directory, flags);
    }

    static Node coordinator(String name, Address address, Path directory, String... flags) {
        return server(
                name, address, directory, coordinatorArguments("./" + name + ".cache.json"), flags);
    }

    private static List<String> coordinatorArguments(String cache) {
        return List.of(
                "--role",
                "coordinator",
                "--cluster-config",
                "./cluster.json",
                "--cluster-state",
                cache);
    }

    /**
     * Returns an equal node that is configured by {@code DIRECTORY/NAME.yaml} and listens on the
     * address.
     */
    static Node equalNode(String name, Address address, Path directory) {
        return new Node(
                name,
                address,
                directory,
                List.of("server", "--config", "./" + name + ".yaml"),
                FAST_START_ENVIRONMENT);
    }

    /**
     * Returns a node from a documented command line, such as {@code lynse serve --port PORT ...}.
     */
    public static Node fromCommandLine(String command, Path directory) {
        List<String> words = List.of(command.strip().split("\\s+"));
        if (!words.getFirst().equals("lynse")) {
            throw new IllegalArgumentException("not a lynse command: " + command);
        }
        int port = Integer.parseInt(words.get(words.indexOf("--port") + 1));
        return new Node(
                "port-" + port,
                Address.loopback(port),
                directory,
                words.subList(1, words.size()),
                FAST_START_ENVIRONMENT);
    }

    private static Node server(
            String name,
            Address address,
            Path directory,
            List<String> roleArguments,
            String... flags) {
        var arguments =
                new ArrayList<>(
                        List.of(
                                "serve",
                                "--host",
                                address.host,
                                "--port",
                                Integer.toString(address.port)));
        arguments.addAll(roleArguments);
        Collections.addAll(arguments, flags);
        return new Node(name, address, directory, arguments, FAST_START_ENVIRONMENT);
    }

    /** Returns the same node with different environment variables. */
    public Node withEnvironment(Map<String, String> environment) {
        return new Node(name, address, directory, arguments, environment);
    }

    /** Returns a copy of this node with these variables in addition to its own. */
    public Node withVariables(Map<String, String> added) {
        var merged = new HashMap<>(variables);
        merged.putAll(added);
        return withEnvironment(merged);
    }

    /** Returns a copy of this node with additional command-line flags. */
    public Node withFlags(String... flags) {
        return new Node(
                name,
                address,
                directory,
                Stream.concat(arguments.stream(), Stream.of(flags)).toList(),
                variables);
    }

    public Node start() throws IOException {
        if (process != null && process.isAlive()) {
            throw new IllegalStateException(name + " is already running");
        }
        process = LynseProcess.start(name, directory, variables, address.commandPrefix, arguments);
        return this;
    }

    /** Starts the node with the {@code bin/lynse} of another release, installed in a directory. */
    public Node startFrom(Path installation) throws IOException {
        if (isAlive()) throw new IllegalStateException(name + " is already running");
        var command = new ArrayList<>(address.commandPrefix);
        command.add(installation.resolve("bin/lynse").toString());
        command.addAll(arguments);
        process = LynseProcess.launch(name, directory, variables, command);
        return this;
    }

    public Node awaitReady() {
        running().awaitReady(api());
        return this;
    }

    /** Returns a client, which sends the key in the node's {@link #CLIENT_KEY} variable, if any. */
    public Api api() {
        return new Api(uri(), variables.getOrDefault(CLIENT_KEY, ""));
    }

    public String uri() {
        return address.uri();
    }

    public String name() {
        return name;
    }

    public int port() {
        return address.port;
    }

    public Path dataDirectory() {
        return directory.resolve("data").resolve(name);
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    public long pid() {
        return running().pid();
    }

    public void kill() {
        running().kill();
    }

    /** Sends SIGSTOP. The process is frozen until {@link #resume}. */
    public void pause() throws IOException {
        running().signal("STOP");
    }

    public void resume() throws IOException {
        running().signal("CONT");
    }

    public int stop() {
        return running().stop();
    }

    /** Waits for the process to exit and returns its exit code. */
    public int awaitExit() {
        return running().awaitExit();
    }

    /** Returns the user and system CPU time of the process since it started. */
    public Duration cpuTime() {
        return running().cpuTime();
    }

    /** Returns the resident set size (RSS) of the process. Requires Linux. */
    public long residentBytes() throws IOException {
        Path status = Path.of("/proc", Long.toString(running().pid()), "status");
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow(() -> new IOException(status + " has no VmRSS line"));
    }

    /** Returns the output of all runs. */
    public String output() {
        return running().output();
    }

    @Override
    public void close() {
        if (process != null) process.close();
    }

    private LynseProcess running() {
        return Objects.requireNonNull(process, () -> name + " was never started");
    }
}
