package io.lynse.tests.qdrant;

import static io.lynse.tests.qdrant.CollectionNamesIT.send;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.lynse.testkit.http.Api;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.qdrant.client.grpc.Collections.CreateCollection;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.VectorParams;
import io.qdrant.client.grpc.Points.CreateVectorNameRequest;
import io.qdrant.client.grpc.Points.DeletePoints;
import io.qdrant.client.grpc.Points.ScrollPoints;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.Base64;
import java.util.Map;

/** Sends and stores enum numbers that the messages of Qdrant 1.20 lack. */
@ExtendWith(SharedServers.class)
class UnknownEnumsIT {
    private static final int TURBO8 = 5;
    private static final int TURBO16 = 6;
    private static final int UNASSIGNED = 99;

    private final EqualNode node;
    private final Api rest;

    UnknownEnumsIT(SharedLayouts layouts) throws IOException {
        node = layouts.equalNode();
        rest = Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
    }

    @Test
    void theTurboDatatypesAreStoredAsTheDefault() throws IOException {
        var create = CreateCollection.newBuilder().setCollectionName("enum-turbo");
        create.getVectorsConfigBuilder()
                .getParamsMapBuilder()
                .putMap("a", vector().setDatatypeValue(TURBO8).build());
        var add =
                CreateVectorNameRequest.newBuilder()
                        .setCollectionName("enum-turbo")
                        .setVectorName("b");
        add.getDenseConfigBuilder().setSize(1).setDistance(Distance.Dot).setDatatypeValue(TURBO16);

        assertThat(call("Collections/Create", create)).isEqualTo(Status.Code.OK);
        assertThat(call("Points/CreateVectorName", add)).isEqualTo(Status.Code.OK);
        assertThat(call("Points/CreateVectorName", add)).as("a retry").isEqualTo(Status.Code.OK);
        assertThat(params("enum-turbo"))
                .contains("'a':{'size':1,'distance':'Dot'}", "'b':{'size':1,'distance':'Dot'}");
    }

    @Test
    void unknownNumbersThatChangeNoResultAreAccepted() throws IOException {
        String name = "enum-tuning";
        VectorParams.Builder scalar = vector().setMemoryValue(UNASSIGNED);
        scalar.getQuantizationConfigBuilder().getScalarBuilder().setTypeValue(UNASSIGNED);
        VectorParams.Builder binary = vector();
        binary.getQuantizationConfigBuilder()
                .getBinaryBuilder()
                .setEncodingValue(UNASSIGNED)
                .getQueryEncodingBuilder()
                .setSettingValue(UNASSIGNED);
        VectorParams.Builder turbo = vector();
        turbo.getQuantizationConfigBuilder().getTurboquantBuilder().setBitsValue(UNASSIGNED);
        var create = CreateCollection.newBuilder().setCollectionName(name);
        create.getVectorsConfigBuilder()
                .getParamsMapBuilder()
                .putMap("a", scalar.build())
                .putMap("b", binary.build())
                .putMap("c", turbo.build());
        create.getQuantizationConfigBuilder().getProductBuilder().setCompressionValue(UNASSIGNED);
        create.getOptimizersConfigBuilder()
                .getMaxOptimizationThreadsBuilder()
                .setSettingValue(UNASSIGNED);
        var delete = DeletePoints.newBuilder().setCollectionName(name);
        delete.getPointsBuilder().getPointsBuilder().addIdsBuilder().setNum(1);
        delete.getOrderingBuilder().setTypeValue(UNASSIGNED);
        var scroll = ScrollPoints.newBuilder().setCollectionName(name);
        scroll.getReadConsistencyBuilder().setTypeValue(UNASSIGNED);

        assertThat(call("Collections/Create", create)).isEqualTo(Status.Code.OK);
        assertThat(call("Points/Delete", delete)).isEqualTo(Status.Code.OK);
        assertThat(call("Points/Scroll", scroll)).isEqualTo(Status.Code.OK);
        assertThat(params(name))
                .contains("'scalar':{'type':'int8'}", "'binary':{}")
                .doesNotContain("memory", "bits");
    }

    @Test
    void otherUnknownNumbersAreRefused() throws IOException {
        var create = CreateCollection.newBuilder().setCollectionName("enum-refused");
        create.getVectorsConfigBuilder().setParams(vector().setDatatypeValue(UNASSIGNED));
        var scroll = ScrollPoints.newBuilder().setCollectionName("enum-refused");
        scroll.getOrderByBuilder().setKey("n").setDirectionValue(UNASSIGNED);

        assertThat(call("Collections/Create", create)).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(call("Points/Scroll", scroll)).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(rest.get("/collections/enum-refused").status()).isEqualTo(404);
    }

    @Test
    void aCollectionWithStoredUnknownNumbersCanBeDescribedAndUpdated() throws IOException {
        String path = "/collections/enum-stored";
        send(
                        rest,
                        "PUT",
                        path,
                        "{'vectors': {'a': {'size': 1, 'distance': 'Dot'}, 'b': {'size': 1,"
                                + " 'distance': 'Dot'}}}")
                .orFail("create");
        VectorParams.Builder scalar = vector().setDatatypeValue(TURBO8).setMemoryValue(UNASSIGNED);
        scalar.getQuantizationConfigBuilder().getScalarBuilder().setTypeValue(UNASSIGNED);
        VectorParams.Builder binary = vector();
        binary.getQuantizationConfigBuilder()
                .getBinaryBuilder()
                .getQueryEncodingBuilder()
                .setSettingValue(UNASSIGNED);
        var sparse = SparseVectorParams.newBuilder().setModifierValue(UNASSIGNED);
        Map<String, String> stored =
                Map.of(
                        "qdrant.dense.a",
                        encode(scalar),
                        "qdrant.dense.b",
                        encode(binary),
                        "qdrant.sparse.s",
                        encode(sparse));
        node.api()
                .call(
                        "/required_collection",
                        Map.of(
                                "database_name",
                                "qdrant",
                                "collection_name",
                                "enum-stored",
                                "properties",
                                stored));

        assertThat(params("enum-stored"))
                .contains("'scalar':{'type':'int8'}", "'binary':{}", "'s':{}")
                .doesNotContain("datatype", "memory");
        send(
                        rest,
                        "PATCH",
                        path,
                        "{'vectors': {'a': {'hnsw_config': {'m': 8}}}, 'sparse_vectors': {'s':"
                                + " {'modifier': 'idf'}}}")
                .orFail("update");
        assertThat(params("enum-stored")).contains("'m':8", "'modifier':'idf'");
    }

    private static VectorParams.Builder vector() {
        return VectorParams.newBuilder().setSize(1).setDistance(Distance.Dot);
    }

    private static String encode(Message.Builder setting) {
        return Base64.getEncoder().encodeToString(setting.build().toByteArray());
    }

    private String params(String name) throws IOException {
        JsonNode info = rest.get("/collections/" + name).orFail("describe").json();
        return info.requiredAt("/result/config/params").toString().replace('"', '\'');
    }

    private Status.Code call(String method, Message.Builder request) {
        try (var grpc = QdrantChannel.at(node.qdrantGrpcPort())) {
            return grpc.status("qdrant." + method, "", request.build().toByteArray());
        }
    }
}
