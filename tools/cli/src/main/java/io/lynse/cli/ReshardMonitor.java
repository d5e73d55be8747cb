package io.lynse.cli;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.LynseUnreachable;
import io.lynse.cli.client.Target;
import io.lynse.cli.client.TerminalText;
import io.lynse.cli.status.ReshardingText;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Polls a resharding and reports its progress. There is no timeout, because the copy takes as long
 * as its data needs.
 */
final class ReshardMonitor {
    static final String PATH = "/cluster/reshard";

    /** Consecutive failed polls that end the wait. Allows minutes for a restart or an election. */
    static final int FAILED_POLLS_MAX = 600;

    private static final String CONTINUES =
            "The resharding continues. Check it with lynse status, or run the command again.";

    private final LynseClient client;
    private final Target target;
    private final String name;
    private final Duration interval;
    private final Consumer<String> report;
    private List<Object> reported = List.of();

    ReshardMonitor(LynseClient client, Target target, Duration interval, Consumer<String> report) {
        this.client = client;
        this.target = target;
        this.name = target.database() + "/" + target.collection();
        this.interval = interval;
        this.report = report;
    }

    /**
     * Returns the last response when this many shards serve the collection.
     *
     * @throws CommandFailedException if the resharding is cancelled, or cannot be observed
     */
    JsonNode awaitSwitch(int shards) throws InterruptedException {
        return await(() -> {
            JsonNode entry = poll();
            if (entry.path("to_shards").asInt(0) != shards)
                return Optional.of(requireShards(shards));
            if (isCancelling(entry)) throw cancelled();
            if (isSwitched(entry)) return Optional.of(entry);
            show(entry);
            return Optional.empty();
        });
    }

    /** Returns when the copy is no longer in the metadata. */
    void awaitCancellation() throws InterruptedException {
        await(() -> {
            JsonNode entry = poll();
            if (!isCancelling(entry)) return Optional.of(entry);
            show(entry);
            return Optional.empty();
        });
    }

    /** Returns when the old shards are no longer in the metadata. */
    void awaitFinish() throws InterruptedException {
        await(() -> {
            JsonNode entry = poll();
            if (!isSwitched(entry)) return Optional.of(entry);
            show(entry);
            // A new leader does not know the earlier request.
            if (entry.path("stage").asString("").equals("grace_period"))
                client.call(PATH + "/finish", LynseClient.requestBody(target));
            return Optional.empty();
        });
    }

    /** A resharding leaves the list after a cancellation, and also after its successful end. */
    private JsonNode requireShards(int shards) {
        Map<String, Object> body = LynseClient.requestBody(target);
        body.putAll(Map.of("shards", shards, "dry_run", true));
        JsonNode plan = client.call(PATH, body);
        if (!isSwitched(plan)) throw cancelled();
        return plan;
    }

    /** Returns the collection's entry, or a missing node. */
    private JsonNode poll() {
        return JsonMapper.shared()
                .readTree(client.getBytes(PATH))
                .at("/params/reshardings")
                .valueStream()
                .filter(entry -> ReshardingText.name(entry).equals(name))
                .findFirst()
                .orElseGet(JsonMapper.shared()::missingNode);
    }

    private JsonNode await(Supplier<Optional<JsonNode>> attempt) throws InterruptedException {
        var onCtrlC = new Thread(() -> report.accept("Interrupted. " + CONTINUES));
        Runtime.getRuntime().addShutdownHook(onCtrlC);
        try {
            for (int failures = 0; ; Thread.sleep(interval)) {
                try {
                    Optional<JsonNode> result = attempt.get();
                    if (result.isPresent()) return result.get();
                    failures = 0;
                } catch (HttpStatusException failure) {
                    if (!failure.isRetryableIfIdempotent() && !failure.isBadGateway())
                        throw failure;
                    tolerate(failure, ++failures);
                } catch (LynseUnreachable failure) {
                    if (failure.isCertificateFailure()) throw failure;
                    tolerate(failure, ++failures);
                }
            }
        } finally {
            removeHook(onCtrlC);
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The hook is already running.
        }
    }

    private void tolerate(RuntimeException failure, int failures) {
        if (failures >= FAILED_POLLS_MAX) {
            throw new CommandFailedException(
                    TerminalText.escape(
                            "cannot read the progress of %s: %s. %s"
                                    .formatted(name, failure.getMessage(), CONTINUES)),
                    failure);
        }
        if (failures > 1) return;
        report.accept("progress unavailable, retrying: " + failure.getMessage());
        reported = List.of();
    }

    /** Reports each stage, percent and error once, so that a log of the command stays short. */
    private void show(JsonNode entry) {
        List<Object> state =
                List.of(
                        entry.path("stage"),
                        ReshardingText.percent(entry),
                        entry.path("last_error"));
        if (!state.equals(reported)) report.accept(ReshardingText.progress(entry));
        reported = state;
    }

    private static boolean isSwitched(JsonNode entry) {
        return entry.path("switched").asBoolean(false);
    }

    private static boolean isCancelling(JsonNode entry) {
        return entry.path("stage").asString("").equals("cancelling");
    }

    private CommandFailedException cancelled() {
        return new CommandFailedException(
                TerminalText.escape("the resharding of " + name + " was cancelled"));
    }
}
