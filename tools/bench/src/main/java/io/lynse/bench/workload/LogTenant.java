package io.lynse.bench.workload;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The logs of a run in Lynse or VictoriaLogs. On a server that the user runs, they get a tenant of
 * their own.
 */
final class LogTenant {

    static final int STEP_SECONDS = 300;

    private final boolean lynse;
    private final String headers;

    LogTenant(WorkloadRun run) {
        lynse = run.settings().product() == Product.LYNSE;
        if (run.startsServers()) {
            headers = "";
        } else if (lynse) {
            headers = "X-Scope-OrgID: " + run.dataName() + "\r\n";
            run.deleteAtEnd(
                    HttpConnection.calls(
                            "DELETE",
                            List.of("/api/v1/indexes/" + run.dataName() + "?dry_run=false"),
                            "",
                            (_, _) -> {}));
        } else {
            int[] ids = new SecureRandom().ints(2, 1, Integer.MAX_VALUE).toArray();
            headers = "AccountID: " + ids[0] + "\r\nProjectID: " + ids[1] + "\r\n";
            run.log(
                    "the lines stay in the tenant "
                            + ids[0]
                            + ":"
                            + ids[1]
                            + " until its retention ends");
        }
    }

    Requests pushes(List<ByteBuffer> bodies) {
        return pushes(bodies.size(), () -> bodies::get);
    }

    /** Returns pushes whose bodies come from a source for each connection. */
    Requests pushes(int count, Supplier<IntFunction<ByteBuffer>> sources) {
        return HttpConnection.posts(
                (lynse ? "" : "/insert") + "/loki/api/v1/push", headers, count, sources);
    }

    /** VictoriaLogs acknowledges lines before they are searchable. */
    void awaitSearchable() throws InterruptedException {
        if (!lynse) Thread.sleep(Duration.ofSeconds(3));
    }

    /**
     * Each query starts one step earlier than the previous one, so that no two requests are equal.
     */
    Requests queries(List<PodLogs.LogQuery> queries, long startSeconds, long endSeconds) {
        List<String> routes =
                IntStream.range(0, queries.size())
                        .mapToObj(i ->
                                route(queries.get(i))
                                        + "&start="
                                        + (startSeconds - (long) i * STEP_SECONDS)
                                        + "&end="
                                        + endSeconds)
                        .toList();
        return HttpConnection.calls(
                "GET",
                routes,
                headers,
                (i, response) ->
                        WrongAnswerException.expect(
                                "the number of lines",
                                count(queries.get(i), response),
                                queries.get(i).expected()));
    }

    private String route(PodLogs.LogQuery query) {
        String text =
                URLEncoder.encode(lynse ? query.logQl() : query.logsQl(), StandardCharsets.UTF_8);
        String limit = "&limit=" + PodLogs.LINE_LIMIT;
        if (lynse)
            return "/loki/api/v1/query_range?query=" + text + limit + "&step=" + STEP_SECONDS;
        return "/select/logsql/query?query=" + text + (query.aggregates() ? "" : limit);
    }

    private long count(PodLogs.LogQuery query, byte[] response) {
        if (!lynse) {
            return new String(response, StandardCharsets.UTF_8)
                    .lines()
                    .map(JsonMapper.shared()::readTree)
                    .mapToLong(row -> query.aggregates() ? row.path("n").asLong() : 1)
                    .sum();
        }
        long count = 0;
        for (JsonNode series : JsonMapper.shared().readTree(response).requiredAt("/data/result")) {
            for (JsonNode value : series.path("values"))
                count += query.aggregates() ? (long) value.path(1).asDouble() : 1;
        }
        return count;
    }
}
