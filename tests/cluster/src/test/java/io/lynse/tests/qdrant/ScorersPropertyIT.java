package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.lynse.tests.qdrant.NaiveScores.Vector;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares every scorer with {@link NaiveScores}, on random points in two shard groups. The points
 * are in segments and memtables, and are replaced and deleted. {@code -Dlynse.seed} sets the seed.
 * The JSON in this class has single quotes.
 */
@ExtendWith(SharedServers.class)
class ScorersPropertyIT {
    private static final long SEED = Long.getLong("lynse.seed", 1);
    private static final int IDS = 60;
    private static final int DIMENSION = 5;
    private static final double TOLERANCE = 1e-4;

    /** The first one is the main vector. */
    private static final List<String> NAMES = List.of("a", "named", "multi", "sparse", "idf");

    private static final List<String> KINDS =
            List.of("nearest", "best_score", "sum_scores", "discover", "context", "feedback");

    private record Query(String json, ToDoubleFunction<Vector> score, boolean ascending) {}

    /** The stored vectors, by name and id. A point's payload has its id, and a group. */
    private final Map<String, Map<Integer, Vector>> stored = new HashMap<>();

    private final Random random = new Random(SEED);
    private Api qdrant;
    private String collection;
    private String distance;

    @ParameterizedTest
    @ValueSource(strings = {"Dot", "Cosine", "Euclid", "Manhattan"})
    void everyScorerMatchesTheModel(String distance, SharedLayouts layouts) throws IOException {
        EqualNode node = layouts.equalNode();
        this.qdrant = Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
        this.collection = "scorers_" + distance;
        this.distance = distance;
        String dense = "'size':%d,'distance':'%s'".formatted(DIMENSION, distance);
        call(
                "PUT",
                "",
                ("{'shard_number':2,'vectors':{'a':{~},'named':{~},'multi':{~,"
                                + "'multivector_config':{'comparator':'max_sim'}}},"
                                + "'sparse_vectors':{'sparse':{},'idf':{'modifier':'idf'}}}")
                        .replace("~", dense));
        for (int round = 0; round < 3; round++) {
            if (round > 0) {
                node.api()
                        .call(
                                "/checkpoint",
                                Map.of("database_name", "qdrant", "collection_name", collection));
            }
            changePoints();
            for (String name : NAMES) {
                for (String kind : KINDS) check(name, query(name, kind));
            }
            check("multi", query("multi", "average_vector"));
            checkDiversity();
            checkGroups();
        }
        call("DELETE", "", "");
    }

    private void changePoints() throws IOException {
        var points = new ArrayList<String>();
        for (int id : someIds(IDS / 2)) {
            var vectors = new ArrayList<String>();
            for (String name : NAMES) {
                points(name).remove(id);
                if (random.nextInt(6) == 0) continue;
                Vector vector = vector(name);
                points(name).put(id, vector);
                vectors.add("'" + name + "':" + json(name, vector));
            }
            points.add(
                    "{'id':%d,'vector':{%s},'payload':{'n':%d,'group':%d}}"
                            .formatted(id, String.join(",", vectors), id, id % 4));
        }
        call("PUT", "/points", "{'points':" + points + "}");
        List<Integer> deleted = someIds(IDS / 10);
        call("POST", "/points/delete", "{'points':" + deleted + "}");
        for (String name : NAMES) deleted.forEach(points(name)::remove);
    }

