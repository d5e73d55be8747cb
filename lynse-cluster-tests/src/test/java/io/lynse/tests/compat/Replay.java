package io.lynse.tests.compat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sends the exchanges of a recording to a server in order, and reports unexpected responses. */
final class Replay {

    static final String NOT_YET = "not supported yet: ";

    private final Api api;
    private final NotYet notYet;
    private final OwnChoices ours;
    private final String folder;

    /**
     * Creates a replay.
     *
     * @param folder an empty directory that the server can write to
     */
    Replay(Api api, NotYet notYet, OwnChoices ours, String folder) {
        this.api = api;
        this.notYet = notYet;
        this.ours = ours;
        this.folder = folder;
    }

    /**
     * The result of a replay.
     *
     * @param problems one line per exchange that matches neither the recording nor the list of unsupported exchanges
     */
    record Report(String recording, int passed, int notYet, List<String> problems) {
        String summary() {
            return "%s: %d passed, %d not yet, %d failed".formatted(recording, passed, notYet, problems.size());
        }
    }

    Report run(Recording recording) {
        int passed = 0;
        int missing = 0;
        var problems = new ArrayList<String>();
        for (Exchange exchange : recording.exchanges()) {
            NotYet.Reason reason = notYet.reasons().get(exchange.number());
            String problem = problem(exchange, reason);
            if (problem != null) problems.add("#" + exchange.number() + " " + exchange.scenario() + " " + exchange.method() + " " + exchange.path() + ": " + problem);
            else if (reason == null) passed++;
            else missing++;
        }
        return new Report(recording.name(), passed, missing, List.copyOf(problems));
    }

    private @Nullable String problem(Exchange exchange, NotYet.@Nullable Reason reason) {
        try {
            ApiResponse answer = exchange.send(api, folder);
            for (int again = 0; answer.undecided() && again < 20; again++) answer = exchange.send(api, folder);
            List<String> differences = Judge.differences(exchange, answer, folder);
            return problem(answer, ours.unexplained(exchange.number(), differences), reason);
        } catch (IOException noAnswer) {
            return "no response: " + noAnswer;
        }
    }

    /** Returns the problem with a response, or null. A "not supported yet" rejection never counts as a match, even if LynseDB also rejects the request. It must be listed, so that the list shows every missing feature. */
    static @Nullable String problem(ApiResponse answer, List<String> differences, NotYet.@Nullable Reason reason) {
        boolean refused = answer.status() == 400 && answer.error().contains(NOT_YET);
        return switch (reason) {
            case null -> refused ? "not on the list of unsupported exchanges, but got " + answer : differences.isEmpty() ? null : String.join("; ", differences);
            case NotYet.Reason.Feature(String name) -> refused && answer.error().contains(NOT_YET + name)
                    ? null
                    : "expected a 400 '" + NOT_YET + name + "', or else remove it from the list: " + (differences.isEmpty() ? "the response matches" : answer);
            case NotYet.Reason.After(int number) -> !differences.isEmpty() && !refused
                    ? null
                    : refused ? "expected only a difference caused by exchange " + number + ", but it was rejected: " + answer : "the response matches; remove it from the list";
        };
    }
}
