package io.lynse.tests.qdrant;

import static io.lynse.tests.qdrant.CollectionNamesIT.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.lynse.testkit.http.Api;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.qdrant.client.grpc.Collections.StrictModeConfig;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.Points.ScrollPoints;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.HexFormat;
import java.util.List;

/** Tests the strict mode setting {@code require_tenant_filter}. */
@ExtendWith(SharedServers.class)
class TenantFilterIT {
    private static final String TENANT = "{'key': 'tenant', 'match': {'value': 'mine'}}";
    private static final String FILTER = "'filter': {'must': [" + TENANT + "]}";

    /** Each line has a route and a body, with {@code $} for the filter. */
    private static final String READS =
            """
            points/scroll {$}
            points/count {$}
            facet {$, 'key': 'tenant'}
            points/query {$, 'with_payload': true}
            points/query {$, 'prefetch': {'prefetch': {}, 'query': [1]}, 'query': [1], 'with_payload': true}
            points/query {'prefetch': [{FILTER}, {$}], 'query': {'fusion': 'rrf'}, 'with_payload': true}
            points/query {'prefetch': {$}, 'query': {'sample': 'random'}, 'with_payload': true}
            points/query/batch {'searches': [{FILTER}, {$}]}
            points/query {$, 'query': {'text': 'mine foreign'}, 'using': 'words', 'with_payload': true}
            points/query {'prefetch': [{FILTER}, {$}], 'query': {'dbsf': {}}, 'with_payload': true}
            points/query/groups {$, 'query': [1], 'group_by': 'tenant'}
            points/query/groups {'prefetch': {$}, 'query': [1], 'group_by': 'tenant'}
            points/search {$, 'vector': [1], 'limit': 9}
            points/search/batch {'searches': [{$, 'vector': [1], 'limit': 9}]}
            points/search/groups {$, 'vector': [1], 'limit': 9, 'group_by': 'tenant', 'group_size': 1}
            points/recommend {$, 'positive': [1], 'limit': 9}
            points/recommend/batch {'searches': [{$, 'positive': [1], 'limit': 9}]}
            points/recommend/groups {$, 'positive': [1], 'limit': 9, 'group_by': 'tenant', 'group_size': 1}
            points/discover {$, 'target': 1, 'limit': 9}
            points/discover/batch {'searches': [{$, 'target': 1, 'limit': 9}]}
            points/search/matrix/pairs {$}
            points/search/matrix/offsets {$}
            """;

    private final EqualNode node;
    private final Api rest;

    TenantFilterIT(SharedLayouts layouts) throws IOException {
        node = layouts.equalNode();
        rest = Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
    }

    @Test
    void everyReadByFilterMustNameATenant() throws IOException {
        String path = create("tenant-reads");

        for (String read : READS.replace("FILTER", FILTER).lines().toList()) {
            String[] parts = read.split(" ", 2);
            String route = path + "/" + parts[0];
            assertRefused(route, parts[1].replace("$", "'filter': null"));
            assertThat(send(rest, "POST", route, parts[1].replace("$", FILTER)).orFail(read).text())
                    .doesNotContain("foreign");
        }
    }

    @Test
    void onlyAMatchOfValuesInTheOutermostMustNamesATenant() throws IOException {
        String route = create("tenant-conditions") + "/points/scroll";

        for (String filter :
                List.of(
                        "'should': " + TENANT,
                        "'must_not': " + TENANT,
                        "'must': {'must': " + TENANT + "}",
                        "'must': {'has_id': [2]}",
                        "'must': {'key': 'other', 'match': {'value': 'a'}}",
                        "'must': {'key': 'tenant', 'match': {'except': ['a']}}",
                        "'must': {'key': 'tenant', 'match': {'prefix': 'f'}}",
                        "'must': {'key': 'tenant', 'match': {'substring': 'f'}}",
                        "'must': {'key': 'tenant', 'match': {'value': 'a'}, 'is_empty': false}")) {
            assertRefused(route, "{'filter': {" + filter + "}}");
        }
        send(
                        rest,
                        "POST",
                        route,
                        "{'filter': {'must': {'key': 'tenant', 'match': {'any': ['a', 'b']}}}}")
                .orFail("any");
    }

    @Test
    void readsByIdAndWritesAndCollectionsWithoutATenantIndexAreExempt() throws IOException {
        String path = create("tenant-exempt");

        send(rest, "POST", path + "/points", "{'ids': [2]}").orFail("retrieve");
        send(rest, "POST", path + "/points/delete", "{'filter': {'must': {'has_id': [2]}}}")
                .orFail("delete");
        send(rest, "DELETE", path + "/index/tenant", "").orFail("delete the index");
        assertThat(send(rest, "POST", path + "/points/scroll", "{}").text()).contains("mine");
    }

    @Test
    void bothProtocolsChangeTheSettingAndOtherChangesKeepIt() throws IOException {
        String name = "tenant-changes";
        String path = create(name);
        byte[] scroll = ScrollPoints.newBuilder().setCollectionName(name).build().toByteArray();
        // The messages of client 1.19 lack the field, whose number is 23.
        var required = StrictModeConfig.parseFrom(HexFormat.of().parseHex("b80101"));
        byte[] update =
                UpdateCollection.newBuilder()
                        .setCollectionName(name)
                        .setStrictModeConfig(required)
                        .build()
                        .toByteArray();

        try (var grpc = QdrantChannel.at(node.qdrantGrpcPort())) {
            change(path, "'require_tenant_filter': false");
            assertThat(grpc.status("qdrant.Points/Scroll", "", scroll)).isEqualTo(Status.Code.OK);
            assertThat(grpc.status("qdrant.Collections/Update", "", update))
                    .isEqualTo(Status.Code.OK);
            change(path, "'max_timeout': 9, 'unknown_key': 1");
            assertThat(grpc.status("qdrant.Points/Scroll", "", scroll))
                    .isEqualTo(Status.Code.INVALID_ARGUMENT);
            change(path, "'enabled': false");
            assertThat(grpc.status("qdrant.Points/Scroll", "", scroll)).isEqualTo(Status.Code.OK);
        }
        assertThat(rest.get(path).text()).contains("\"require_tenant_filter\":true");
    }

    private String create(String name) throws IOException {
        String path = "/collections/" + name;
        send(
                        rest,
                        "PUT",
                        path,
                        "{'vectors': {'size': 1, 'distance': 'Dot'}, 'strict_mode_config':"
                                + " {'enabled': true, 'require_tenant_filter': true}}")
                .orFail("create");
        send(
                        rest,
                        "PUT",
                        path + "/index",
                        "{'field_name': 'tenant', 'field_schema': {'type': 'keyword', 'is_tenant':"
                                + " true}}")
                .orFail("index");
        send(rest, "PUT", path + "/index", "{'field_name': 'words', 'field_schema': 'text'}")
                .orFail("text index");
        send(
                        rest,
                        "PUT",
                        path + "/points",
                        "{'batch': {'ids': [1, 2], 'vectors': [[1], [2]], 'payloads': [{'tenant':"
                                + " 'mine', 'words': 'mine'}, {'tenant': 'foreign', 'words':"
                                + " 'foreign'}]}}")
                .orFail("upsert");
        return path;
    }

    private void change(String path, String limits) throws IOException {
        send(rest, "PATCH", path, "{'strict_mode_config': {" + limits + "}}").orFail("change");
    }

    private void assertRefused(String route, String body) throws IOException {
        assertThat(send(rest, "POST", route, body).toString())
                .as("%s %s", route, body)
                .startsWith("400 ")
                .contains("require_tenant_filter");
    }
}