    private Query query(String name, String kind) {
        boolean sparse = isSparse(name);
        var model = new NaiveScores(sparse ? "Dot" : distance);
        int pairs = 1 + random.nextInt(3);
        List<Vector> given = Stream.generate(() -> vector(name)).limit(1 + 2 * pairs).toList();
        List<String> json = given.stream().map(vector -> json(name, vector)).toList();
        UnaryOperator<Vector> weigh =
                name.equals("idf")
                        ? vector -> NaiveScores.withIdf(vector, points(name).values())
                        : vector -> vector;
        List<Vector> all = given.stream().map(weigh).toList();
        Vector target = all.getFirst();
        List<Vector> positive = all.subList(1, 1 + pairs);
        List<Vector> negative = all.subList(1 + pairs, all.size());
        String recommend =
                "{'recommend':{'positive':%s,'negative':%s,'strategy':'%s'}}"
                        .formatted(
                                json.subList(1, 1 + pairs),
                                json.subList(1 + pairs, all.size()),
                                kind);
        List<String> context =
                IntStream.rangeClosed(1, pairs)
                        .mapToObj(i ->
                                "{'positive':%s,'negative':%s}"
                                        .formatted(json.get(i), json.get(i + pairs)))
                        .toList();
        List<String> feedback =
                IntStream.range(1, all.size())
                        .mapToObj(i -> "{'example':%s,'score':%d}".formatted(json.get(i), i))
                        .toList();
        return switch (kind) {
            case "nearest" ->
                    new Query(
                            json.getFirst(),
                            point ->
                                    sparse && isDisjoint(target, point)
                                            ? Double.NaN
                                            : model.nearest(target, point),
                            model.isDistance());
            case "average_vector" ->
                    new Query(
                            recommend,
                            point ->
                                    model.nearest(
                                            NaiveScores.concatenation(positive, negative), point),
                            model.isDistance());
            case "best_score" ->
                    new Query(
                            recommend, point -> model.bestScore(positive, negative, point), false);
            case "sum_scores" ->
                    new Query(
                            recommend, point -> model.sumScores(positive, negative, point), false);
            case "discover" ->
                    new Query(
                            "{'discover':{'target':%s,'context':%s}}"
                                    .formatted(json.getFirst(), context),
                            point -> model.discover(target, positive, negative, point),
                            false);
            case "context" ->
                    new Query(
                            "{'context':%s}".formatted(context),
                            point -> model.context(positive, negative, point),
                            false);
            default ->
                    new Query(
                            "{'relevance_feedback':{'target':%s,'feedback':%s,'strategy':{'naive':{'a':0.5,'b':2,'c':0.25}}}}"
                                    .formatted(json.getFirst(), feedback),
                            point -> model.feedback(target, all.subList(1, all.size()), point),
                            false);
        };
    }

    /** Runs a query on all points that match a filter, and as a rescoring stage. */
    private void check(String name, Query query) throws IOException {
        int from = random.nextInt(IDS / 3);
        String filter = from < 5 ? "{}" : "{'must':{'key':'n','range':{'gte':%d}}}".formatted(from);
        IntPredicate matches = id -> from < 5 || id >= from;
        String start =
                "{'query':%s,'using':'%s','filter':%s,".formatted(query.json(), name, filter);
        compare(name, query, start + "'params':{'exact':true},", matches);

        List<Integer> ids = someIds(IDS / 2);
        String prefetch =
                "'prefetch':{'filter':{'must':{'has_id':%s}},'limit':100},".formatted(ids);
        compare(name, query, start + prefetch, matches.and(ids::contains));
    }

    private void compare(String name, Query query, String start, IntPredicate selected)
            throws IOException {
        int limit = random.nextBoolean() ? IDS : 1 + random.nextInt(8);
        String body = start + "'with_payload':true,'limit':" + limit + "}";
        JsonNode hits = call("POST", "/points/query", body).required("points");
        assertRanking(hits, name, query, selected, limit, body);
    }

