package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.RoutePath;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.http.routetable.RouteTable;
import io.lynse.http.routetable.Trait;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Server;

import org.assertj.core.api.SoftAssertions;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Calls every route of a server's route table with a limited key.
 *
 * <p>An unlimited key runs each request on hidden data. The limited key then runs it on its own
 * data, on the hidden data, and on data that does not exist. The first call must succeed, and the
 * other two must have equal responses. The hidden data must neither appear nor change.
 */
final class ScopeChecks {
    static final String UNLIMITED = "unlimited-key-0123456789";
    static final String LIMITED = "limited-key-0123456789";
    static final String QDRANT = "qdrant-key-0123456789";
    static final String TENANT = "tenant-key-0123456789";
    static final String KEYS =
            """
            operator admin %s
            team     admin %s databases=mi* streams=mine,other-* lookups=mine queries=mine
            points   admin %s databases=qdrant
            tenant   admin %s databases=qdrant collections=items,own-*
            """
                    .formatted(UNLIMITED, LIMITED, QDRANT, TENANT);

    static final String MINE = "mine";
    static final String HIDDEN = "payroll";
    static final String SECRET = "classified";
    private static final String ABSENT = "absent";

    private final SoftAssertions softly = new SoftAssertions();
    private final Map<String, String> queryIds = new HashMap<>();
    private final RouteTable table;
    private final Api unlimited;
    private final Api limited;

    ScopeChecks(Server server) {
        table = server.context().getBean(RouteRegistry.class).table();
        unlimited = server.api().withKey(UNLIMITED);
        limited = server.api().withKey(LIMITED);
    }

    void run() throws Exception {
        var requests = new ArrayList<>(ScopeRequest.section("create"));
        List<ScopeRequest> removals = ScopeRequest.section("remove");
        List<ScopeRequest> notFound = ScopeRequest.section("not-found");
        requests.addAll(
                defaultsExcept(
                        Stream.of(requests, removals, notFound).flatMap(List::stream).toList()));
        requests.forEach(request -> expectSuccess(unlimited, request, HIDDEN));
        new ScopedTails(unlimited, limited).check(table);
        checkIdempotencyKeys();
        String before = hiddenState();

        requests.forEach(this::checkIsolation);
        checkUnscopedRoutes();
        notFound.forEach(request -> expectRefusal(404, request.method() + " " + request.target()));
        checkIndirectAccess();
        checkMixedBatch();
        removals.forEach(this::checkIsolation);
        expectSuccess(
                limited,
                ScopeRequest.parse("POST /api/v1/query {'q': 'from * note=* | delete'}"),
                MINE);

        softly.assertThat(hiddenState()).isEqualTo(before).contains(SECRET);
        for (String list :
                List.of(
                        "/list_databases",
                        "/api/v1/indexes",
                        "/loki/api/v1/label/index/values",
                        "/api/v1/lookups",
                        "/api/v1/queries"))
            softly.assertThat(unlimited.get(list).text()).contains(HIDDEN).doesNotContain(ABSENT);
        removals.forEach(request -> expectSuccess(unlimited, request, HIDDEN));
        softly.assertAll();
    }

    private List<ScopeRequest> defaultsExcept(List<ScopeRequest> listed) {
        var defaults = new ArrayList<ScopeRequest>();
        for (Route route : table.routes()) {
            if (!isOpen(route) || route.traits().contains(Trait.ENDLESS)) continue;
            List<String> covered =
                    listed.stream()
                            .filter(request ->
                                    route.accepts(request.method())
                                            && route.path().matches(request.path()))
                            .map(ScopeRequest::method)
                            .toList();
            if (route.path() instanceof RoutePath.Regex) {
                softly.assertThat(covered)
                        .as("requests for %s in %s", route, ScopeRequest.FILE)
                        .isNotEmpty();
                continue;
            }
            for (String method : route.methods()) {
                if (!covered.contains(method)) defaults.add(ScopeRequest.defaultFor(method, route));
            }
        }
        defaults.sort(Comparator.comparing(ScopeRequest::target));
        return defaults;
    }

    private static boolean isOpen(Route route) {
        return route.access() == Access.PUBLIC || route.traits().contains(Trait.SCOPED);
    }

    private void checkIsolation(ScopeRequest request) {
        softly.assertThat(expectSuccess(limited, request, MINE).text())
                .as("%s", request)
                .doesNotContain(HIDDEN, SECRET);
        ApiResponse hidden = send(limited, request, HIDDEN);
        softly.assertThat(hidden.status()).as("%s: %s", request, hidden).isLessThan(500);
        softly.assertThat(hidden.text()).as("%s", request).doesNotContain(SECRET);
        // A request without a name, such as one for the status, can have another response each
        // time.
        boolean named =
                request.toString().matches(".*[$~].*") && !request.target().contains("from+*");
        if (named || hidden.status() >= 400) {
            softly.assertThat(stable(hidden).replace(HIDDEN, ABSENT))
                    .as("%s", request)
                    .isEqualTo(stable(send(limited, request, ABSENT)));
        }
    }

