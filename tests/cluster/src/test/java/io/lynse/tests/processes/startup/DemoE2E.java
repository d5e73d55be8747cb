package io.lynse.tests.processes.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.cli.demo.LoadSampleCommand;
import io.lynse.cli.status.StatusCommand;
import io.lynse.cli.vectors.SearchCommand;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Runs the README's demo commands in a Turkish locale, with a space in the data path. */
class DemoE2E {

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    @Test
    void reportsAFailoverAndRestartsTheKilledPrimary(@TempDir Path directory) throws IOException {
        int port = reserveFivePorts();
        String url = "--url=http://127.0.0.1:" + port;
        Path temporary = Files.createDirectory(directory.resolve("with space"));
        String options =
                "-Duser.language=tr -Duser.country=TR \"-Djava.io.tmpdir=" + temporary + "\"";
        try (var demo =
                LynseProcess.start(
                        "demo",
                        directory,
                        Map.of("JDK_JAVA_OPTIONS", options),
                        List.of("demo", "--port=" + port))) {
            String startup = awaitOutput(demo, "delete its data.\n");
            assertThat(startup)
                    .contains(
                            "Loaded 5,000",
                            "Loaded 3,600",
                            "recall@10   1.0000",
                            "-d '@" + temporary);
            String hits = run(new SearchCommand(), url, "demo/packages", "--id=1");

            findChild(".*port " + (port + 1) + " .*/sg0-primary").destroyForcibly();

            assertThat(run(new SearchCommand(), url, "demo/packages", "--id=1")).isEqualTo(hits);
            assertThat(
                            run(
                                    new LoadSampleCommand(),
                                    url,
                                    "--data="
                                            + Repository.root().resolve("samples/debian-packages")))
                    .contains(
                            "vectors to demo/packages",
                            "vectors to qdrant/packages",
                            "Kept the 3,600 log events");
            String killed = "sg0-primary (port " + (port + 1) + ") ";
            String events = awaitOutput(demo, "as a replica.\n").substring(startup.length());
            assertThat(events.lines())
                    .containsExactly(
                            killed + "exited with code 137.",
                            "sg0-replica (port " + (port + 2) + ") was promoted to primary.",
                            killed + "is restarting.",
                            killed + "is in sync again, as a replica.");
            assertThat(run(new StatusCommand(), url, "--verbose"))
                    .contains("primary  http://127.0.0.1:" + (port + 2));

            ProcessHandle restarted = findChild(".*port " + (port + 1) + " .*/sg0-primary");
            demo.stop(TIMEOUT);
            assertThat(restarted.isAlive()).isFalse();
            assertThat(demo.output()).isEqualTo(startup + events);
            assertThat(temporary).isDirectoryNotContaining("glob:**/lynse-demo-*");
        }
    }

    private static int reserveFivePorts() {
        while (true) {
            int first = FreePorts.find(1).getFirst();
            if (IntStream.range(first + 1, first + 5).allMatch(FreePorts::tryReserve)) return first;
        }
    }

    private static ProcessHandle findChild(String commandPattern) {
        return ProcessHandle.current()
                .descendants()
                .filter(child -> child.info().commandLine().orElse("").matches(commandPattern))
                .findFirst()
                .orElseThrow();
    }

    private static String awaitOutput(LynseProcess demo, String text) {
        return await().atMost(TIMEOUT)
                .failFast(demo::assertAlive)
                .until(demo::output, output -> output.contains(text));
    }

    private static String run(Object command, String... arguments) {
        var output = new StringWriter();
        assertThat(
                        new CommandLine(command)
                                .setCaseInsensitiveEnumValuesAllowed(true)
                                .setOut(new PrintWriter(output))
                                .execute(arguments))
                .isZero();
        return output.toString();
    }
}
