package io.lynse.tests.chart;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.testkit.process.Repository;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Runs a Helm executable on this repository's chart. */
record Helm(Path program) {

    /** The names under which {@code .ci/tools} installs the two supported Helm versions. */
    private static final List<String> NAMES = List.of("helm3", "helm4");

    static final Path CHART = Repository.root().resolve("helm/lynse");

    /**
     * Rendered output, cached by command. Many tests render the same values, and the chart does not
     * change during a run.
     */
    private static final Map<List<String>, Result> TEMPLATES = new ConcurrentHashMap<>();

    /** Whether Helm exited with 0, and its output. */
    record Result(boolean ok, String text) {}

    /**
     * Returns the Helm executables on the PATH. With CI=true all are required. Otherwise the test
     * is skipped if there is none.
     */
    static List<Helm> installed() {
        List<Path> directories =
                Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of).toList();
        var found = new ArrayList<Helm>();
        for (String name : NAMES) {
            directories.stream()
                    .map(directory -> directory.resolve(name))
                    .filter(Files::isExecutable)
                    .findFirst()
                    .map(Helm::new)
                    .ifPresent(found::add);
        }
        if ("true".equals(System.getenv("CI")) && found.size() < NAMES.size()) {
            throw new AssertionError(
                    NAMES + " are required, but only " + found + " are on the PATH; run .ci/tools");
        }
        assumeTrue(
                !found.isEmpty(),
                "neither helm3 nor helm4 is on the PATH; run .ci/tools to install them");
        return found;
    }

    /** Returns the example values files, sorted by name. */
    static List<Path> valuesFiles() {
        try (Stream<Path> files = Files.list(CHART.resolve("ci"))) {
            return files.sorted().toList();
        } catch (IOException missing) {
            throw new AssertionError(missing);
        }
    }

    Result lint(Path values) throws IOException {
        return run(
                command(
                        Stream.of(
                                "lint",
                                "--strict",
                                CHART.toString(),
                                "--values",
                                values.toString())));
    }

    Result template(Path values, String... extraArguments) throws IOException {
        List<String> command =
                command(
                        Stream.concat(
                                Stream.of(
                                        "template",
                                        "release",
                                        CHART.toString(),
                                        "--namespace",
                                        "space",
                                        "--values",
                                        values.toString()),
                                Stream.of(extraArguments)));
        Result cached = TEMPLATES.get(command);
        if (cached != null) return cached;
        Result result = run(command);
        TEMPLATES.put(command, result);
        return result;
    }

    Manifests render(Path values, String... extraArguments) throws IOException {
        Result rendered = template(values, extraArguments);
        if (!rendered.ok()) {
            throw new AssertionError(this + " " + values.getFileName() + ": " + rendered.text());
        }
        return Manifests.parse(rendered.text());
    }

    /** Returns the notes that {@code helm install --set VALUES} prints. */
    String notes(String values) throws IOException {
        Result result =
                run(
                        command(
                                Stream.of(
                                        "install",
                                        "release",
                                        CHART.toString(),
                                        "--dry-run=client",
                                        "--set",
                                        values)));
        if (!result.ok()) throw new AssertionError(result.text());
        return result.text().substring(result.text().lastIndexOf("NOTES:"));
    }

    private List<String> command(Stream<String> arguments) {
        return Stream.concat(Stream.of(program.toString()), arguments).toList();
    }

    private static Result run(List<String> command) throws IOException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        Path discoveryCache = Repository.root().resolve("tests/repository/target/kube-cache");
        // The default is in the user's home.
        builder.environment().put("KUBECACHEDIR", discoveryCache.toString());
        Process process = builder.start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            return new Result(process.waitFor() == 0, text);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    @Override
    public String toString() {
        return program.getFileName().toString();
    }
}
