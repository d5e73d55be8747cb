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
import io.qdrant.client.grpc.Points;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The native route of scorers, and Qdrant's discover routes. The JSON has single quotes. */
@ExtendWith(SharedServers.class)
class ScoreRoutesIT {
    private static final String NAME = "{'database_name':'scored','collection_name':'rows',";

    /** Each line has a request, and the ids and the scores of its result. */
    private static final String RESULTS =
            """
            'query':[1,0] | [2,1,"c"] | [3.0,1.0,0.0]
            'query':[1,0],'k':1,'offset':1 | [1] | [1.0]
            'query':[1,0],'ids':["c",1,1,99] | [1,"c"] | [1.0,0.0]
            'query':[1,0],'ids':["c",2],'where':'n > 2' | ["c"] | [0.0]
            'query':[1,0],'ids':[] | [] | []
            'strategy':'best_score','positive':[[1,0]],'negative':[[0,1]] | [2,1,"c"] | [0.875,0.75,-0.75]
            'strategy':'sum_scores','negative':[[1,0],[0,2]] | [1,"c",2] | [-1.0,-2.0,-3.0]
            'strategy':'discover','query':[1,0],'positive':[[0,1]],'negative':[[1,0]] | ["c",2,1] | [1.5,-0.125,-0.25]
            'strategy':'context','positive':[[1,0]],'negative':[[0,1]],'k':2 | [1,2] | [0.0,0.0]
            'strategy':'feedback','query':[1,0],'examples':[[0,1],[1,0]],'ratings':[3,1],'coefficients':[1,2,0.5] | ["c",1,2] | [2.0,-1.0,-3.0]
            'query':{'indices':[7],'values':[2]} | [2] | [8.0]
            'query':{'indices':[7],'values':[0]},'idf':true | [2] | [0.0]
            """;

    /** Each line has a request, and a word of its error. */
    private static final String ERRORS =
            """
            'k':1 | query
            'query':[1,0,0] | Dimension
            'query':[1e39,0] | float32
            'query':[[1,0]] | single vectors
            'query':[[1,0],[1]] | same dimension
            'query':[1,0],'vector_field':'other' | does not exist
            'query':[1,0],'idf':true | idf
            'query':[1,0],'negative':[[0,1]] | negative
            'query':[1,0],'strategy':'other' | strategy
            'strategy':'best_score' | positive
            'strategy':'context','positive':[[1,0]] | negative
            'strategy':'sum_scores','positive':[[1,0],{'indices':[],'values':[]}] | mixed
            'strategy':'feedback','query':[1,0],'examples':[[0,1],[1,0]],'ratings':[1e30,0],'coefficients':[1,9,1] | weight
            """;

    @ParameterizedTest
    @EnumSource(Layout.class)
    void theNativeRouteServesEveryStrategy(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        api.call("/create_database", Map.of("database_name", "scored"));
        try {
            write(api, "/required_collection", "'dim':2");
            write(
                    api,
                    "/add",
                    "'ids':[1,2,'c'],'vectors':[[1,0],[3,0],[0,1]],'fields':[{'n':1},{'n':2},{'n':3}]");
            write(api, "/add_sparse_vectors", "'ids':[2],'vectors':[{'indices':[7],'values':[4]}]");

            for (String line : RESULTS.lines().toList()) {
                String[] parts = line.split(" \\| ");
                JsonNode items = score(api, parts[0]).orFail(line).params().required("items");
                assertThat(items.required("ids")).as("%s", line).hasToString(parts[1]);
                assertThat(items.required("scores")).as("%s", line).hasToString(parts[2]);
            }
            assertThat(
                            score(api, "'query':[0,1],'k':1,'return_fields':true")
                                    .params()
                                    .at("/items/fields"))
                    .hasToString("[{\"n\":3}]");
            for (String line : ERRORS.lines().toList()) {
                String[] parts = line.split(" \\| ");
                ApiResponse response = score(api, parts[0]);
                assertThat(response.status()).as("%s", line).isEqualTo(400);
                assertThat(response.text()).contains(parts[1]);
            }
        } finally {
            api.call("/drop_database", Map.of("database_name", "scored"));
        }
    }

    /**
     * A huge example rounds all scores to 1. A scan returns the first id, and a search finds only
     * the longest vectors.
     */
    @ParameterizedTest
    @EnumSource(Layout.class)
    void theNativeRouteIsExactUnlessTheRequestOptsOut(Layout layout, SharedLayouts layouts)
            throws IOException {
        Api api = layouts.server(layout).api();
        api.call("/create_database", Map.of("database_name", "scored"));
        try {
            write(api, "/required_collection", "'dim':2");
            write(api, "/add", rowsOnALine());
            String tied = "'strategy':'best_score','positive':[[1e12,0]],'k':1";
            String recommend = "'strategy':'best_score','positive':[[1,0],[0,1]],'k':3";

            assertThat(score(api, tied).params().at("/items/ids/0").asInt()).isOne();
            assertThat(score(api, tied + ",'exact':false").params().at("/items/ids/0").asInt())
                    .isGreaterThan(8_000);
            assertThat(
                            score(api, recommend + ",'exact':false,'nprobe':100")
                                    .params()
                                    .at("/items/ids"))
                    .hasToString("[9000,8999,8998]");
        } finally {
            api.call("/drop_database", Map.of("database_name", "scored"));
        }
    }

