package io.lynse.aot;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A service that {@code bin/lynse prepare} has unpacked.
 *
 * @param start the directory with {@code app.jar}, and with the JVM options in {@code
 *     training/jvm.options}. Data and logs go into {@code training}, which the launcher deletes.
 */
record TrainedService(Path start) {

    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(5);
    private static final String RECORDING = "-XX:AOTConfiguration=app.aotconf";

    /**
     * The options of the JVMs that record and create a cache. The cache holds only classes. Method
     * profiles of a synthetic workload would delay the compilation of the real one, and cached
     * adapters and stubs are machine code, which can crash a processor of another model.
     */
    private static final List<String> CLASSES_ONLY =
            List.of(
                    "-XX:+UnlockDiagnosticVMOptions",
                    "-XX:-AOTRecordTraining",
                    "-XX:-AOTReplayTraining",
                    "-XX:-AOTAdapterCaching",
                    "-XX:-AOTStubCaching");

    /** These JVMs run for seconds, so the C2 compiler would only take CPU time from them. */
    private static final List<String> SHORT_RUN =
            List.of(
                    "-XX:TieredStopAtLevel=1",
                    "-XX:ReservedCodeCacheSize=240m",
                    "-Xmx512m",
                    "-XX:MetaspaceSize=128m",
                    "-Dlynse.warm-up=false",
                    "-Dlynse.stop-wait=1s",
                    "-Dlynse.http.drain-timeout=100ms");

    /** Returns the path of a temporary file. */
    Path file(String name) {
        return start.resolve("training").resolve(name);
    }

    /** Runs a main class in a JVM that records the loaded classes until it exits. */
    Process record(String mainClass, List<String> arguments, Map<String, String> variables)
            throws IOException {
        var words =
                new ArrayList<>(
                        List.of(
                                "-XX:AOTMode=record",
                                RECORDING,
                                AttachedMain.class.getName(),
                                mainClass));
        words.addAll(arguments);
        ProcessBuilder jvm = jvm("service", words);
        jvm.environment().putAll(variables);
        return jvm.start();
    }

    /** Stops the recorded process, and creates {@code app.aot} from its recording. */
    void createCache(Process recorded) throws IOException, InterruptedException {
        recorded.toHandle().destroy(); // unlike Process.destroy, this leaves standard input open
        awaitExit(recorded);
        List<String> options = List.of("-XX:AOTMode=create", RECORDING, "-XX:AOTCache=app.aot");
        int code = awaitExit(jvm("cache", options).start());
        if (code != 0) {
            throw new IOException(
                    "the JVM that creates the AOT cache in " + start + " exited with code " + code);
        }
        Files.move(file("app.aot"), start.resolve("app.aot"), StandardCopyOption.ATOMIC_MOVE);
        fsync();
    }

    /**
     * The JVM does not verify a cache, so one that a power failure has damaged could crash every
     * start.
     */
    private void fsync() throws IOException {
        try (Stream<Path> paths = Files.walk(start)) {
            for (Path path : paths.filter(path -> !path.startsWith(file(""))).toList()) {
                if (Files.isSymbolicLink(path)) continue;
                try (FileChannel channel = FileChannel.open(path)) {
                    channel.force(true);
                }
            }
        }
    }

    private ProcessBuilder jvm(String name, List<String> arguments) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("@jvm.options");
        command.addAll(CLASSES_ONLY);
        command.addAll(SHORT_RUN);
        command.addAll(List.of("-cp", start.resolve("app.jar").toString()));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .directory(file("").toFile())
                .redirectErrorStream(true)
                .redirectOutput(file(name + ".log").toFile());
    }

    private int awaitExit(Process process) throws IOException, InterruptedException {
        if (!process.waitFor(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new IOException(
                    "a JVM of "
                            + start
                            + " did not exit within "
                            + EXIT_TIMEOUT.toSeconds()
                            + " s");
        }
        return process.exitValue();
    }
}
