package io.lynse.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.node.app.BackgroundTraining.Outcome;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;

/**
 * Tests the node's part of the training run with a fake launcher. {@code LauncherIT} tests the
 * launcher's part.
 */
class BackgroundTrainingIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"0,CREATED", "75,SKIPPED", "1,FAILED"})
    void theLaunchersExitCodeIsTheOutcome(int code, Outcome outcome) throws Exception {
        assertThat(training("exit " + code).run()).isEqualTo(outcome);
    }

    @Test
    void theLauncherRunsAtTheLowestPriorityOnTheNodesJdk() throws Exception {
        var _ =
                training("echo $* $(ps -o nice= -p $$) \"$JAVA_HOME\" ${HOME:-isolated} >seen")
                        .run();
        assertThat(Files.readString(directory.resolve("seen")))
                .containsPattern("^prepare --for-node \\d+ (19|20) ")
                .endsWith(System.getProperty("java.home") + " isolated\n");
    }

    @Test
    void oneNodeTrainsAtATimeAndAKilledNodeLeavesNeitherLockNorProcess() throws Exception {
        // The variable keeps the long class path off the command lines.
        String classPath = System.getProperty("java.class.path");
        Files.writeString(directory.resolve("classpath"), classPath);
        BackgroundTraining first =
                training(
                        "CLASSPATH=$(cat classpath) '%s' -XX:TieredStopAtLevel=1 io.lynse.aot.AttachedMain '%s'; echo $? >code"
                                .formatted(JAVA, EndlessRun.class.getName()));
        var command =
                new ProcessBuilder(
                                JAVA,
                                "-XX:TieredStopAtLevel=1",
                                FakeNode.class.getName(),
                                first.launcher().toString(),
                                first.directory().toString())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("node.log").toFile());
        command.environment().put("CLASSPATH", classPath);
        // At the lowest priority, a JVM could need minutes to start on a busy machine.
        script("nice", "shift 2; exec \"$@\"");
        command.environment().put("PATH", directory + ":" + System.getenv("PATH"));
        Process node = command.start();
        try {
            await().atMost(TIMEOUT).until(() -> Files.exists(directory.resolve("running")));
            var second = new BackgroundTraining(script("second", "exit 0"), first.directory());
            assertThat(second.run()).isEqualTo(Outcome.SKIPPED);

            node.toHandle().destroyForcibly(); // leaves the pipes to the kernel
            node.waitFor();

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(directory.resolve("code")).hasContent("75"));
            assertThat(second.run()).isEqualTo(Outcome.CREATED);
        } finally {
            node.destroyForcibly();
        }
    }

    private BackgroundTraining training(String launcher) throws IOException {
        return new BackgroundTraining(
                script("lynse", "cd '" + directory + "'\n" + launcher),
                directory.resolve("cache/target"));
    }

    private Path script(String name, String text) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + text + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** A process that does nothing but train. */
    public static final class FakeNode {
        private FakeNode() {}

        public static void main(String[] args) throws IOException, InterruptedException {
            System.out.println(new BackgroundTraining(Path.of(args[0]), Path.of(args[1])).run());
        }
    }

    /** A training run that never ends by itself. */
    public static final class EndlessRun {
        private EndlessRun() {}

        public static void main(String[] args) throws IOException, InterruptedException {
            Files.createFile(Path.of("running"));
            Thread.currentThread().join();
        }
    }
}