    private void assertRanking(
            JsonNode hits,
            String name,
            Query query,
            IntPredicate selected,
            int limit,
            String body) {
        var expected = new TreeMap<Integer, Double>();
        points(name)
                .forEach((id, point) -> {
                    double score = query.score().applyAsDouble(point);
                    if (selected.test(id) && !Double.isNaN(score)) expected.put(id, score);
                });
        Comparator<Double> order =
                query.ascending() ? Comparator.naturalOrder() : Comparator.reverseOrder();
        List<Double> best = expected.values().stream().sorted(order).limit(limit).toList();
        String description = "seed %d: %s gave %s".formatted(SEED, body, hits);
        assertThat(hits.size()).as("%s", description).isEqualTo(best.size());
        for (int rank = 0; rank < best.size(); rank++) {
            JsonNode hit = hits.get(rank);
            int id = hit.required("id").asInt();
            var tolerance = within(TOLERANCE * (1 + Math.abs(best.get(rank))));
            assertThat(hit.required("score").asDouble())
                    .as("%s", description)
                    .isCloseTo(best.get(rank), tolerance);
            assertThat(expected.remove(id))
                    .as("%s", description)
                    .isCloseTo(best.get(rank), tolerance);
            assertThat(hit.requiredAt("/payload/n").asInt()).isEqualTo(id);
        }
    }

    private void checkDiversity() throws IOException {
        Vector query = vector("multi");
        String body =
                "{'query':{'nearest':%s,'mmr':{'candidates_limit':100}},'using':'multi','limit':4}"
                        .formatted(json("multi", query));

        JsonNode hits = call("POST", "/points/query", body).required("points");

        assertThat(hits.valueStream().map(hit -> hit.required("id").asInt()))
                .as("seed %d: %s", SEED, body)
                .containsExactlyElementsOf(
                        new NaiveScores(distance).diverse(query, points("multi"), 4));
    }

    private void checkGroups() throws IOException {
        Query query = query("multi", KINDS.get(random.nextInt(KINDS.size())));
        String body =
                "{'query':%s,'using':'multi','group_by':'group','group_size':2,'with_payload':true}"
                        .formatted(query.json());

        JsonNode groups = call("POST", "/points/query/groups", body).required("groups");

        assertThat(groups)
                .hasSize(
                        (int)
                                points("multi").keySet().stream()
                                        .map(id -> id % 4)
                                        .distinct()
                                        .count());
        for (JsonNode group : groups) {
            int key = group.required("id").asInt();
            assertRanking(group.required("hits"), "multi", query, id -> id % 4 == key, 2, body);
        }
    }

    private Map<Integer, Vector> points(String name) {
        return stored.computeIfAbsent(name, _ -> new TreeMap<>());
    }

    private List<Integer> someIds(int count) {
        var ids = new ArrayList<>(IntStream.range(0, IDS).boxed().toList());
        Collections.shuffle(ids, random);
        return ids.subList(0, count);
    }

    private Vector vector(String name) {
        var rows = new ArrayList<Map<Integer, Double>>();
        for (int count = name.equals("multi") ? 1 + random.nextInt(4) : 1; count > 0; count--) {
            var row = new TreeMap<Integer, Double>();
            for (int i = 0; i < DIMENSION; i++)
                row.put(isSparse(name) ? random.nextInt(25) : i, (double) random.nextFloat(-1, 1));
            rows.add(row);
        }
        return new Vector(rows);
    }

    private static boolean isSparse(String name) {
        return name.equals("sparse") || name.equals("idf");
    }

    private static boolean isDisjoint(Vector a, Vector b) {
        return Collections.disjoint(a.rows().getFirst().keySet(), b.rows().getFirst().keySet());
    }

    private static String json(String name, Vector vector) {
        Map<Integer, Double> first = vector.rows().getFirst();
        if (isSparse(name))
            return "{'indices':%s,'values':%s}".formatted(first.keySet(), first.values());
        return Objects.toString(
                name.equals("multi")
                        ? vector.rows().stream().map(Map::values).toList()
                        : first.values());
    }

    private JsonNode call(String method, String path, String body) throws IOException {
        return qdrant.send(
                        method,
                        "/collections/" + collection + path,
                        Map.of("Content-Type", "application/json"),
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8))
                .orFail(path + " " + body)
                .json()
                .required("result");
    }
}
