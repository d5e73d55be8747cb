package io.lynse.bench.cluster;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures the time from a restart until searches are as fast as before. The clock starts when the
 * restart command returns. Searches run throughout, so they compete with the server's recovery.
 */
final class RestartStep {

    private static final double FULL_SPEED = 0.9;
    private static final double WINDOW_SECONDS = 1;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    @Option(
            names = "--restart-command",
            paramLabel = "COMMAND",
            description =
                    "shell command of the restart step; it stops the server, and returns as soon as"
                            + " it has launched the new process")
    private String command = "";

    @Option(
            names = "--restart-seconds",
            paramLabel = "S",
            description = "maximum wait for full speed after the restart, default ${DEFAULT-VALUE}")
    private int secondsMax = 120;

    /**
     * @param filtered a search that is timed once, at the end
     * @param seconds the duration of the measurement before the restart
     */
    record Searches(
            List<ByteBuffer> requests,
            @Nullable ByteBuffer filtered,
            int connections,
            double warmUpSeconds,
            double seconds) {}

    void validate(boolean selected) {
        if (selected == command.isBlank())
            throw new IllegalArgumentException(
                    "--steps restart and --restart-command require each other");
        FlagRange.require("--restart-seconds", secondsMax, 1, 86_400);
    }

    /** Omits {@code full_speed_s} from the result if the server does not reach that speed. */
    StepResult run(LoadTarget target, Searches searches) throws IOException, InterruptedException {
        var requests = new ArrayList<>(searches.requests);
        if (searches.warmUpSeconds > 0)
            rate(target, requests, searches.connections, searches.warmUpSeconds);
        double before = rate(target, requests, searches.connections, searches.seconds);
        restart(target.timeout());
        long startNanos = System.nanoTime();
        awaitResponse(target, requests, startNanos);
        StepResult result =
                new StepResult("restart")
                        .put("qps_before", before, 0)
                        .put("first_response_s", secondsSince(startNanos), 1);
        var rates = new ArrayList<Long>();
        double now;
        do {
            now =
                    rate(
                            target,
                            requests,
                            searches.connections,
                            Math.min(WINDOW_SECONDS, searches.seconds));
            rates.add(Math.round(now));
        } while (now < FULL_SPEED * before && secondsSince(startNanos) < secondsMax);
        if (now >= FULL_SPEED * before) result.put("full_speed_s", secondsSince(startNanos), 1);
        if (searches.filtered != null) {
            LoadRun.Outcome filtered =
                    LoadRun.run(target, List.of(searches.filtered), 1, LoadRun.Schedule.once(1));
            requireSuccess(filtered);
            result.put("first_filtered_ms", filtered.seconds() * 1e3, 1);
        }
        return result.put("qps_by_window", rates);
    }

    private void restart(Duration timeout) throws IOException, InterruptedException {
        // Standard output is reserved for results.
        Process shell =
                new ProcessBuilder("sh", "-c", command)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        if (!shell.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            shell.destroy();
            throw new IOException(
                    "--restart-command did not return within --timeout. Start the server in the"
                            + " background.");
        }
        if (shell.exitValue() != 0)
            throw new IOException("--restart-command failed with status " + shell.exitValue());
    }

    private void awaitResponse(LoadTarget target, List<ByteBuffer> requests, long startNanos)
            throws IOException, InterruptedException {
        while (true) {
            LoadRun.Outcome outcome = LoadRun.run(target, requests, 1, LoadRun.Schedule.once(1));
            if (outcome.errors() == 0) return;
            if (secondsSince(startNanos) > secondsMax) requireSuccess(outcome);
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /**
     * Rotates the requests afterwards, so that short runs do not repeat the same cached queries.
     */
    private static double rate(
            LoadTarget target, List<ByteBuffer> requests, int connections, double seconds)
            throws IOException, InterruptedException {
        LoadRun.Outcome outcome =
                LoadRun.run(target, requests, connections, LoadRun.Schedule.timed(seconds, 0));
        requireSuccess(outcome);
        Collections.rotate(requests, (int) -(outcome.succeeded() % requests.size()));
        return outcome.succeeded() / outcome.seconds();
    }

    private static void requireSuccess(LoadRun.Outcome outcome) throws IOException {
        if (outcome.errors() > 0)
            throw new IOException("a search of the restart step failed: " + outcome.firstError());
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
