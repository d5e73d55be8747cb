package io.lynse.tests.compat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Sends the exchanges of a recording to a server in order, and reports unexpected responses. */
final class Replay {

    static final String UNSUPPORTED_PREFIX = "not supported yet: ";

    private final Api api;
    private final UnsupportedExchanges unsupported;
    private final IntendedDifferences intendedDifferences;
    private final String directory;

    /**
     * Creates a replay.
     *
     * @param directory an empty directory that the server can write to
     */
    Replay(
            Api api,
            UnsupportedExchanges unsupported,
            IntendedDifferences intendedDifferences,
            String directory) {
        this.api = api;
        this.unsupported = unsupported;
        this.intendedDifferences = intendedDifferences;
        this.directory = directory;
    }

    /**
     * The result of a replay.
     *
     * @param problems one line per exchange that matches neither the recording nor the list of
     *     unsupported exchanges
     */
    record Report(String recording, int passed, int unsupported, List<String> problems) {
        String summary() {
            return "%s: %d passed, %d not yet, %d failed"
                    .formatted(recording, passed, unsupported, problems.size());
        }
    }

    Report run(Recording recording) {
        int passed = 0;
        int missing = 0;
        var problems = new ArrayList<String>();
        for (Exchange exchange : recording.exchanges()) {
            UnsupportedExchanges.Reason reason = unsupported.reasons().get(exchange.number());
            String problem = problem(exchange, reason);
            if (problem != null) {
                problems.add(
                        "#"
                                + exchange.number()
                                + " "
                                + exchange.scenario()
                                + " "
                                + exchange.method()
                                + " "
                                + exchange.path()
                                + ": "
                                + problem);
            } else if (reason == null) {
                passed++;
            } else {
                missing++;
            }
        }
        return new Report(recording.name(), passed, missing, List.copyOf(problems));
    }

    private @Nullable String problem(
            Exchange exchange, UnsupportedExchanges.@Nullable Reason reason) {
        try {
            ApiResponse response = exchange.send(api, directory);
            for (int retries = 0; response.isMetadataUnavailable() && retries < 20; retries++) {
                response = exchange.send(api, directory);
            }
            List<String> differences =
                    ResponseComparison.differences(exchange, response, directory);
            return problem(
                    response,
                    intendedDifferences.unexplained(exchange.number(), differences),
                    reason);
        } catch (IOException noResponse) {
            return "no response: " + noResponse;
        }
    }

    /**
     * Returns the problem with a response, or null. A "not supported yet" rejection never counts as
     * a match, even if LynseDB also rejects the request. It must be listed, so that the list shows
     * every missing feature.
     */
    static @Nullable String problem(
            ApiResponse response,
            List<String> differences,
            UnsupportedExchanges.@Nullable Reason reason) {
        boolean rejected =
                response.status() == 400 && response.error().contains(UNSUPPORTED_PREFIX);
        return switch (reason) {
            case null ->
                    rejected
                            ? "not on the list of unsupported exchanges, but got " + response
                            : differences.isEmpty() ? null : String.join("; ", differences);
            case UnsupportedExchanges.Reason.Feature(String name) ->
                    rejected && response.error().contains(UNSUPPORTED_PREFIX + name)
                            ? null
                            : "expected a 400 '"
                                    + UNSUPPORTED_PREFIX
                                    + name
                                    + "', or else remove it from the list: "
                                    + (differences.isEmpty() ? "the response matches" : response);
            case UnsupportedExchanges.Reason.After(int number) ->
                    !differences.isEmpty() && !rejected
                            ? null
                            : rejected
                                    ? "expected only a difference caused by exchange "
                                            + number
                                            + ", but it was rejected: "
                                            + response
                                    : "the response matches; remove it from the list";
        };
    }
}
