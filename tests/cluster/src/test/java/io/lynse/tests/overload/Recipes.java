package io.lynse.tests.overload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Requests that have ended, stalled or filled a node of an earlier release. */
final class Recipes {
    static final int ABANDONED_QUERIES = 10;
    static final Duration ABANDONED_AFTER = Duration.ofSeconds(5);

    private static final String REGEX = "regex _raw=\"(.{1,60} ){1,30}[xyz]{2}\" | stats count";
    private static final Request SLOW_ROWS =
            query("| makeresults count=100000000 | eval n=mvrange(0,100000) | stats count");

    static final List<Request> ALL =
            List.of(
                    query("from app | head 4000 | " + REGEX),
                    SLOW_ROWS,
                    query("| makeresults" + fortyTimes("mvrange(0,500000)")),
                    query(
                            "| makeresults | eval s=mvjoin(mvrange(0,100000),\"\")"
                                    + fortyTimes("split(s,\"\")")),
                    query("from app | " + REGEX),
                    query("from long | " + REGEX),
                    query("from main | stats count, values(message) by id, user, session"),
                    QueryRequests.logQuery(
                            "/api/v1/query", "* | head 20000 | xyseries id user ms", 20_000),
                    IngestRequests.lokiJson(
                            "x".repeat(100_000), 3000, "a line", "a label of 100 kB"));

    private Recipes() {}

    /** Returns each recipe twice, which occupies two cores, and then the abandoned queries. */
    static List<Request> opening() {
        var requests = new ArrayList<Request>();
        for (Request recipe : ALL) Collections.addAll(requests, recipe, recipe);
        requests.addAll(Collections.nCopies(ABANDONED_QUERIES, SLOW_ROWS));
        return requests;
    }

    private static Request query(String text) {
        return QueryRequests.logQuery("/api/v1/query", text, 1000);
    }

    private static String fortyTimes(String expression) {
        return IntStream.range(0, 40)
                .mapToObj(i -> " | eval a" + i + "=" + expression)
                .collect(Collectors.joining());
    }
}