    private void checkUnscopedRoutes() {
        for (Route route : table.routes()) {
            if (isOpen(route)) continue;
            String path = route.path().text().replaceAll("\\{\\w+}|\\[\\^/]\\+|\\.\\*", "x");
            assertThat(route.path().matches(path)).as("a path for %s", route).isTrue();
            String encoded = "/%" + Integer.toHexString(path.charAt(1)) + path.substring(2);
            for (String method : route.methods()) {
                for (String spelling : List.of(path, encoded, path + ";a"))
                    expectRefusal(403, method + " " + spelling + " {}");
            }
        }
        // These routes describe all data, so they must never be declared as scoped.
        for (String path : List.of("/metrics", "/cluster_info", "/api/v1/cluster/events")) {
            expectRefusal(403, "GET " + path);
            expectRefusal(403, "HEAD " + path);
        }
    }

    private void checkIndirectAccess() {
        for (String path : List.of("payroll-collection", "../../payroll-collection")) {
            var restore =
                    ScopeRequest.parse(
                            "POST /restore_collection {~, 'overwrite': true, 'snapshot_path': '"
                                    + path
                                    + "'}");
            softly.assertThat(send(limited, restore, MINE).status()).as(path).isIn(400, 404);
        }
        expectRefusal(400, "POST /api/v1/query {'q': '| inputlookup payrol'}");
        expectRefusal(403, "PUT /api/v1/queries/{id} {'name': 'PAYROLL', 'q': 'error'}");
        expectRefusal(
                403, "PUT /api/v1/queries/{id} {'name': '$', 'q': 'from * | outputlookup $'}");
    }

    private void checkMixedBatch() {
        String items =
                Stream.of(HIDDEN, MINE, ABSENT, "other-1", MINE)
                        .map(stream ->
                                "{'create': {'_index': '"
                                        + stream
                                        + "', '_id': 'a'}}\\n{'mixed': 1}\\n")
                        .collect(Collectors.joining());
        JsonNode response =
                expectSuccess(limited, ScopeRequest.parse("POST /_bulk " + items), MINE).json();
        softly.assertThat(response.findValuesAsString("status"))
                .containsExactly("400", "201", "400", "201", "409");
        var count =
                ScopeRequest.parse(
                        "POST /api/v1/query {'q': 'from * mixed=1 | stats count by index | sort"
                                + " index'}");
        softly.assertThat(expectSuccess(unlimited, count, MINE).json().at("/data/rows").toString())
                .isEqualTo("[[\"mine\",1],[\"other-1\",1]]");
    }

    private void checkIdempotencyKeys() throws IOException {
        for (String stream : List.of(HIDDEN, MINE, MINE)) {
            (stream.equals(MINE) ? limited : unlimited)
                    .send(
                            "POST",
                            "/api/v1/ingest/raw",
                            Map.of("X-Index", stream, "Idempotency-Key", "same"),
                            ("keyed " + stream).getBytes(UTF_8))
                    .orFail("keyed ingest");
        }
        assertThat(
                        unlimited
                                .post("/api/v1/query", Map.of("q", "from * keyed"))
                                .json()
                                .at("/data/total")
                                .asInt())
                .isEqualTo(2);
    }

    private String hiddenState() {
        return Stream.of(
                        "POST /head {~, 'n': 100}",
                        "POST /list_deleted_ids {~}",
                        "POST /show_collections_details {~}",
                        "POST /list_indexes {~}",
                        "POST /list_vector_fields {~}",
                        "POST /list_aliases {'database_name': '$'}",
                        "GET /read_blob?~&key=model",
                        "GET /api/v1/lookups/$",
                        "GET /api/v1/queries/{id}",
                        "POST /api/v1/query {'q': 'from $'}")
                .map(line -> stable(expectSuccess(unlimited, ScopeRequest.parse(line), HIDDEN)))
                .map(ScopeChecks::withoutIndexProgress)
                .collect(Collectors.joining("\n"));
    }

    /** Indexes are built in the background, so their progress changes without a request. */
    private static String withoutIndexProgress(String response) {
        return response.replaceAll(
                "\"state\":\"(on_demand|building|ready)\",\"indexed_rows\":\\d+,\"index_bytes\":\\d+",
                "");
    }

    private void expectRefusal(int status, String line) {
        softly.assertThat(send(limited, ScopeRequest.parse(line), MINE).toString())
                .as(line)
                .startsWith(status + " ")
                .doesNotContain(HIDDEN, SECRET);
    }

    private ApiResponse expectSuccess(Api api, ScopeRequest request, String name) {
        ApiResponse response = send(api, request, name);
        softly.assertThat(response.status())
                .as("%s on %s: %s", request, name, response)
                .isBetween(200, 299);
        if (response.status() == 201 && request.target().equals("/api/v1/queries"))
            queryIds.put(name, response.json().at("/data/id").asString());
        return response;
    }

    private ApiResponse send(Api api, ScopeRequest request, String name) {
        return request.fill(
                        name,
                        api.equals(limited) ? "ordinary" : SECRET,
                        queryIds.getOrDefault(name, "sq_0"))
                .send(api, name);
    }

    /** Removes durations and generated ids. */
    private static String stable(ApiResponse response) {
        return response.toString().replaceAll("\"(took|took_ms|query_id|_id)\":[^,}]*", "");
    }
}
