package io.lynse.tests.overload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import io.lynse.memory.RequestMemory;
import io.lynse.qdrant.rest.RestRoute;
import io.lynse.qdrant.rest.RestRoutes;
import io.lynse.query.command.Commands;
import io.lynse.testkit.http.Api;
import io.lynse.tests.overload.Request.Port;

import java.net.URLEncoder;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Generates the expensive queries of each API from its grammar. */
final class QueryRequests {
    /**
     * The commands whose example cannot follow any other command. The grammar has the first four in
     * their places. The others change data or need an embeddings endpoint.
     */
    static final Set<String> WITHOUT_EXAMPLE =
            Set.of(
                    "makeresults",
                    "multisearch",
                    "inputlookup",
                    "return",
                    "delete",
                    "outputlookup",
                    "similar");

    static final Grammar PIPE =
            new Grammar("pipe.txt", 20_000)
                    .with(
                            "example",
                            Commands.all().values().stream()
                                    .filter(command -> !WITHOUT_EXAMPLE.contains(command.name()))
                                    .map(Commands.Command::example)
                                    .toList());

    private static final Grammar LOGQL = new Grammar("logql.txt", 10_000);
    private static final Grammar VECTORS = new Grammar("vectors.txt", 100_000);
    private static final Grammar QDRANT = new Grammar("qdrant.txt", 200_000);
    private static final String COLLECTION_PATH = "/collections/" + TrialData.LARGE_COLLECTION;

    private QueryRequests() {}

    static Request recipe(RandomGenerator random) {
        return Grammar.pick(Recipes.ALL, random);
    }

    static Request pipe(RandomGenerator random) {
        String path = random.nextInt(4) == 0 ? "/api/v1/query/stream" : "/api/v1/query";
        return logQuery(path, PIPE.generate("query", random), random.nextBoolean() ? 50_000 : 1000);
    }

    static Request logQuery(String path, String query, int limit) {
        Map<String, Object> body =
                path.endsWith("/stream") ? Map.of("q", query) : Map.of("q", query, "limit", limit);
        return Request.post(
                path,
                "application/json",
                ByteString.copyFrom(Api.JSON.writeValueAsBytes(body)),
                path + " limit=" + limit + " " + query);
    }

    static Request logQl(RandomGenerator random) {
        int steps = Grammar.logUniform(10, 10_000, random);
        String range = "since=3h&step=" + Math.ceilDiv(3 * 3600, steps);
        return switch (random.nextInt(8)) {
            case 0 ->
                    loki(
                            LOGQL.generate("metadata-route", random),
                            "since=3h",
                            LOGQL.generate("selector", random));
            case 1 -> loki("query", "limit=100", LOGQL.generate("metric-query", random));
            case 2, 3, 4 -> loki("query_range", range, LOGQL.generate("metric-query", random));
            default ->
                    loki("query_range", "since=3h&limit=5000", LOGQL.generate("log-query", random));
        };
    }

    private static Request loki(String route, String parameters, String query) {
        String form = parameters + "&query=" + URLEncoder.encode(query, UTF_8);
        return Request.post(
                "/loki/api/v1/" + route,
                "application/x-www-form-urlencoded",
                ByteString.copyFromUtf8(form),
                route + " " + parameters + " " + query);
    }

    static Request vectors(RandomGenerator random) {
        String[] pathAndMembers = VECTORS.generate("request", random).split(" ", 2);
        return Request.json(
                Port.HTTP,
                pathAndMembers[0],
                "{\"database_name\":\"%s\",\"collection_name\":\"%s\",%s}"
                        .formatted(
                                TrialData.DATABASE, TrialData.LARGE_COLLECTION, pathAndMembers[1]));
    }

    static Request qdrantRest(RandomGenerator random) {
        String[] pathAndBody = QDRANT.generate("request", random).split(" ", 2);
        return Request.json(Port.QDRANT_REST, COLLECTION_PATH + pathAndBody[0], pathAndBody[1]);
    }

    /** Converts a REST request to protobuf with the server's own reader. */
    static Request qdrantGrpc(RandomGenerator random) {
        Request rest = qdrantRest(random);
        String template = rest.target().replace(COLLECTION_PATH, "/collections/{collection_name}");
        RestRoute route =
                RestRoutes.all().stream()
                        .filter(each ->
                                each.method().equals("POST") && each.path().equals(template))
                        .findFirst()
                        .orElseThrow();
        Message message =
                route.decode(
                        Map.of("collection_name", TrialData.LARGE_COLLECTION),
                        _ -> null,
                        rest.body().newInput(),
                        rest.body().size(),
                        RequestMemory.unbounded());
        return new Request(
                Port.QDRANT_GRPC,
                Objects.requireNonNull(route.operation()),
                Map.of(),
                message.toByteString(),
                rest.description());
    }
}
