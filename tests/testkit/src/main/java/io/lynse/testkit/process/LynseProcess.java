package io.lynse.testkit.process;

import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.junit.ServerAssertions;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * One run of {@code bin/lynse}. Its output goes to a file that is kept after the test. A shutdown
 * hook of the test JVM kills any process that is still running.
 */
public final class LynseProcess implements AutoCloseable {

    /** The timeouts allow for a heavily loaded machine. A process exit is detected immediately. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(300);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(120);
    private static final int TAIL_LINES = 40;
    private static final String ENABLE_ASSERTIONS = "-ea:io.lynse...";

    /**
     * The launcher sizes memory from the machine. Tests set fixed sizes, so that they behave alike
     * on every machine.
     */
    public static final String FIXED_MEMORY = "-Xmx512m -XX:MaxDirectMemorySize=2g";

    /**
     * JVM options that cut the startup cost to a third: C1 only, the serial collector and no
     * warm-up. The demos and the containers cover the production options. The code cache keeps its
     * production size, because the small C1-only default would trigger a GC whenever part of it
     * fills up.
     */
    public static final String FAST_START_OPTIONS =
            "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC"
                    + " -Dlynse.warm-up=false "
                    + FIXED_MEMORY;

    private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> RUNNING.forEach(Process::destroyForcibly),
                                "end-lynse-processes"));
    }

    private final String name;
    private final Process process;
    private final Path output;

    private LynseProcess(String name, Process process, Path output) {
        this.name = name;
        this.process = process;
        this.output = output;
    }

    /**
     * Runs {@code bin/lynse ARGUMENTS}.
     *
     * @param directory the working directory; output is appended to {@code NAME.log} in it
     * @param variables added to the environment, after inherited LYNSE_ and AWS_ variables are
     *     removed
     */
    public static LynseProcess start(
            String name, Path directory, Map<String, String> variables, List<String> arguments)
            throws IOException {
        return start(name, directory, variables, List.of(), arguments);
    }

    /**
     * Runs {@code bin/lynse ARGUMENTS} through a wrapper.
     *
     * @param commandPrefix the wrapper command, which must exec the node so that both have the same
     *     process id
     */
    static LynseProcess start(
            String name,
            Path directory,
            Map<String, String> variables,
            List<String> commandPrefix,
            List<String> arguments)
            throws IOException {
        var command = new ArrayList<>(commandPrefix);
        command.add(Repository.root().resolve("bin/lynse").toString());
        command.addAll(arguments);
        return launch(name, directory, variables, command);
    }

    /** Like {@link #start(String, Path, Map, List)}, but runs the alias {@code bin/lynxdb}. */
    public static LynseProcess startLynxdb(
            String name, Path directory, Map<String, String> variables, List<String> arguments)
            throws IOException {
        var command = new ArrayList<>(List.of(Repository.root().resolve("bin/lynxdb").toString()));
        command.addAll(arguments);
        return launch(name, directory, variables, command);
    }

    /**
     * Runs {@code java ARGUMENTS} with the JDK of the tests, for a server that needs no packaged
     * jar. The output is appended to {@code FOLDER/NAME.log}.
     */
    public static LynseProcess startJvm(String name, Path directory, List<String> arguments)
            throws IOException {
        var command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                ENABLE_ASSERTIONS));
        command.addAll(arguments);
        return launch(name, directory, Map.of(), command);
    }

    static LynseProcess launch(
            String name, Path directory, Map<String, String> variables, List<String> command)
            throws IOException {
        Path output = directory.resolve(name + ".log");
        var builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment()
                .keySet()
                .removeIf(variable -> variable.matches("(LYNSE|AWS|MINIO)_.*|PORT|(?i).*_PROXY"));
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        builder.environment().put("LYNSE_JAVA_OPTS", FAST_START_OPTIONS);
        builder.environment().put("LYNSE_AUTO_PREPARE", "false");
        builder.environment().putAll(variables);
        builder.environment()
                .compute("LYNSE_JAVA_OPTS", (_, options) -> ENABLE_ASSERTIONS + " " + options);
        Process process = builder.start();
        RUNNING.add(process);
        process.onExit().thenAccept(RUNNING::remove);
        return new LynseProcess(name, process, output);
    }

    /**
     * Waits until the server is ready. If the process exits instead, fails with the end of its
     * output.
     */
    public void awaitReady(Api api) {
        await().atMost(START_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    assertAlive();
                    return isReady(api);
                });
    }

    /** Fails the test with the end of the output if the process has exited. */
    public void assertAlive() {
        if (!process.isAlive()) {
            throw new AssertionError(name + " exited with " + process.exitValue() + ":\n" + tail());
        }
    }

    public static boolean isReady(Api api) {
        try {
            return api.get("/readyz").status() == 200;
        } catch (IOException notYet) {
            return false;
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    long pid() {
        return process.pid();
    }

    Duration cpuTime() {
        return process.info()
                .totalCpuDuration()
                .orElseThrow(() ->
                        new AssertionError(
                                name
                                        + " has exited, or this system does not report CPU"
                                        + " time"));
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill() {
        process.destroyForcibly();
        awaitExit();
    }

    /** Sets the soft limit of open files. Open descriptors stay usable. Requires Linux. */
    public void limitOpenFiles(int limit) throws IOException, InterruptedException {
        Process prlimit =
                new ProcessBuilder("prlimit", "--pid=" + pid(), "--nofile=" + limit + ":").start();
        if (prlimit.waitFor() != 0) throw new AssertionError("prlimit failed for " + name);
    }

    /** Sends a signal, named without the SIG prefix. */
    public void signal(String name) throws IOException {
        Process kill =
                new ProcessBuilder("kill", "-" + name, Long.toString(pid())).inheritIO().start();
        try {
            if (kill.waitFor() != 0) {
                throw new AssertionError("no process " + pid() + " for SIG" + name);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    /** Sends SIGTERM, as a service manager would, and returns the exit code. */
    int stop() {
        return stop(STOP_TIMEOUT);
    }

    /**
     * Sends SIGTERM and returns the exit code. Fails the test if the process does not exit within
     * the timeout.
     */
    public int stop(Duration timeout) {
        process.destroy();
        return awaitExit(timeout);
    }

    public int awaitExit() {
        return awaitExit(STOP_TIMEOUT);
    }

    private int awaitExit(Duration timeout) {
        try {
            if (!process.waitFor(timeout.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError(name + " did not exit within " + timeout + ":\n" + tail());
            }
            ServerAssertions.collect(output);
            return process.exitValue();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    /** Returns all output under this name so far, including that of earlier runs. */
    public String output() {
        try {
            return Files.readString(output, StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private String tail() {
        List<String> lines = output().lines().toList();
        return String.join(
                "\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    }

    @Override
    public void close() {
        process.destroyForcibly();
        awaitExit();
    }
}
