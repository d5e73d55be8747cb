package io.lynse.cli;

import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.LynseUnreachable;

import tools.jackson.databind.JsonNode;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;

/** Starts the restore of a shard group, and prints its progress until it ends. */
final class RestoreMonitor {
    private final LynseClient client;
    private final String group;
    private final Duration interval;
    private final PrintWriter out;

    RestoreMonitor(LynseClient client, String group, Duration interval, PrintWriter out) {
        this.client = client;
        this.group = group;
        this.interval = interval;
        this.out = out;
    }

    /**
     * Returns when the group has a primary with the restored data.
     *
     * @throws CommandFailedException if the restore fails or its progress cannot be read
     */
    void run(boolean acceptDataLoss) throws InterruptedException {
        JsonNode status =
                client.call(
                        "/cluster/restore-group",
                        Map.of("group", group, "accept_data_loss", acceptDataLoss));
        String printed = "";
        while (true) {
            String phase = status.path("phase").asString("");
            if (phase.equals("failed")) {
                throw new CommandFailedException(
                        "the restore of "
                                + group
                                + " failed: "
                                + status.path("problem").asString(""));
            }
            String line = describe(phase, status);
            if (!line.equals(printed)) {
                out.println(line);
                out.flush();
            }
            if (phase.equals("restored")) return;
            printed = line;
            Thread.sleep(interval);
            status = poll();
        }
    }

    private String describe(String phase, JsonNode status) {
        String member = status.path("member").asString("");
        return switch (phase) {
            case "fetching" ->
                    "%s: %s has fetched %s of %s bytes"
                            .formatted(
                                    group,
                                    member,
                                    status.path("bytes_done"),
                                    status.path("bytes_total"));
            case "promoting" -> "%s: promoting %s".formatted(group, member);
            case "restored" ->
                    "%s is restored on %s. Its data is complete up to %s; later writes are lost. The other members are being rebuilt."
                            .formatted(group, member, status.path("complete_until").asString(""));
            default -> group + ": waiting for an empty member";
        };
    }

    private JsonNode poll() {
        try {
            return client.callWithRetry(
                    "/cluster/restore-status",
                    Map.of("group", group),
                    HttpStatusException::isRetryableIfIdempotent);
        } catch (HttpStatusException | LynseUnreachable failure) {
            throw new CommandFailedException(
                    "cannot read the progress of the restore of "
                            + group
                            + ": "
                            + failure.getMessage()
                            + ". Run the command again to continue.",
                    failure);
        }
    }
}
