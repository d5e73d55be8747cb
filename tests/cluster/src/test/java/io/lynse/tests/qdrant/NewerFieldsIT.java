package io.lynse.tests.qdrant;

import static io.lynse.tests.qdrant.CollectionNamesIT.send;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.Status;
import io.lynse.model.index.IndexDeclaration;
import io.lynse.model.index.IndexDeclaration.RankedText;
import io.lynse.qdrant.collection.QdrantIndexDecoder;
import io.lynse.testkit.http.Api;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.CollectionParams;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.TokenizerType;
import io.qdrant.client.grpc.Collections.UpdateCollection;
import io.qdrant.client.grpc.Points.CreateFieldIndexCollection;
import io.qdrant.client.grpc.Points.Expression;
import io.qdrant.client.grpc.Points.FieldType;
import io.qdrant.client.grpc.Points.QueryPoints;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Tests the guards of the fields that the messages of Qdrant 1.20 lack. The tests of Qdrant's
 * Python client compare their results.
 */
@ExtendWith(SharedServers.class)
class NewerFieldsIT {
    private static final int INDEXING_EFFORT = 10;
    private static final int ACOSH = 20;
    private static final int REQUIRE_TENANT_FILTER = 23;
    private static final int UNASSIGNED = 99;

    private final EqualNode node;
    private final Api rest;

    NewerFieldsIT(SharedLayouts layouts) throws IOException {
        node = layouts.equalNode();
        rest = Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
    }

