package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnknownFieldSet;

import io.grpc.Status;
import io.lynse.backend.Backend;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.qdrant.api.Operation;
import io.lynse.qdrant.api.QdrantApi;
import io.lynse.qdrant.rest.RestRoute;
import io.lynse.qdrant.rest.RestRoutes;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.LiveRoutes;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.qdrant.client.grpc.Common.Condition;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Points.DeletePoints;
import io.qdrant.client.grpc.Points.DeleteVectorNameRequest;
import io.qdrant.client.grpc.Points.PointsSelector;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Sends mistaken requests to everything in the manual's table of deletions. After each test, the
 * data must be unchanged. In a body, {@code '} stands for {@code "}, and {@code ~} names the
 * collection.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(SharedServers.class)
class DeletionsIT {
    private static final String PAGE = "docs/reference/deletions.md";
    private static final String UNKNOWN = "preview";
    private static final String POINTS = "/collections/points/points";

    /** The routes and operations that change something, but delete no data of a client. */
    private static final Set<String> HARMLESS =
            Set.of(
                    """
                    /add /add_binary_ids /add_records_binary /bulk_add_binary /restore /flush /commit
                    /close_collection /checkpoint /database_exists /is_collection_exists
                    /get_collection_config /index_mode /max_id /change_aliases /update_description
                    /update_collection_description /build_index /remove_index /create_vector_field
                    /build_vector_field_index /remove_vector_field_index /snapshot_collection
                    /snapshot_database /export_collection /api/v1/ingest /api/v1/ingest/raw
                    /api/v1/queries /api/v1/queries/{} /api/v1/alerts/test /api/v1/alerts/rules/{}
                    /cluster/reshard /cluster/reshard/cancel /cluster/reshard/finish
                    /cluster/backup/create /cluster/backup/verify /erasure_status /cluster/switchover
                    /cluster/add-replica /cluster/remove-replica /cluster/mark-stale /cluster/rebuild
                    /cluster/move /cluster/resume-uploads /cluster/set-min-active-members
                    /cluster/add-group /cluster/change-owners /cluster/drain /cluster/forget
                    /cluster/set-replication-factor /cluster/finalize-upgrade
                    Collections/Create Collections/Update Collections/UpdateAliases
                    Points/CreateVectorName Points/CreateFieldIndex Points/DeleteFieldIndex
                    """
                            .strip()
                            .split("\\s+", -1));

    /** For each route of the table, the members of a request that deletes or overwrites. */
    private static final String MEMBERS =
            """
            /api/v1/query 'q': 'index=deletions | delete'
            /api/v1/query/stream 'q': '| makeresults | outputlookup users'
            /api/v1/alerts/import 'files': {'deletions.yaml': 'groups: []'}, 'prune': true
            /cluster/set-retention 'retention': '1ms', 'confirm': true
            /delete ~, 'ids': [1]
            /compact ~
            /erase ~
            /required_collection ~, 'drop_if_exists': true
            /upsert ~, 'ids': [1], 'vectors': [[9]]
            /replace ~, 'ids': [1], 'vectors': [[9]]
            /update ~, 'ids': [1], 'overwrite': {}
            /add_named_vectors ~, 'field_name': 'image', 'ids': [1], 'vectors': [[9]]
            /add_sparse_vectors ~, 'ids': [1], 'vectors': [{'indices': [1], 'values': [1]}]
            /remove_vector_field ~, 'field_name': 'default'
            /delete_blob ~, 'key': 'model'
            /drop_collection ~
            /restore_collection ~, 'snapshot_path': 'old', 'overwrite': true
            /import_collection ~, 'export_path': 'old', 'overwrite': true
            /drop_database 'database_name': 'deletions'
            /delete_database 'database_name': 'deletions'
            /restore_database 'database_name': 'deletions', 'snapshot_path': 'old', 'overwrite': true
            /create_database 'database_name': 'deletions', 'drop_if_exists': true
            /cluster/backup/delete 'name': 'old'
            /cluster/backup/sweep 'dry_run': false
            /cluster/force-promote 'group': 'g00', 'to': 'only', 'accept_data_loss': true
            /cluster/restore-group 'group': 'g00', 'accept_data_loss': true
            /cluster/discard-shard 'group': 'g00', 'collection_id': 1, 'accept_data_loss': true
            /cluster/reshard/repair ~, 'accept_data_loss': true
            Points/Delete 'points': [1]
            Points/UpdateBatch 'operations': [{'delete': {'points': [1]}}]
            Points/Upsert 'points': [{'id': 1, 'vector': [9]}]
            Points/SetPayload 'points': [1], 'payload': {'n': null}
            Points/OverwritePayload 'points': [1], 'payload': {}
            Points/DeletePayload 'points': [1], 'keys': ['n']
            Points/ClearPayload 'points': [1]
            Points/UpdateVectors 'points': [{'id': 1, 'vector': [9]}]
            Points/DeleteVectors 'points': [1], 'vector': ['']
            """;

    /** The routes whose body is not JSON. */
    private static final Set<String> BINARY =
            Set.of(
                    "POST /upsert_binary",
                    "POST /upsert_records_binary",
                    "POST /write_blob",
                    "PUT /api/v1/lookups/{}");

    private Api api;
    private Api qdrant;
    private QdrantChannel grpc;
    private QdrantApi operations;
    private List<String> initialData;

    @BeforeAll
    void start(SharedLayouts layouts) throws IOException {
        EqualNode node = layouts.equalNode();
        api = node.api();
        qdrant = Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
        grpc = QdrantChannel.at(node.qdrantGrpcPort());
        operations =
                new QdrantApi(
                        node.server().context().getBean(Backend.class),
                        node.server().context().getBean(RouteContext.class));
        load();
        initialData = data();
    }

    private void load() throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", "deletions"));
        api.callWithRetry(
                "/required_collection",
                Map.of("database_name", "deletions", "collection_name", "c"));
        await().atMost(Server.TIMEOUT)
                .until(() ->
                        send(
                                                api,
                                                "POST /upsert",
                                                "{~, 'ids': [1, 2], 'vectors': [[1], [2]],"
                                                        + " 'fields': [{'n': 1}, {'n': 2}]}")
                                        .status()
                                == 200);
        read(
                api,
                "POST /required_collection",
                "{~, 'expire_field': 'created', 'expire_after': '30d'}");
        read(
                api,
                "POST /write_blob?database_name=deletions&collection_name=c&key=model",
                "weights");
        read(api, "PUT /api/v1/lookups/deletions", "user\nu1\n");
        read(api, "PUT /api/v1/lookups/users", "user,session\nu1,\n");
        read(
                api,
                "POST /api/v1/ingest",
                "[{'index': 'deletions', 'event': 'user=u0 session=*'}, {'index': 'deletions',"
                        + " 'event': 'user=u1 session=s1'}]");
        read(qdrant, "PUT /collections/points", "{'vectors': {'size': 1, 'distance': 'Dot'}}");
        read(
                qdrant,
                "PUT " + POINTS,
                "{'points': [{'id': 1, 'vector': [1], 'payload': {'n': 1}}]}");
    }

    private List<String> data() throws IOException {
        var data = new ArrayList<String>();
        data.add(read(api, "POST /query_vectors", "{~, 'filter_ids': [1, 2]}").text());
        data.add(read(api, "POST /list_deleted_ids", "{~}").text());
        data.add(
                read(api, "POST /get_collection_config", "{~}")
                        .params()
                        .at("/config/properties")
                        .toString());
        data.add(
                read(api, "GET /read_blob?database_name=deletions&collection_name=c&key=model", "")
                        .text());
        data.add(read(api, "GET /api/v1/lookups/deletions", "").text());
        data.add(read(api, "GET /api/v1/lookups/users", "").text());
        data.add(
                read(api, "POST /api/v1/query", "{'q': 'index=deletions'}")
                        .json()
                        .at("/data/events")
                        .toString());
        data.add(read(qdrant, "GET " + POINTS + "/1", "").json().path("result").toString());
        return data;
    }

    @AfterEach
    void theDataIsUnchanged() throws IOException {
        assertThat(data()).isEqualTo(initialData);
    }

    @AfterAll
    void stop() {
        grpc.close();
    }

    static Set<String> listedRoutes() throws IOException {
        var routes = new TreeSet<String>();
        for (String route : listed("`((?:POST|PUT|DELETE) /[^`]*)`")) {
            String[] parts = route.split(" ", 2);
            routes.add(LiveRoutes.route(parts[0], parts[1]));
        }
        return routes;
    }

    static List<String> listedOperations() throws IOException {
        return listed("`((?:Points|Collections)/\\w+)`");
    }

    private static List<String> listed(String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Repository.root().resolve(PAGE)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void everyChangingRouteAndOperationIsListedOrHarmless() throws IOException {
        RequiredAccess required = RequiredAccess.read();
        var changing = new TreeSet<String>();
        required.byRoute()
                .forEach((route, access) -> {
                    boolean mayDelete =
                            route.matches("(POST|PUT|PATCH) .*")
                                    && Set.of("any", "write", "admin").contains(access)
                                    && !required.shipperRoutes().contains(route)
                                    && !HARMLESS.contains(route.split(" ", 2)[1]);
                    if (mayDelete || route.startsWith("DELETE ")) changing.add(route);
                });
        for (Operation operation : operations.operations()) {
            String name = operation.name().replace("qdrant.", "");
            if (Set.of(Access.WRITE, Access.ADMIN).contains(operation.access())
                    && !HARMLESS.contains(name)) changing.add(name);
        }
        changing.remove("DELETE /api/v1/cluster/queries/{}"); // cancels a query
        changing.removeAll(listedRoutes());
        changing.removeAll(listedOperations());

        assertThat(changing).as("neither in %s nor in HARMLESS", PAGE).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("listedRoutes")
    void aListedRouteRefusesUnknownParts(String route) throws IOException {
        String target = route.replace("{}", "deletions");
        if (BINARY.contains(route)) {
            assertRefused(send(api, target + "?" + UNKNOWN + "=true", "a\n1\n"), UNKNOWN);
        } else {
            assertRefusesUnknownParts(api, target, route.split(" ", 2)[1]);
        }
    }

    @ParameterizedTest
    @MethodSource("listedOperations")
    void aListedQdrantOperationRefusesUnknownParts(String name) throws IOException {
        RestRoute route =
                RestRoutes.all().stream()
                        .filter(each -> ("qdrant." + name).equals(each.operation()))
                        .findFirst()
                        .orElseThrow();
        String target =
                route.toString()
                        .replace("{collection_name}", "points")
                        .replace("{vector_name}", "v");
        assertRefusesUnknownParts(qdrant, target, name);

        // Without the unknown field, the missing collection would be the error.
        Operation operation = Objects.requireNonNull(operations.operation("qdrant." + name));
        var unknown = UnknownFieldSet.Field.newBuilder().addVarint(1).build();
        var request = operation.prototype().toBuilder();
        request.setField(request.getDescriptorForType().findFieldByName("collection_name"), "none")
                .setUnknownFields(UnknownFieldSet.newBuilder().addField(99, unknown).build());
        assertThat(grpc.status(operation.name(), "", request.build().toByteArray()))
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    private static void assertRefusesUnknownParts(Api port, String target, String name)
            throws IOException {
        String withParameter = target + "?" + UNKNOWN + "=true";
        if (target.startsWith("DELETE ")) {
            assertRefused(send(port, withParameter, ""), UNKNOWN);
            assertRefused(send(port, target, "{'dry_run': true}"), "body");
            return;
        }
        String members =
                MEMBERS.lines()
                        .filter(line -> line.startsWith(name + " "))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError(name + " is missing from MEMBERS"))
                        .substring(name.length());
        assertRefused(send(port, withParameter, "{" + members + "}"), "parameter");
        assertRefused(send(port, target, "{%s, '%s': true}".formatted(members, UNKNOWN)), UNKNOWN);
        assertRefused(send(port, target, "{%s, %s}".formatted(members, members)), "duplicate");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '^',
            textBlock =
                    """
                    /api/v1/query; until; 'q': 'index=deletions | delete', 'until': '-5d'
                    /api/v1/query; since; 'q': 'index=deletions | delete', 'since': '1h'
                    /api/v1/query; DryRun; 'q': 'index=deletions | delete', 'DryRun': true
                    /api/v1/query; dry_run; 'q': 'index=deletions | delete', 'dry_run': null
                    /api/v1/query; dry_run; 'q': 'index=deletions | delete', 'dry_run': ''
                    /api/v1/query; to:; 'q': 'index=deletions | delete', 'to': ''
                    /api/v1/query; from:; 'q': 'index=deletions | delete', 'from': null
                    /api/v1/query; latest; 'q': 'index=deletions | delete', 'to': '+1d', 'latest': '-5d'
                    /api/v1/query; limit; 'q': 'index=deletions | delete', 'limit': 1
                    /api/v1/query; offset; 'q': 'index=deletions | delete', 'offset': 1
                    /api/v1/query; session; 'q': 'index=deletions [search index=deletions user=u0 | fields session] | delete'
                    /api/v1/query; sesion; 'q': 'index=deletions [search index=deletions user=u0 | fields sesion index] | delete'
                    /api/v1/query; session; 'q': 'index=deletions [inputlookup users] | delete'
                    /api/v1/query; DryRun; 'q': '| makeresults | outputlookup users', 'DryRun': true
                    /delete; where; ~, 'ids': [1], 'where': null
                    /delete; where; ~, 'where': ''
                    /remove_vector_field; sparse; ~, 'field_name': 'unknown', 'sparse': null
                    /delete; empty; ~, 'where': 'n NOT IN ()'
                    /delete; empty; ~, 'ids': [1], 'where': 'NOT has_id()'
                    /update; empty; ~, 'ids': [1, 2], 'overwrite': {}, 'where': 'n NOT IN ()'
                    /replace; empty; ~, 'ids': [1], 'vectors': [[9]], 'where': 'n NOT IN ()'
                    /delete; where; ~, 'ids': [1], 'where': ' '
                    /delete; ids; ~, 'ids': null, 'where': 'n > 0'
                    /update; where; ~, 'ids': [1], 'overwrite': {}, 'where': null
                    /update; where; ~, 'ids': [1], 'overwrite': {}, 'where': ''
                    /replace; where; ~, 'ids': [1], 'vectors': [[9]], 'where': ' '
                    /replace; mode; ~, 'ids': [1], 'vectors': [[9]], 'mode': null
                    /cluster/backup/sweep; dry_run; 'dry_run': null
                    /cluster/set-retention; stream; 'stream': '', 'retention': '1ms', 'confirm': true
                    /cluster/set-retention; retention; 'stream': 'deletions', 'retention': null, 'max_size': '1gb'
                    /required_collection; expire_after; ~, 'expire_after': ''
                    /required_collection; expire_after; ~, 'properties': {'expire_after': ''}
                    /required_collection; expire_after; ~, 'expire_field': 'n', 'expire_after': null
                    /required_collection; expire_after; ~, 'expire_field': 'n', 'expire_after': ''
                    /required_collection; expire_after; ~, 'expire_field': 'n', 'expire_after': ' '
                    /required_collection; expires_in; ~, 'drop_if_exists': true, 'expire_field': 'n', 'properties': {'expires_in': '30d'}
                    /required_collection; expire_days; ~, 'drop_if_exists': true, 'properties': {'expire_field': 'n', 'expire_days': '30'}
                    /required_collection; lifespan; ~, 'drop_if_exists': true, 'expire_field': 'n', 'properties': {'lifespan': '30d'}
                    /required_collection?expire_after=30d; expire_after; ~, 'expire_field': 'n'
                    """)
    void anEmptyOrMisspelledLimitIsRefused(String path, String cause, String members)
            throws IOException {
        assertRefused(send(api, "POST " + path, "{" + members + "}"), cause);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'must_not': [{'key': 'n', 'match': {'text': ''}}]",
                "'must_not': [{'key': 'n', 'match': {'phrase': '?'}}]",
                "'must_not': [{'key': 'n', 'match': {'any': []}}]",
                "'must_not': [{'has_id': []}]",
                "'must_not': [{'has_vector': 'misspelled'}]",
                "'must_not': [{'min_should': {'conditions': [], 'min_count': 1}}]",
                "'must': [{'key': 'n', 'match': {'except': []}}]"
            })
    void anEmptyPartRefusesAWholeBatch(String clause) throws IOException {
        String batch =
                "{'operations': [{'clear_payload': {'points': [1]}}, {'delete': {'filter':"
                        + " {%s}}}]}";
        assertRefused(send(qdrant, "POST " + POINTS + "/batch", batch.formatted(clause)), "empty");
    }

    @Test
    void anEmptyListOfWantedRowsDeletesNothing() throws IOException {
        read(qdrant, "POST " + POINTS + "/delete", "{'filter': {'must': [{'has_id': []}]}}");
        assertThat(
                        read(api, "POST /delete", "{~, 'where': 'n IN ()'}")
                                .params()
                                .path("deleted")
                                .asInt(-1))
                .isZero();
    }

    @Test
    void anEmptyListOfExceptionsIsValidBesideALimit() throws IOException {
        read(qdrant, "PUT /collections/chunks", "{'vectors': {'size': 1, 'distance': 'Dot'}}");
        String points = "/collections/chunks/points";
        String point = "{'id': %1$d, 'vector': [1], 'payload': {'doc': %1$d}}";
        read(
                qdrant,
                "PUT " + points,
                "{'points': [" + point.formatted(1) + "," + point.formatted(2) + "]}");

        read(
                qdrant,
                "POST " + points + "/delete",
                "{'filter': {'must': [{'key': 'doc', 'match': {'value': 1}}], 'must_not':"
                        + " [{'has_id': []}, {'key': 'x', 'match': {'any': []}}]}}");

        assertThat(
                        read(qdrant, "POST " + points + "/scroll", "{}")
                                .json()
                                .findValuesAsString("doc"))
                .containsExactly("2");
        read(qdrant, "DELETE /collections/chunks", "");
    }

    @Test
    void anEmptyPartOfALongFilterIsRefused() throws IOException {
        String where = "n NOT IN () OR n IN (0" + ",1000000000".repeat(30_000) + ")";
        assertRefused(send(api, "POST /delete", "{~, 'where': '" + where + "'}"), "empty");
    }

    @Test
    void aPathParameterDoesNotShortenAName() throws IOException {
        assertRefused(send(api, "DELETE /api/v1/lookups/deletions;old", ""), "semicolon");
    }

    @Test
    void anOmittedVectorNameIsRefusedOverGrpc() throws IOException {
        read(
                qdrant,
                "PUT /collections/two-vectors",
                "{'vectors': {'size': 1, 'distance': 'Dot'}, 'sparse_vectors': {'s': {}}}");
        var request = DeleteVectorNameRequest.newBuilder().setCollectionName("two-vectors").build();

        assertThat(grpc.status("qdrant.Points/DeleteVectorName", "", request.toByteArray()))
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
        read(qdrant, "DELETE /collections/two-vectors", "");
    }

    @Test
    void anEmptyConditionIsRefusedOverGrpc() {
        Filter filter = Filter.newBuilder().addMust(Condition.getDefaultInstance()).build();
        DeletePoints request =
                DeletePoints.newBuilder()
                        .setCollectionName("points")
                        .setPoints(PointsSelector.newBuilder().setFilter(filter))
                        .build();

        assertThat(grpc.status("qdrant.Points/Delete", "", request.toByteArray()))
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void theRequestsOfTheCommandLineAndALookupTableSelectEvents() throws IOException {
        String body =
                "{'q': 'index=deletions [inputlookup deletions] | delete', 'timezone': 'UTC',"
                        + " 'from': '-1d', 'to': '+1d', 'limit': 1000, 'dry_run': true}";

        assertThat(read(api, "POST /api/v1/query", body).json().at("/meta/matched").asInt())
                .isOne();
    }

    @Test
    void theLokiAndElasticsearchApisDeleteNothing() throws IOException {
        for (String request :
                List.of(
                        "POST /loki/api/v1/delete?query=%7Bindex%3D%22deletions%22%7D&start=0",
                        "POST /deletions/_delete_by_query",
                        "DELETE /deletions",
                        "DELETE /deletions/_doc/1",
                        "DELETE /_data_stream/deletions")) {
            assertThat(send(api, request, "{}").status()).as(request).isGreaterThanOrEqualTo(400);
        }
    }

    private static void assertRefused(ApiResponse response, String cause) {
        assertThat(response.status()).as(response.text()).isEqualTo(400);
        assertThat(response.text()).contains(cause);
    }

    private static ApiResponse read(Api port, String request, String body) throws IOException {
        return send(port, request, body).orFail(request);
    }

    /**
     * @param request the method and the target
     */
    private static ApiResponse send(Api port, String request, String body) throws IOException {
        String[] parts = request.split(" ", 2);
        String json =
                body.replace("~", "'database_name': 'deletions', 'collection_name': 'c'")
                        .replace('\'', '"');
        return port.send(
                parts[0],
                parts[1],
                Map.of("Content-Type", "application/json"),
                json.getBytes(UTF_8));
    }
}
