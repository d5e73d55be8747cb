package io.lynse.tests.compat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Sends the exchanges of a recording to a server in order, and reports unexpected responses. */
final class Replay {

    private static final String UNSUPPORTED_PREFIX = "not supported: ";

    private final Api api;

    private final IntendedDifferences intendedDifferences;
    private final String directory;

    /**
     * Creates a replay.
     *
     * @param directory an empty directory that the server can write to
     */
    Replay(Api api, IntendedDifferences intendedDifferences, String directory) {

        this.api = api;

        this.intendedDifferences = intendedDifferences;
        this.directory = directory;
    }

    /**
     * The result of a replay.
     *
     * @param problems one line per exchange that does not match the recording
     */
    record Report(String recording, int passed, List<String> problems) {
        String summary() {
            return "%s: %d passed, %d failed".formatted(recording, passed, problems.size());
        }
    }

    Report run(Recording recording) {
        var problems = new ArrayList<String>();
        for (Exchange exchange : recording.exchanges()) {
            String problem = problem(exchange);
            if (problem == null) continue;
            problems.add(
                    "#%s %s %s %s: %s"
                            .formatted(
                                    exchange.number(),
                                    exchange.scenario(),
                                    exchange.method(),
                                    exchange.path(),
                                    problem));
        }
        return new Report(
                recording.name(),
                recording.exchanges().size() - problems.size(),
                List.copyOf(problems));
    }

    private @Nullable String problem(Exchange exchange) {
        try {
            ApiResponse response = exchange.send(api, directory);
            for (int retries = 0; response.isMetadataUnavailable() && retries < 20; retries++) {
                response = exchange.send(api, directory);
            }
            List<String> differences =
                    ResponseComparison.differences(exchange, response, directory);
            // A missing feature never counts as a match, even if LynseDB also rejects the request.
            if (response.status() == 400 && response.error().contains(UNSUPPORTED_PREFIX))
                return response.toString();
            List<String> unexplained =
                    intendedDifferences.unexplained(exchange.number(), differences);
            return unexplained.isEmpty() ? null : String.join("; ", unexplained);
        } catch (IOException noResponse) {
            return "no response: " + noResponse;
        }
    }
}