    @Test
    void aQdrantQueryIsApproximateUnlessItAsksForAnExactResult(SharedLayouts layouts)
            throws IOException {
        Api qdrant = Api.at(layouts.equalNode().qdrantRestPort()).withTimeout(Server.TIMEOUT);
        String path = "/collections/probed";
        send(qdrant, "PUT", path, "{'vectors':{'size':2,'distance':'Dot'}}").orFail("create");
        send(qdrant, "PUT", path + "/points?wait=true", "{'batch':{" + rowsOnALine() + "}}")
                .orFail("upsert");
        String query =
                "{'query':{'recommend':{'positive':[[1e12,0]],'strategy':'best_score'}},'limit':1";

        JsonNode approximate = send(qdrant, "POST", path + "/points/query", query + "}").json();
        JsonNode exact =
                send(qdrant, "POST", path + "/points/query", query + ",'params':{'exact':true}}")
                        .json();

        assertThat(approximate.at("/result/points/0/id").asInt()).isGreaterThan(8_000);
        assertThat(exact.at("/result/points/0/id").asInt()).isOne();
        send(qdrant, "DELETE", path, "").orFail("delete");
    }

    @Test
    void theDiscoverRoutesMixIdsAndVectorsInOrderAndExcludeTheIds(SharedLayouts layouts)
            throws IOException {
        EqualNode node = layouts.equalNode();
        Api qdrant = Api.at(node.qdrantRestPort()).withTimeout(Server.TIMEOUT);
        String path = "/collections/discovered";
        send(qdrant, "PUT", path, "{'vectors':{'size':2,'distance':'Dot'}}").orFail("create");
        path += "/points";
        send(qdrant, "PUT", path, "{'batch':{'ids':[1,2,3],'vectors':[[1,0],[3,0],[0,1]]}}")
                .orFail("upsert");
        String context = "'context':[{'positive':[0,1],'negative':1}],'limit':5";
        String discover = "{'target':[1,0]," + context + "}";

        JsonNode single =
                send(qdrant, "POST", path + "/discover", discover).json().required("result");
        JsonNode batch =
                send(
                                qdrant,
                                "POST",
                                path + "/discover/batch",
                                "{'searches':[" + discover + ",{" + context + "}]}")
                        .json()
                        .required("result");

        assertThat(single.findValues("id")).hasToString("[3, 2]");
        assertThat(single.findValues("score")).hasToString("[1.5, -0.125]");
        assertThat(batch.get(0)).isEqualTo(single);
        assertThat(batch.get(1).findValues("score")).hasToString("[0.0, -0.75]");
        assertThat(send(qdrant, "POST", path + "/discover", "{'limit':1}").status()).isEqualTo(400);
        assertThat(
                        send(qdrant, "POST", path + "/query", "{'query':{'context':[]}}")
                                .json()
                                .findValues("score"))
                .hasToString("[0.0, 0.0, 0.0]");

        var request =
                Points.DiscoverPoints.newBuilder().setCollectionName("discovered").setLimit(1);
        try (var grpc = QdrantChannel.at(node.qdrantGrpcPort())) {
            request.getTargetBuilder().getSingleBuilder().getIdBuilder().setNum(1);
            assertThat(grpc.status("qdrant.Points/Discover", "", request.build().toByteArray()))
                    .isEqualTo(Status.Code.OK);
            request.getTargetBuilder().getSingleBuilder().getIdBuilder().setNum(9);
            var missing =
                    Points.DiscoverBatchPoints.newBuilder()
                            .setCollectionName("discovered")
                            .addDiscoverPoints(request);
            assertThat(
                            grpc.status(
                                    "qdrant.Points/DiscoverBatch",
                                    "",
                                    missing.build().toByteArray()))
                    .isEqualTo(Status.Code.NOT_FOUND);
        }
    }

    private static String rowsOnALine() {
        List<Integer> ids = IntStream.rangeClosed(1, 9_000).boxed().toList();
        return "'ids':"
                + ids
                + ",'vectors':"
                + ids.stream().map(id -> List.of(id / 1e4, 0.0)).toList();
    }

    private static void write(Api api, String path, String body) throws IOException {
        send(api, "POST", path, NAME + body + "}").orFail(path);
    }

    private static ApiResponse score(Api api, String body) throws IOException {
        return send(api, "POST", "/score_search", NAME + body + "}");
    }

    private static ApiResponse send(Api api, String method, String path, String body)
            throws IOException {
        return api.send(
                method,
                path,
                Map.of("Content-Type", "application/json"),
                body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }
}
