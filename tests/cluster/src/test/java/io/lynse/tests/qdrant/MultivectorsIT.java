package io.lynse.tests.qdrant;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Stores and reads multivectors through both APIs. The JSON in this class has single quotes. */
@ExtendWith(SharedServers.class)
class MultivectorsIT {
    private static final String MAX_SIM = "'multivector_config':{'comparator':'max_sim'}";

    private EqualNode node;
    private Api qdrant;

    @BeforeEach
    void connect(SharedLayouts layouts) throws IOException {
        node = layouts.equalNode();
        qdrant = Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
    }

    @Test
    void aCollectionCanHaveOnlyAnUnnamedMultivector() throws IOException {
        String collection = "/collections/multi_unnamed";
        call(
                qdrant,
                "PUT " + collection,
                "{'vectors':{'size':2,'distance':'Cosine'," + MAX_SIM + "}}");
        call(
                qdrant,
                "PUT " + collection + "/points",
                "{'batch':{'ids':[1,2],'vectors':[[[3,4],[0,2]],[5,0]]}}");

        assertThat(vectors(collection, "true"))
                .isEqualTo(json("[[[0.6,0.8],[0.0,1.0]],[[1.0,0.0]]]"));
        assertThat(
                        call(qdrant, "GET " + collection, "")
                                .at("/result/config/params/vectors/multivector_config"))
                .isEqualTo(json("{'comparator':'max_sim'}"));
    }

    @Test
    void namedMultivectorsAreAddedUpdatedSelectedAndDeleted() throws IOException {
        String collection = "/collections/multi_named";
        call(
                qdrant,
                "PUT " + collection,
                "{'vectors':{'bytes':{'size':2,'distance':'Dot','datatype':'uint8',"
                        + MAX_SIM
                        + "},'one':{'size':1,'distance':'Dot'}}}");
        String half = "{'dense':{'size':1,'distance':'Euclid','datatype':'float16'%s}}";
        for (int i = 0; i < 2; i++)
            call(qdrant, "PUT " + collection + "/vectors/half", half.formatted("," + MAX_SIM));
        assertThat(send(qdrant, "PUT " + collection + "/vectors/half", half.formatted("")).status())
                .isEqualTo(400);

        call(
                qdrant,
                "PUT " + collection + "/points",
                "{'points':[{'id':1,'vector':{'bytes':[[1.5,300],[2,3]],'one':[7]}},{'id':2,'vector':{'half':[[1],[2]]}}]}");
        call(
                qdrant,
                "PUT " + collection + "/points/vectors",
                "{'points':[{'id':1,'vector':{'half':[[2049]]}}]}");
        call(
                qdrant,
                "POST " + collection + "/points/payload",
                "{'points':[1,2],'payload':{'x':1}}");
        call(
                qdrant,
                "POST " + collection + "/points/vectors/delete",
                "{'points':[2],'vector':['half']}");

        assertThat(vectors(collection, "true"))
                .isEqualTo(
                        json(
                                "[{'bytes':[[1.0,255.0],[2.0,3.0]],'half':[[2048.0]],'one':[7.0]},{}]"));
        assertThat(vectors(collection, "['half']")).isEqualTo(json("[{'half':[[2048.0]]},{}]"));
        assertThat(
                        call(
                                        qdrant,
                                        "POST " + collection + "/points/query",
                                        "{'query':[1],'using':'one','with_vector':['half']}")
                                .at("/result/points/0/vector"))
                .isEqualTo(json("{'half':[[2048.0]]}"));
        assertThat(
                        call(
                                        qdrant,
                                        "POST " + collection + "/points/count",
                                        "{'filter':{'must':[{'has_vector':'half'}]}}")
                                .at("/result/count")
                                .asInt())
                .isEqualTo(1);
    }

    @Test
    void anInvalidMultivectorWritesNothing() throws IOException {
        String collection = "/collections/multi_invalid";
        call(
                qdrant,
                "PUT " + collection,
                "{'vectors':{'m':{'size':2,'distance':'Dot','datatype':'float16',"
                        + MAX_SIM
                        + "},'one':{'size':2,'distance':'Dot'}}}");
        Map<String, Integer> statuses =
                Map.of(
                        "'m':[[1,2],[]]", 422,
                        "'m':[[1,2],[3]]", 422,
                        "'m':[[1,2,3]]", 400,
                        "'m':[[1,2],[1e9,1]]", 400,
                        "'m':{'indices':[1],'values':[1]}", 400,
                        "'one':[[1,2]]", 400);
        for (Map.Entry<String, Integer> each : statuses.entrySet()) {
            String points =
                    "{'points':[{'id':1,'vector':{'m':[[1,2]]}},{'id':2,'vector':{%s}}]}"
                            .formatted(each.getKey());
            ApiResponse response = send(qdrant, "PUT " + collection + "/points", points);
            assertThat(response.status())
                    .as("%s: %s", each.getKey(), response)
                    .isEqualTo(each.getValue());
        }
        assertThat(vectors(collection, "true")).isEmpty();
    }

