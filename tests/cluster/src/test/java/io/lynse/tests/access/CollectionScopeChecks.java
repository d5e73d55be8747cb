package io.lynse.tests.access;

import static io.lynse.tests.access.ScopeChecks.HIDDEN;
import static io.lynse.tests.access.ScopeChecks.SECRET;
import static io.lynse.tests.access.ScopeChecks.TENANT;
import static io.lynse.tests.access.ScopeChecks.UNLIMITED;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.RouteRegistry;
import io.lynse.http.routetable.Trait;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.inprocess.Server;
import io.qdrant.client.grpc.SnapshotsService.ListSnapshotsRequest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends the requests of {@link ScopeChecks} and {@link QdrantScopeChecks} with a key that has only
 * some collections of a database. Each must succeed on the key's collection, and get the same 403
 * for a hidden collection as for an absent one.
 */
final class CollectionScopeChecks {
    /** The database of the Qdrant-compatible API. */
    private static final String DATABASE = "qdrant";

    /** The key lists this name without a wildcard, so it does not list the marker of a restore. */
    private static final String OWN = "items";

    private static final String ABSENT = "absent";

    private final Server server;
    private final Api operator;
    private final Api tenant;
    private final Api rest;

    private CollectionScopeChecks(Server server, int restPort) {
        this.server = server;
        operator = server.api().withKey(UNLIMITED);
        tenant = server.api().withKey(TENANT);
        rest = Api.at(restPort).withTimeout(Server.TIMEOUT);
    }

    static void run(Server server, int restPort, int grpcPort) throws IOException {
        var checks = new CollectionScopeChecks(server, restPort);
        checks.createHiddenData();
        String before = checks.hiddenState();
        checks.checkNativeRoutes();
        checks.checkDatabaseOperations();
        try (var grpc = QdrantChannel.at(grpcPort)) {
            checks.checkQdrantRoutes(grpc);
            checks.checkIndirectAccess();
            checks.checkQdrantSnapshots(grpc);
        }
        assertThat(checks.hiddenState()).isEqualTo(before).contains(SECRET);
    }

    private void createHiddenData() {
        for (String line :
                List.of(
                        "POST /create_database {~}",
                        "POST /required_collection {~, 'dim': 2}",
                        "POST /add {~, 'ids': [7], 'vectors': [[1, 0]], 'fields': [{'a': '@'}]}",
                        aliasChange("create", "own-link", ", 'collection_name': 'payroll'"))) {
            fill(ScopeRequest.parse(line), HIDDEN, SECRET).send(operator, "").orFail(line);
        }
        fill(
                        ScopeRequest.parse(
                                "POST /snapshot_collection {~, 'snapshot_path': 'nightly'}"),
                        HIDDEN,
                        "")
                .send(operator.withKey(ScopeChecks.QDRANT), "")
                .orFail("snapshot of a key that has the whole database");
    }

    private String hiddenState() {
        return send(operator, "POST /head {~, 'n': 100}", HIDDEN).orFail("head").text()
                + send(operator, "POST /head {~, 'n': 100}", "own-link").orFail("alias").text();
    }

    private void checkNativeRoutes() throws IOException {
        var requests = new ArrayList<>(ScopeRequest.section("create"));
        List<ScopeRequest> removals = ScopeRequest.section("remove");
        for (Route route : server.context().getBean(RouteRegistry.class).table().routes()) {
            String path = route.path().text();
            if (route.traits().contains(Trait.SCOPED)
                    && path.matches("/[a-z][a-z_0-9]*")
                    && requests.stream().noneMatch(request -> request.path().equals(path))
                    && removals.stream().noneMatch(request -> request.path().equals(path)))
                requests.add(ScopeRequest.defaultFor(route.methods().getFirst(), route));
        }
        requests.addAll(removals);
        requests.removeIf(request ->
                !request.toString().contains("~")
                        || request.path().matches(".*(database|show_collections).*"));
        assertThat(requests).hasSizeGreaterThan(40);
        for (ScopeRequest request : requests) {
            assertThat(fill(request, OWN, "a").send(tenant, "").orFail(request.toString()).text())
                    .doesNotContain(HIDDEN, SECRET);
            expectSameRefusal(tenant, fill(request, HIDDEN, "a"), fill(request, ABSENT, "a"));
        }
    }