    @Test
    void aHintIsAcceptedAndNotStoredBesideAStoredNewerField() throws IOException {
        create("newer-hints");
        var update = UpdateCollection.newBuilder().setCollectionName("newer-hints");
        update.getStrictModeConfigBuilder().setUnknownFields(flag(REQUIRE_TENANT_FILTER));
        update.getHnswConfigBuilder().setM(8).setUnknownFields(flag(INDEXING_EFFORT));

        assertThat(call("Collections/Update", update)).isEqualTo(Status.Code.OK);

        CollectionConfig stored = storedConfig("newer-hints");
        assertThat(stored.getHnswConfig().getM()).isEqualTo(8);
        assertThat(stored.getHnswConfig().getUnknownFields().asMap()).isEmpty();
        assertThat(stored.getStrictModeConfig().getUnknownFields())
                .isEqualTo(flag(REQUIRE_TENANT_FILTER));
        update.getHnswConfigBuilder().setUnknownFields(flag(UNASSIGNED));
        assertThat(call("Collections/Update", update)).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void hintsThatTheMessagesDefineAreNotStored() throws IOException {
        var create = CreateCollection.newBuilder().setCollectionName("newer-known");
        create.getVectorsConfigBuilder()
                .getParamsBuilder()
                .setSize(2)
                .setDistance(Distance.Dot)
                .setDatatype(Datatype.Turbo8);
        create.getIdTrackerBuilder();

        assertThat(call("Collections/Create", create)).isEqualTo(Status.Code.OK);

        CollectionParams stored = storedConfig("newer-known").getParams();
        assertThat(stored.hasIdTracker()).isFalse();
        assertThat(stored.getVectorsConfig().getParams().getDatatype()).isEqualTo(Datatype.Default);
    }

    @Test
    void indexSettingsThatWouldChangeResultsAreRefused() throws IOException {
        create("newer-settings");
        var index =
                CreateFieldIndexCollection.newBuilder()
                        .setCollectionName("newer-settings")
                        .setFieldName("text")
                        .setFieldType(FieldType.FieldTypeText);
        var params = index.getFieldIndexParamsBuilder().getTextIndexParamsBuilder();

        params.setTokenizer(TokenizerType.Code);
        assertThat(call("Points/CreateFieldIndex", index)).isEqualTo(Status.Code.INVALID_ARGUMENT);
        params.setTokenizer(TokenizerType.Word).setNested("parts");
        assertThat(call("Points/CreateFieldIndex", index)).isEqualTo(Status.Code.INVALID_ARGUMENT);
        params.clearNested();
        assertThat(call("Points/CreateFieldIndex", index)).isEqualTo(Status.Code.OK);
    }

    @Test
    void anUnknownFieldInsideANewerOperatorIsRefused() throws IOException {
        create("newer-nested");
        var operand = Expression.newBuilder().setConstant(2);

        assertThat(call("Points/Query", acosh("newer-nested", operand))).isEqualTo(Status.Code.OK);
        assertThat(
                        call(
                                "Points/Query",
                                acosh("newer-nested", operand.setUnknownFields(flag(UNASSIGNED)))))
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void strictModeChecksTheKeysOfSubstringsAndOfNewerOperators() throws IOException {
        String path = create("newer-strict");
        send(
                        rest,
                        "PATCH",
                        path,
                        "{'strict_mode_config': {'enabled': true, 'unindexed_filtering_retrieve':"
                                + " false}}")
                .orFail("strict");
        String formula =
                "{'prefetch': {'query': [1]}, 'query': {'formula': {'max': [0, {'acosh': 'n'}]}}}";
        String filter = "{'filter': {'must': {'key': 'text', 'match': {'substring': 'hoe'}}}}";

        assertRefused(path + "/points/query", formula, 400, "Index required");
        assertRefused(path + "/points/query", filter, 400, "Index required");
        index(path, "n", "'integer'");
        index(path, "text", "{'type': 'keyword', 'prefix': true}");
        assertThat(ids(path, formula)).containsExactly(3, 2, 1);
        assertThat(ids(path, filter)).containsExactly(1, 3);
    }

    @Test
    void aDeleteBySubstringIsCaseSensitiveAndRefusesAnEmptyOne() throws IOException {
        String path = create("newer-delete");
        String filter = "{'filter': {'must': {'key': 'text', 'match': {'substring': '%s'}}}}";

        assertRefused(path + "/points/delete", filter.formatted(""), 400, "empty substring");
        send(rest, "POST", path + "/points/delete", filter.formatted("shoe")).orFail("delete");
        assertThat(ids(path, "{}")).containsExactly(2, 3);
    }

    @Test
    void invalidWeightsAndEmptyOperandsAreRefused() throws IOException {
        String route = create("newer-invalid") + "/points/query";
        String body = "{'prefetch': {'query': [1]}, 'query': %s}";

        assertRefused(route, body.formatted("{'dbsf': {'weights': [1, 2]}}"), 400, "weights");
        assertRefused(route, body.formatted("{'dbsf': {'weights': [-1]}}"), 422, "weights");
        assertRefused(route, "{'query': {'dbsf': {}}}", 400, "prefetches");
        assertRefused(route, body.formatted("{'formula': {'min': []}}"), 400, "min");
    }

    @Test
    void aTextQueryUsesTheAnalysisOfTheCurrentIndex() throws IOException {
        String path = create("newer-analysis");
        String query = "{'query': {'text': 'the shoe'}, 'using': 'text'}";

        index(path, "text", "'text'");
        assertThat(ids(path, query)).containsExactly(3, 1, 2);
        index(
                path,
                "text",
                "{'type': 'text', 'stopwords': 'english', 'stemmer': {'type': 'snowball',"
                        + " 'language': 'english'}}");
        assertThat(ids(path, query)).containsExactly(3, 1);
        index(path, "text", "{'type': 'text', 'lowercase': false}");
        assertThat(ids(path, query)).containsExactly(2);
    }

    @Test
    void aTextIndexWithScoringDeclaresTheIndexForRanking() throws IOException {
        String path = create("newer-scoring");

        index(path, "text", "{'type': 'text', 'scoring': false}");
        assertThat(declarations("newer-scoring")).noneMatch(RankedText.class::isInstance);
        index(path, "text", "{'type': 'text', 'scoring': {'type': 'bm25'}}");

        assertThat(declarations("newer-scoring")).anyMatch(RankedText.class::isInstance);
        assertThat(ids(path, "{'query': {'text': 'tea'}, 'using': 'text'}")).containsExactly(2);
        JsonNode description = rest.get(path).orFail("describe").json();
        assertThat(description.at("/result/payload_schema/text/params/scoring/type").asString())
                .isEqualTo("bm25");
    }

    @Test
    void aTextQueryThatCouldGetOtherScoresThanInQdrantIsRefused() throws IOException {
        String path = create("newer-text");
        String route = path + "/points/query";
        String query = "{'query': {'text': 'tea'}, 'using': '%s'}";
        index(path, "text", "{'type': 'text', 'tokenizer': 'prefix'}");
        index(path, "parts[].text", "{'type': 'text', 'nested': 'parts'}");

        assertRefused(route, query.formatted(""), 400, "`using`");
        assertRefused(route, query.formatted("n"), 400, "text index");
        assertRefused(route, query.formatted("text"), 400, "prefix tokenizer");
        assertRefused(route, query.formatted("parts[].text"), 400, "array of objects");
        assertRefused(
                route,
                "{'query': {'text': 'tea'}, 'using': 'text', 'params': {'idf': {'corpus': {}}}}",
                400,
                "corpus");
        assertRefused(
                route,
                "{'query': {'text': {'query': 'tea', 'scoring': {'bm25': {'b': 2}}}}, 'using':"
                        + " 'text'}",
                422,
                "bm25.b");
    }

    private static QueryPoints.Builder acosh(String collection, Expression.Builder operand) {
        var request = QueryPoints.newBuilder().setCollectionName(collection);
        request.addPrefetchBuilder();
        var value =
                UnknownFieldSet.Field.newBuilder()
                        .addLengthDelimited(operand.build().toByteString());
        request.getQueryBuilder()
                .getFormulaBuilder()
                .getExpressionBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(ACOSH, value.build()).build());
        return request;
    }

    private void index(String path, String field, String schema) throws IOException {
        send(
                        rest,
                        "PUT",
                        path + "/index",
                        "{'field_name': '%s', 'field_schema': %s}".formatted(field, schema))
                .orFail("index");
    }

    private List<Integer> ids(String path, String query) throws IOException {
        return send(rest, "POST", path + "/points/query", query)
                .orFail(query)
                .json()
                .requiredAt("/result/points")
                .valueStream()
                .map(point -> point.get("id").asInt())
                .toList();
    }

    private void assertRefused(String route, String body, int status, String subject)
            throws IOException {
        assertThat(send(rest, "POST", route, body).toString())
                .as(body)
                .startsWith(status + " ")
                .contains(subject);
    }

    /** Creates three points with the payload field {@code text}. */
    private String create(String name) throws IOException {
        String path = "/collections/" + name;
        send(rest, "PUT", path, "{'vectors': {'size': 1, 'distance': 'Dot', 'datatype': 'turbo8'}}")
                .orFail("create");
        send(
                        rest,
                        "PUT",
                        path + "/points",
                        "{'batch': {'ids': [1, 2, 3], 'vectors': [[1], [2], [3]], 'payloads':"
                            + " [{'text': 'The red shoes', 'n': 1}, {'text': 'the green tea', 'n':"
                            + " 2}, {'text': 'Shoe', 'n': 3}]}}")
                .orFail("upsert");
        return path;
    }

    private CollectionConfig storedConfig(String name) throws IOException {
        return CollectionConfig.parseFrom(
                Base64.getDecoder().decode(property(name, "qdrant.config")));
    }

    private List<IndexDeclaration> declarations(String name) throws IOException {
        String key = "qdrant.index.text";
        return new QdrantIndexDecoder().decode(key, property(name, key));
    }

    private String property(String name, String key) throws IOException {
        return node.api()
                .call(
                        "/get_collection_config",
                        Map.of("database_name", "qdrant", "collection_name", name))
                .findValue(key)
                .asString();
    }

    private static UnknownFieldSet flag(int number) {
        return UnknownFieldSet.newBuilder()
                .addField(number, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
    }

    private Status.Code call(String method, Message.Builder request) {
        try (var grpc = QdrantChannel.at(node.qdrantGrpcPort())) {
            return grpc.status("qdrant." + method, "", request.build().toByteArray());
        }
    }
}
