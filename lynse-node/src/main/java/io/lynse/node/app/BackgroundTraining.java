package io.lynse.node.app;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.lynse.memory.MemoryPlan;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Creates the AOT cache of a node that has started without one, by running {@code bin/lynse
 * prepare} at the lowest priority. The launcher decides whether the machine has room for that run.
 *
 * <p>The node starts the run, because only the node knows that it is serving. The node also reaps
 * the child process, and holds a file lock that the kernel releases even after {@code kill -9}. The
 * run stops when its standard input ends, which happens when the node exits.
 *
 * @param launcher the path of {@code bin/lynse}
 * @param directory the directory of the node's start directories, which holds the lock file
 */
record BackgroundTraining(Path launcher, Path directory) {

    private static final Logger log = LoggerFactory.getLogger(BackgroundTraining.class);

    /** Leaves the processors to the node while it warms up and catches up. */
    private static final Duration DELAY = Duration.ofSeconds(10);

    /** The launcher's exit code if it has skipped the run, or if a signal has stopped it. */
    private static final int NO_RESULT = 75;

    enum Outcome {
        CREATED,
        SKIPPED,
        FAILED
    }

    /** Schedules the training run if {@code bin/lynse} has requested one. */
    static void startIfRequested() {
        String home = System.getProperty("lynse.home");
        String directory = System.getProperty("lynse.training-directory");
        if (home == null || directory == null) return;
        var training = new BackgroundTraining(Path.of(home, "bin", "lynse"), Path.of(directory));
        Thread.ofPlatform().daemon().name("lynse-aot-training").start(training::runAndLog);
    }

    private void runAndLog() {
        try {
            Thread.sleep(DELAY);
            switch (run()) {
                case CREATED -> log.info("AOT cache created; later starts will be faster");
                case SKIPPED -> log.debug("AOT training run skipped");
                case FAILED ->
                        log.atWarn()
                                .addKeyValue("log", directory.resolve("start.log"))
                                .log(
                                        "the AOT training run failed, so starts remain slower; to"
                                                + " try again, run bin/lynse prepare lynse-node");
            }
        } catch (IOException unavailable) {
            log.debug("cannot start the AOT training run", unavailable);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs the launcher and waits for it, unless another node of the installation is training. */
    Outcome run() throws IOException, InterruptedException {
        Files.createDirectories(directory);
        try (var lockFile = FileChannel.open(directory.resolve("start.lock"), CREATE, WRITE)) {
            if (lockFile.tryLock() == null) return Outcome.SKIPPED;
            int code = command().start().waitFor();
            if (code == 0) return Outcome.CREATED;
            return code == NO_RESULT ? Outcome.SKIPPED : Outcome.FAILED;
        }
    }

    private ProcessBuilder command() {
        long heapGrowthBytes =
                MemoryPlan.ofThisProcess().heapBytes() - Runtime.getRuntime().totalMemory();
        var command =
                new ProcessBuilder(
                                "nice",
                                "-n",
                                "19",
                                launcher.toString(),
                                "prepare",
                                "--for-node",
                                String.valueOf(Math.max(0, heapGrowthBytes) >> 20))
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        // The node's variables can hold keys and JVM options. The locale is needed to read file
        // names.
        command.environment().keySet().removeIf(name -> !name.matches("PATH|LANG|LC_.*"));
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return command;
    }
}
