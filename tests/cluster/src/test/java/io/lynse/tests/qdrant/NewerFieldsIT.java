package io.lynse.tests.qdrant;

import static io.lynse.tests.qdrant.CollectionNamesIT.send;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.Status;
import io.lynse.testkit.http.Api;
import io.lynse.tests.access.QdrantChannel;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;
import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.UpdateCollection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.Base64;
import java.util.Map;

/**
 * Tests the guards of the fields that the messages of Qdrant 1.19 lack. The tests of Qdrant's
 * Python client compare their results.
 */
@ExtendWith(SharedServers.class)
class NewerFieldsIT {
    private static final int INDEXING_EFFORT = 10;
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
        String encoded =
                node.api()
                        .call(
                                "/get_collection_config",
                                Map.of("database_name", "qdrant", "collection_name", name))
                        .findValue("qdrant.config")
                        .asString();
        return CollectionConfig.parseFrom(Base64.getDecoder().decode(encoded));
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