    private void checkDatabaseOperations() {
        for (String line :
                List.of(
                        "POST /drop_database {'database_name': '$'}",
                        "POST /delete_database {'database_name': '$'}",
                        "POST /create_database {'database_name': '$', 'drop_if_exists': true}",
                        "POST /snapshot_database {'database_name': '$', 'snapshot_path': 'all'}",
                        "POST /restore_database {'database_name': '$', 'snapshot_path': 'all',"
                                + " 'overwrite': true}",
                        "GET /metrics")) expectRefusal(tenant, line);
        for (String path : List.of("/metrics", "/telemetry", "/cluster/telemetry"))
            expectRefusal(rest.withKey(TENANT), "GET " + path);
        send(tenant, "POST /create_database {'database_name': '$'}", OWN).orFail("open");
    }

    private void checkQdrantRoutes(QdrantChannel grpc) throws IOException {
        Api keyed = rest.withKey(TENANT);
        for (ScopeRequest template : ScopeRequest.section("qdrant")) {
            ScopeRequest own = template.fill("own-points", "own-alias", "");
            assertThat(own.send(keyed, "").orFail(own.toString()).text())
                    .doesNotContain(HIDDEN, SECRET);
            if (!template.toString().contains("$")) continue;
            ScopeRequest hidden = template.fill(HIDDEN, "own-alias", "");
            expectSameRefusal(keyed, hidden, template.fill(ABSENT, "own-alias", ""));
            assertThat(QdrantScopeChecks.statusOverGrpc(grpc, TENANT, hidden))
                    .as("%s", hidden)
                    .isEqualTo(Status.Code.PERMISSION_DENIED);
        }
    }

    private void checkIndirectAccess() {
        Api keyed = rest.withKey(TENANT);
        send(keyed, "PUT /collections/items {'vectors': {'size': 2, 'distance': 'Dot'}}", OWN)
                .orFail("create");
        send(
                        keyed,
                        "PUT /collections/items/points {'points': [{'id': 7, 'vector': [1, 0],"
                                + " 'payload': {'g': 7}}]}",
                        OWN)
                .orFail("upsert");
        String toOwn = ", 'collection_name': 'items'";
        send(operator, aliasChange("create", HIDDEN + "-alias", toOwn), OWN)
                .orFail("foreign alias");
        send(tenant, aliasChange("create", "own-current", toOwn), OWN).orFail("own alias");
        send(tenant, "POST /head {~}", "own-current").orFail("read through an alias");

        for (String name : List.of(HIDDEN, ABSENT, "own-link", HIDDEN + "-alias")) {
            for (String line :
                    List.of(
                            "POST /head {'database_name': '$', 'collection_name': 'NAME'}",
                            aliasChange("create", "own-new", ", 'collection_name': 'NAME'"),
                            aliasChange("create", "NAME", toOwn),
                            aliasChange("delete", "NAME", ""),
                            aliasChange("rename", "NAME", ", 'new_alias_name': 'own-new'"),
                            aliasChange("rename", "own-current", ", 'new_alias_name': 'NAME'")))
                expectRefusal(tenant, line.replace("NAME", name));
            for (String line :
                    List.of(
                            "POST /collections/NAME/points/scroll {}",
                            "POST /collections/items/points/query {'query': 7, 'lookup_from':"
                                    + " {'collection': 'NAME'}}",
                            "POST /collections/items/points/query/groups {'query': [1, 0],"
                                    + " 'group_by': 'g', 'with_lookup': 'NAME'}"))
                expectRefusal(keyed, line.replace("NAME", name));
        }
        assertThat(send(tenant, "POST /head {~}", "own-link").text()).doesNotContain(HIDDEN);

        for (String path : List.of("nightly", "../../../limited-keys/qdrant/nightly")) {
            String line =
                    "POST /restore_collection {~, 'overwrite': true, 'snapshot_path': '"
                            + path
                            + "'}";
            assertThat(send(tenant, line, OWN).status()).as(path).isIn(400, 404);
        }
        for (String list :
                List.of(
                        "POST /show_collections {~}",
                        "POST /show_collections_details {~}",
                        "POST /list_aliases {'database_name': '$'}",
                        "GET /api/v1/collections")) expectOnlyOwnNames(tenant, list);
        expectOnlyOwnNames(keyed, "GET /collections");
        expectOnlyOwnNames(keyed, "GET /aliases");
        expectOnlyOwnNames(keyed, "GET /collections/items/aliases");
    }

