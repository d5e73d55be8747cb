package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.RoutePath;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.http.routetable.RouteTable;
import io.lynse.http.routetable.Trait;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Server;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Sends valid requests with tokens whose rights differ from one piece of data to the next. */
final class MixedRightsChecks {
    private static final String QDRANT_READS =
            "GET .*|POST .*/(points|scroll|count|facet|(query|search|recommend|discover).*)";
    private static final String QDRANT_WRITES = "(PUT|POST) /collections/\\$/points.*";
    private static final String QDRANT_INDEXES = "(PUT|DELETE) /collections/\\$/index.*";
    private static final String QDRANT_LISTS = "GET /(collections|aliases)";

    private MixedRightsChecks() {}

    /** Each collection exists, and the process key repeats what a token may not do. */
    static void checkQdrantTokens(int restPort, int grpcPort) throws IOException {
        Api rest = Api.at(restPort).withTimeout(Server.TIMEOUT);
        String mixed = Credentials.mixedQdrantToken();
        String empty = Credentials.qdrant(Map.of("access", List.of()));
        var failures = new ArrayList<String>();
        try (var grpc = QdrantChannel.at(grpcPort)) {
            for (String name : List.of("own", "points", "shared", "other")) {
                for (ScopeRequest template : ScopeRequest.section("qdrant")) {
                    ScopeRequest request = template.fill(name, name + "-alias", "");
                    String line = template.method() + " " + template.target();
                    for (String token : List.of(mixed, empty)) {
                        boolean allowed = allows(token.equals(mixed) ? name : "other", line);
                        ApiResponse response = request.send(rest.withKey(token), name);
                        int overGrpc =
                                RouteMatrix.httpStatus(
                                        QdrantScopeChecks.statusOverGrpc(grpc, token, request));
                        int expected = allowed ? 200 : 403;
                        if (response.status() != expected || overGrpc != expected)
                            failures.add(
                                    "%s: gRPC %d, REST %s".formatted(request, overGrpc, response));
                        if (line.matches(QDRANT_LISTS)
                                && (name.equals("other") || token.equals(empty)))
                            assertThat(response.text()).doesNotContain(name);
                    }
                    if (!allows(name, line))
                        request.send(rest.withKey(Credentials.NODE), name).orFail(line);
                }
            }
        }
        assertThat(failures).isEmpty();
    }

    /** Returns whether {@link Credentials#mixedQdrantToken} allows a request for a collection. */
    private static boolean allows(String collection, String request) {
        if (request.matches(QDRANT_LISTS)) return true;
        return switch (collection) {
            case "own" ->
                    request.matches(QDRANT_READS + "|" + QDRANT_WRITES + "|" + QDRANT_INDEXES);
            case "points" ->
                    request.matches(QDRANT_READS + "|" + QDRANT_WRITES)
                            && !request.endsWith("/cluster");
            case "shared" -> request.matches(QDRANT_READS);
            default -> false;
        };
    }

    /**
     * A member of two groups administers {@code own} and reads {@code shared}. For {@code shared},
     * each route must respond as to a guest's key if it reads, and else as to the team's key.
     */
    static void checkGroups(Server server, TestProvider provider) throws IOException {
        Api api = server.api();
        Api member = api.withKey(provider.token("ben", "/a team", "guests"));
        Api operator = api.withKey(Credentials.ADMIN);
        RouteTable table = server.context().getBean(RouteRegistry.class).table();
        Map<String, Object> shared = Map.of("database_name", "shared", "collection_name", "items");
        for (ScopeRequest template : ScopeRequest.section("create")) {
            if (template.target()
                    .matches("/(create_database|required_collection|add|api/v1/ingest)"))
                template.fill("shared", "kept", "").send(operator, "shared").orFail("prepare");
        }

        var failures = new ArrayList<String>();
        for (ScopeRequest template : requests(table)) {
            ScopeRequest request = template.fill("shared", "changed", "0");
            RouteMatch route = table.find(request.method(), request.path());
            boolean reads = route.access() == Access.READ || route.access() == Access.ANY;
            // The commands delete and outputlookup change data on a route that reads.
            if (request.body().matches(".*\\| (delete|outputlookup).*")) continue;
            Api key = api.withKey(reads ? Credentials.GUEST : Credentials.TEAM);
            int expected = request.send(key, "shared").status();
            ApiResponse response = request.send(member, "shared");
            if (response.status() != expected)
                failures.add("%s: expected %d, got %s".formatted(request, expected, response));
        }
        assertThat(failures).isEmpty();

        assertThat(member.post("/delete", Credentials.with(shared, "where", "a = 1")).status())
                .isEqualTo(403);
        assertThat(
                        member.post(
                                        "/required_collection",
                                        Credentials.with(shared, "drop_if_exists", true))
                                .status())
                .isEqualTo(403);
        assertThat(query(member, "from * note=* | delete").status()).isEqualTo(403);
        checkSubsearchOfDeletion(member);
        assertThat(query(member, "from shared | outputlookup shared").status()).isEqualTo(403);
        query(member, "from shared | table note | outputlookup own").orFail("outputlookup");
        assertThat(query(member, "| inputlookup own").text()).contains("kept");
        assertThat(query(operator, "from shared").text())
                .contains("kept")
                .doesNotContain("changed");
        assertThat(operator.call("/head", shared).toString())
                .contains("kept")
                .doesNotContain("changed");
        member.call("/create_database", Map.of("database_name", "own"));
        member.call("/required_collection", Map.of("database_name", "own", "collection_name", "c"));
    }

    /** The event is kept only if the subsearch reads the stream that the member cannot change. */
    private static void checkSubsearchOfDeletion(Api member) throws IOException {
        member.postJson(
                        "/api/v1/ingest",
                        """
                        [{"event": "note=kept kind=a", "index": "own"},
                         {"event": "note=own kind=keeper", "index": "own"},
                         {"event": "note=old kind=a", "index": "own"}]\
                        """)
                .orFail("ingest");
        String deletion =
                "from own NOT [from * | where index=\"shared\" or kind=\"keeper\" | fields note] |"
                        + " delete";

        assertThat(query(member, deletion).orFail(deletion).json().at("/meta/deleted").asLong(-1))
                .isOne();
    }

    private static ApiResponse query(Api api, String text) throws IOException {
        return api.post("/api/v1/query", Map.of("q", text));
    }

    /** Returns the listed requests, and a default one for each other scoped route that ends. */
    private static List<ScopeRequest> requests(RouteTable table) throws IOException {
        var requests = new ArrayList<>(ScopeRequest.section("create"));
        for (Route route : table.routes()) {
            if (!route.traits().contains(Trait.SCOPED)
                    || route.path() instanceof RoutePath.Regex
                    || route.path().text().endsWith("/v1/tail")) continue;
            route.methods().forEach(method -> requests.add(ScopeRequest.defaultFor(method, route)));
        }
        requests.addAll(ScopeRequest.section("remove"));
        return requests;
    }
}