    @Test
    @SuppressWarnings("deprecation") // clients before 1.16 send the deprecated fields
    void grpcAcceptsBothFormsUpToTheLimit() throws IOException {
        call(
                qdrant,
                "PUT /collections/multi_grpc",
                "{'vectors':{'size':2,'distance':'Dot'," + MAX_SIM + "}}");
        var flat = Points.Vector.newBuilder().addAllData(List.of(1f, 2f, 3f, 4f));
        var nested = Points.Vector.newBuilder();
        nested.getMultiDenseBuilder().addVectorsBuilder().addData(5).addData(6);
        var tooLarge =
                Points.Vector.newBuilder()
                        .addAllData(Collections.nCopies(1 << 20, 1f))
                        .setVectorsCount(1 << 19);

        try (var grpc = QdrantChannel.at(node.qdrantGrpcPort())) {
            assertThat(upsert(grpc, 1, flat.setVectorsCount(2))).isEqualTo(Status.Code.OK);
            assertThat(upsert(grpc, 2, nested)).isEqualTo(Status.Code.OK);
            for (int count : new int[] {0, 3, -1}) {
                assertThat(upsert(grpc, 3, flat.setVectorsCount(count)))
                        .isEqualTo(Status.Code.INVALID_ARGUMENT);
            }
            assertThat(upsert(grpc, 3, tooLarge)).isEqualTo(Status.Code.INVALID_ARGUMENT);
        }

        assertThat(vectors("/collections/multi_grpc", "true"))
                .isEqualTo(json("[[[1.0,2.0],[3.0,4.0]],[[5.0,6.0]]]"));
    }

    @ParameterizedTest
    @EnumSource
    void theNativeApiWritesReadsAndSnapshotsMultivectors(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        String name = "{'database_name':'multivectors','collection_name':'c',";
        call(api, "POST /create_database", "{'database_name':'multivectors'}");
        call(api, "POST /required_collection", name + "'dim':1}");
        call(
                api,
                "POST /create_vector_field",
                name + "'field_name':'m','dim':2,'dtypes':'float16','multivector':true}");
        call(api, "POST /create_vector_field", name + "'field_name':'one','dim':2}");
        String attachments =
                "[{'named':{'m':[[1.0,2.0],[3.0,4.0]],'one':[5.0,6.0]}},{},{'named':{'m':[[7.0,8.0]]}}]";
        call(
                api,
                "POST /replace",
                name + "'ids':[1,2,3],'vectors':[[1],[2],[3]],'attachments':" + attachments + "}");
        call(api, "POST /upsert", name + "'ids':[1],'vectors':[[9]]}");

        List<List<String>> refused =
                List.of(
                        List.of("/update", "'ids':[2],'attachments':[{'named':{'one':[[1,2]]}}]}"),
                        List.of("/update", "'ids':[2],'attachments':[{'named':{'m':[[1,2,3]]}}]}"),
                        List.of(
                                "/update",
                                "'ids':[2],'attachments':[{'named':{'m':[[1,2],[3]]}}]}"),
                        List.of("/update", "'ids':[2],'attachments':[{'named':{'m':[[1,2],3]}}]}"),
                        List.of(
                                "/add_named_vectors",
                                "'field_name':'m','ids':[2],'vectors':[[1,2]]}"),
                        List.of("/search", "'vector_field':'m','vector':[1,2]}"),
                        List.of(
                                "/build_vector_field_index",
                                "'field_name':'m','index_mode':'HNSW-IP'}"),
                        List.of(
                                "/create_vector_field",
                                "'field_name':'m','dim':2,'dtypes':'float16'}"),
                        List.of(
                                "/create_vector_field",
                                "'field_name':'n','dim':2,'multivector':true,'index_mode':'HNSW-IP'}"),
                        List.of("/export_collection", "'export_path':'multivectors-export'}"));
        for (List<String> request : refused) {
            ApiResponse response =
                    send(api, "POST " + request.getFirst(), name + request.getLast());
            assertThat(response.status()).as("%s: %s", request, response).isIn(400, 422);
        }

        call(api, "POST /snapshot_collection", name + "'snapshot_path':'multivectors'}");
        String restored = name.replace("'c'", "'restored'");
        call(api, "POST /restore_collection", restored + "'snapshot_path':'multivectors'}");
        for (String each : List.of(name, restored)) {
            assertThat(
                            call(
                                            api,
                                            "POST /query_vectors",
                                            each + "'limit':9,'include_attachments':true}")
                                    .at("/params/attachments"))
                    .isEqualTo(json(attachments));
            assertThat(
                            call(api, "POST /list_vector_fields", each + "'include_params':false}")
                                    .at("/params/fields/1/multivector")
                                    .asBoolean())
                    .isTrue();
        }
    }

    private static Status.Code upsert(QdrantChannel grpc, long id, Points.Vector.Builder vector) {
        var request = Points.UpsertPoints.newBuilder().setCollectionName("multi_grpc");
        request.addPointsBuilder()
                .setId(PointId.newBuilder().setNum(id))
                .getVectorsBuilder()
                .setVector(vector);
        return grpc.status("qdrant.Points/Upsert", "", request.build().toByteArray());
    }

    private JsonNode vectors(String collection, String selector) throws IOException {
        JsonNode page =
                call(
                        qdrant,
                        "POST " + collection + "/points/scroll",
                        "{'with_vector':" + selector + "}");
        return Api.JSON.valueToTree(page.at("/result/points").findValues("vector"));
    }

    private static JsonNode json(String text) {
        return Api.JSON.readTree(text.replace('\'', '"'));
    }

    private static JsonNode call(Api api, String route, String body) throws IOException {
        return send(api, route, body).orFail(route).json();
    }

    private static ApiResponse send(Api api, String route, String body) throws IOException {
        String[] parts = route.split(" ", 2);
        return api.send(
                parts[0],
                parts[1],
                Map.of("Content-Type", "application/json"),
                body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
