package io.lynse.http.training;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

/**
 * A service that {@code bin/lynse prepare} has unpacked.
 *
 * @param start the directory with {@code app.jar}, and with the JVM options in {@code
 *     training/jvm.options}. Data and logs go into {@code training}, which the launcher deletes.
 * @param usesVectorApi whether the service has the Vector API on its boot class path
 */
record TrainedService(Path start, boolean usesVectorApi) {

    private static final Duration EXIT_TIMEOUT = Duration.ofMinutes(5);
    private static final String PROFILE = "-XX:AOTConfiguration=app.aotconf";

    /** Returns the path of a temporary file. */
    Path file(String name) {
        return start.resolve("training").resolve(name);
    }

    /**
     * Copies the classes of the running JDK's Vector API into {@code vector-api.jar}. The JVM
     * caches neither linked classes nor method profiles if an incubator module is resolved, so a
     * prepared service loads these classes from the boot class path instead.
     */
    void copyVectorApi() throws IOException {
        Path module = Path.of(URI.create("jrt:/jdk.incubator.vector"));
        try (var jar = new JarOutputStream(Files.newOutputStream(vectorApi()));
                Stream<Path> files = Files.walk(module.resolve("jdk"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                jar.putNextEntry(new JarEntry(module.relativize(file).toString()));
                Files.copy(file, jar);
            }
        }
    }

    /** Runs a main class in a JVM that records its classes and method profiles until it exits. */
    Process record(String mainClass, List<String> arguments) throws IOException {
        var words = new ArrayList<>(List.of("-XX:AOTMode=record", PROFILE, mainClass));
        words.addAll(arguments);
        return run("service", words);
    }

    /** Stops the recorded process, and creates {@code app.aot} from its recording. */
    void createCache(Process recorded) throws IOException, InterruptedException {
        recorded.destroy();
        awaitExit(recorded);
        // Cached adapters are machine code, which can crash a processor of another model.
        List<String> options =
                List.of(
                        "-XX:AOTMode=create",
                        PROFILE,
                        "-XX:AOTCache=app.aot",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-AOTAdapterCaching",
                        "-XX:-AOTStubCaching");
        int code = awaitExit(run("cache", options));
        if (code != 0) {
            throw new IOException(
                    "the JVM that creates the AOT cache in " + start + " exited with code " + code);
        }
        Files.move(file("app.aot"), start.resolve("app.aot"), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path vectorApi() {
        return start.resolve("vector-api.jar");
    }

    private Process run(String name, List<String> arguments) throws IOException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("@jvm.options");
        if (usesVectorApi) command.add("-Xbootclasspath/a:" + vectorApi());
        // The warm-up would put its synthetic rows into the profiles.
        command.addAll(List.of("-Xmx512m", "-XX:MetaspaceSize=128m", "-Dlynse.warm-up=false"));
        command.addAll(List.of("-Dlynse.stop-wait=1s", "-Dlynse.http.drain-timeout=100ms"));
        command.addAll(List.of("-cp", start.resolve("app.jar").toString()));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .directory(file("").toFile())
                .redirectErrorStream(true)
                .redirectOutput(file(name + ".log").toFile())
                .start();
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
