package io.lynse.http.running;

import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrorCodes;
import io.lynse.http.error.LogErrors;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Lists the running queries of the cluster that the {@link Viewer} sees, and cancels one. */
@RestController
public final class QueryListController {

    public static final String PATH = "/api/v1/cluster/queries";

    /** The list has the oldest queries of each process up to this number. */
    public static final int QUERIES_MAX = 500;

    private static final Pattern ID = Pattern.compile("qry_[0-9a-f]{16}");

    private final QueryRegistry registry;
    private final Supplier<QueryPeers> peers;

    public QueryListController(QueryRegistry registry, Supplier<QueryPeers> peers) {
        this.registry = registry;
        this.peers = peers;
    }

    @GetMapping(PATH)
    @RoutePolicy(
            access = Access.READ,
            traits = {Trait.SCOPED, Trait.LOAD_CONTROL})
    Map<String, Object> list(HttpServletRequest request) {
        Viewer viewer = Viewer.resolve(request);
        QueryPeers.Replies<Map<String, Object>> others =
                peers.get().select(request.getQueryString()).list(viewer);
        // Two addresses can lead to one process.
        var byId = new LinkedHashMap<@Nullable Object, Map<String, Object>>();
        others.values().forEach(query -> byId.put(query.get("id"), query));
        registry.queries().stream()
                .filter(query -> viewer.sees(query.key(), query.subject()))
                .sorted(Comparator.comparingLong(RunningQuery::startNanos))
                .limit(QUERIES_MAX)
                .forEach(query -> byId.put(query.id(), toJson(query)));
        List<Map<String, Object>> oldestFirst =
                byId.values().stream()
                        .sorted(Comparator.comparingLong(QueryListController::ageMillis).reversed())
                        .toList();
        return Map.of(
                "data", Map.of("queries", oldestFirst, "unreachable_nodes", others.unreachable()));
    }

    @DeleteMapping("/api/v1/cluster/queries/{id}")
    @RoutePolicy(
            access = Access.READ,
            traits = {Trait.SCOPED, Trait.LOAD_CONTROL, Trait.AUDITED})
    Map<String, Object> cancel(@PathVariable String id, HttpServletRequest request) {
        Viewer viewer = Viewer.resolve(request);
        QueryPeers reached = peers.get().select(request.getQueryString());
        if (!ID.matcher(id).matches())
            throw LogErrors.validation("id must be qry_ and 16 hexadecimal digits, as in the list");
        if (registry.cancel(id, viewer)) return cancelled(id, reached.self());
        QueryPeers.Replies<String> others = reached.cancel(id, viewer);
        if (!others.values().isEmpty()) return cancelled(id, others.values().getFirst());
        if (others.unreachable().isEmpty())
            throw new HttpRejection(
                    404,
                    LogErrorCodes.NOT_FOUND,
                    "No running query has the id " + id + ". It may have ended.");
        throw new HttpRejection(
                503,
                LogErrorCodes.NODES_UNREACHABLE,
                "No reachable node runs the query %s. These nodes did not respond: %s."
                        .formatted(id, String.join(", ", others.unreachable())));
    }

    private static Map<String, Object> cancelled(String id, String node) {
        return Map.of("data", Map.of("id", id, "node", node));
    }

    private static long ageMillis(Map<String, Object> query) {
        return query.get("age_ms") instanceof Number age ? age.longValue() : 0;
    }

    private Map<String, Object> toJson(RunningQuery query) {
        QueryDetails details = query.details();
        var json = new LinkedHashMap<String, Object>();
        json.put("id", query.id());
        json.put("node", peers.get().self());
        json.put("state", query.state());
        json.put("age_ms", query.age().toMillis());
        json.put("memory_bytes", query.control().memoryBytes());
        json.put("key", query.key());
        json.computeIfAbsent("subject", _ -> query.subject());
        json.put("address", query.address());
        json.put("route", query.route());
        json.computeIfAbsent("database", _ -> details.database());
        json.computeIfAbsent("collection", _ -> details.collection());
        json.computeIfAbsent("k", _ -> details.k());
        json.computeIfAbsent("query", _ -> details.text());
        return json;
    }
}