    private void checkQdrantSnapshots(QdrantChannel grpc) {
        Api keyed = rest.withKey(TENANT);
        String file = createSnapshot(rest.withKey(UNLIMITED), HIDDEN);
        for (String line :
                List.of(
                        "GET /collections/$/snapshots",
                        "POST /collections/$/snapshots",
                        "GET /collections/$/snapshots/FILE",
                        "DELETE /collections/$/snapshots/FILE",
                        "POST /collections/$/snapshots/upload",
                        "PUT /collections/$/snapshots/recover {'location': 'file:///FILE'}",
                        "PUT /collections/items/snapshots/recover {'location':"
                                + " 'file:///$/FILE'}")) {
            ScopeRequest request = ScopeRequest.parse(line.replace("FILE", file));
            expectSameRefusal(keyed, request.fill(HIDDEN, "", ""), request.fill(ABSENT, "", ""));
        }
        // The three requests have the collection's name in the same field.
        byte[] message =
                ListSnapshotsRequest.newBuilder().setCollectionName(HIDDEN).build().toByteArray();
        for (String method : List.of("Create", "List", "Delete")) {
            assertThat(grpc.status("qdrant.Snapshots/" + method, TENANT, message))
                    .as(method)
                    .isEqualTo(Status.Code.PERMISSION_DENIED);
        }
        assertThat(send(keyed, "GET /collections/items/snapshots/" + file, OWN).status())
                .isEqualTo(404);

        String location = "{'location': 'file:///items/" + createSnapshot(keyed, OWN) + "'}";
        send(keyed, "PUT /collections/own-copy/snapshots/recover " + location, OWN)
                .orFail("recover");
    }

    private static String createSnapshot(Api api, String collection) {
        return send(api, "POST /collections/" + collection + "/snapshots", collection)
                .orFail("snapshot")
                .json()
                .at("/result/name")
                .asString();
    }

    private static void expectOnlyOwnNames(Api api, String line) {
        assertThat(send(api, line, OWN).orFail(line).text())
                .contains(OWN)
                .doesNotContain(HIDDEN, "own-link");
    }

    private static void expectRefusal(Api api, String line) {
        assertThat(send(api, line, OWN).toString())
                .as(line)
                .startsWith("403 ")
                .doesNotContain(SECRET);
    }

    private static void expectSameRefusal(Api api, ScopeRequest hidden, ScopeRequest absent) {
        assertThat(hidden.send(api, "").toString().replace(HIDDEN, ABSENT))
                .as("%s", hidden)
                .startsWith("403 ")
                .isEqualTo(absent.send(api, "").toString());
    }

    private static String aliasChange(String action, String alias, String rest) {
        return "POST /change_aliases {'database_name': '$', 'actions': [{'action': '%s', 'alias_name': '%s'%s}]}"
                .formatted(action, alias, rest);
    }

    private static ApiResponse send(Api api, String line, String collection) {
        return fill(ScopeRequest.parse(line), collection, "").send(api, "");
    }

    private static ScopeRequest fill(ScopeRequest request, String collection, String value) {
        return new ScopeRequest(
                        request.method(),
                        request.target()
                                .replace("~", "database_name=$&collection_name=" + collection),
                        request.body()
                                .replace(
                                        "~",
                                        "'database_name': '$', 'collection_name': '"
                                                + collection
                                                + "'"))
                .fill(DATABASE, value, "");
    }
}
