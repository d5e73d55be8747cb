package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import tools.jackson.databind.JsonNode;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs the command of a rendered container on this machine, with shell scripts in place of the
 * image's programs.
 */
final class ContainerScript {

    private ContainerScript() {}

    /**
     * Returns the lines that the command printed. The command must succeed.
     *
     * @param fakePrograms shell scripts by program name
     */
    static List<String> run(
            JsonNode container,
            Map<String, String> environment,
            Map<String, String> fakePrograms,
            Path directory)
            throws IOException, InterruptedException {
        for (var program : fakePrograms.entrySet()) {
            Path file =
                    Files.writeString(
                            directory.resolve(program.getKey()),
                            "#!/bin/sh\n" + program.getValue());
            assertThat(file.toFile().setExecutable(true)).isTrue();
        }
        List<String> command =
                Stream.of("command", "args")
                        .flatMap(field -> container.path(field).valueStream())
                        .map(JsonNode::asString)
                        .toList();
        assertThat(command).as("the container's command").isNotEmpty();
        Path output = directory.resolve("output");
        var builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        builder.environment().put("PATH", directory + File.pathSeparator + System.getenv("PATH"));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("the command ended").isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readAllLines(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
