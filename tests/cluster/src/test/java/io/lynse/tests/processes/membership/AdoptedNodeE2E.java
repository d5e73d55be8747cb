package io.lynse.tests.processes.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Tests {@code bin/lynse cluster adopt}, which copies the data of a standalone node or of a whole
 * cluster.
 */
@ExtendWith(SharedServers.class)
class AdoptedNodeE2E {

    private static final int ROWS = 2_500; // more than one batch
    private static final Map<String, Object> PACKAGES =
            Map.of("database_name", "grown", "collection_name", "packages");
    private static final Map<String, Object> EMPTY =
            Map.of("database_name", "grown", "collection_name", "not-used-yet");

    private final Api node;
    private final Api cluster;

    AdoptedNodeE2E(SharedServers.SharedNode node, SharedServers.SharedCluster cluster) {
        this.node = node.api();
        this.cluster = cluster.api();
    }

    @AfterEach
    void deleteDatabase() throws IOException {
        for (Api each : List.of(node, cluster)) {
            each.callWithRetry("/delete_database", Map.of("database_name", "grown"));
        }
    }

    @Test
    void copiesRowsFieldsAndIndexWithoutOverwritingNewerRows() throws IOException {
        loadData(node);
        assertThat(adopt(node, cluster))
                .contains(
                        "grown/packages: "
                                + String.format(Locale.ROOT, "%,d", ROWS)
                                + " rows copied, 0 already present, 1 deleted rows skipped",
                        "grown/not-used-yet: 0 rows copied");
        List<Object> sampleIds = List.of(0, ROWS - 2, "named");
        assertThat(rows(cluster, sampleIds)).isEqualTo(rows(node, sampleIds));
        assertThat(cluster.call("/collection_shape", PACKAGES).at("/shape"))
                .isEqualTo(Api.JSON.readTree("[" + ROWS + ",2]"));
        assertThat(
                        cluster.call("/is_id_exists", with(Map.of("id", "gone")))
                                .path("is_id_exists")
                                .asBoolean())
                .isFalse();
        assertThat(cluster.call("/index_mode", PACKAGES).path("index_mode").asString())
                .isEqualTo("FLAT-L2");
        JsonNode config = cluster.call("/get_collection_config", PACKAGES).path("config");
        assertThat(List.of(config.path("dtypes").asString(), config.path("description").asString()))
                .containsExactly("float16", "of a laptop");
        assertThat(cluster.call("/is_collection_exists", EMPTY).path("exists").asBoolean())
                .isTrue();

        cluster.call(
                "/upsert",
                with(
                        Map.of(
                                "ids",
                                List.of(7),
                                "vectors",
                                List.of(List.of(0.5, 0.5)),
                                "fields",
                                List.of(Map.of("newer", true)))));
        cluster.call("/delete", with(Map.of("ids", List.of(8))));
        node.call("/add", with(Map.of("ids", List.of("late"), "vectors", List.of(List.of(9, 9)))));
        assertThat(adopt(node, cluster))
                .contains(
                        "grown/packages: 1 rows copied, "
                                + String.format(Locale.ROOT, "%,d", ROWS)
                                + " already present");
        assertThat(rows(cluster, List.of(7)).at("/2/0/newer").asBoolean()).isTrue();
        assertThat(cluster.call("/list_deleted_ids", PACKAGES).path("ids").toString())
                .isEqualTo("[8]");
    }

    /** The destination is the standalone node, which has the same routes as a second cluster. */
    @Test
    void copiesAWholeClusterThroughItsCoordinatorAndResumes() throws IOException {
        loadData(cluster);
        // The state after an interrupted run: the collection exists and has some of the rows.
        node.call("/create_database", Map.of("database_name", "grown"));
        node.call("/required_collection", with(Map.of("dim", 2, "dtypes", "float16")));
        JsonNode copied = rows(cluster, List.of(3, 1_700));
        node.call(
                "/add",
                with(
                        Map.of(
                                "vectors",
                                copied.path(0),
                                "ids",
                                copied.path(1),
                                "fields",
                                copied.path(2))));

        assertThat(adopt(cluster, node))
                .contains(
                        "(100%)",
                        String.format(
                                Locale.ROOT,
                                "grown/packages: %,d rows copied, 2 already present, 1 deleted",
                                ROWS - 2),
                        "grown/not-used-yet: 0 rows copied");
        var ids = new ArrayList<Object>(List.of("named"));
        for (int row = 0; row < ROWS - 1; row++) ids.add(row);
        assertThat(rows(node, ids)).isEqualTo(rows(cluster, ids));
        assertThat(node.call("/collection_shape", PACKAGES).at("/shape/0").asInt()).isEqualTo(ROWS);
        assertThat(node.call("/index_mode", PACKAGES).path("index_mode").asString())
                .isEqualTo("FLAT-L2");
    }

    private static void loadData(Api api) throws IOException {
        api.call("/create_database", Map.of("database_name", "grown"));
        api.call("/required_collection", EMPTY);
        api.call(
                "/required_collection",
                with(Map.of("dim", 2, "dtypes", "float16", "description", "of a laptop")));
        var ids = new ArrayList<Object>();
        var vectors = new ArrayList<List<Double>>();
        var fields = new ArrayList<Map<String, Object>>();
        for (int row = 0; row < ROWS - 1; row++) {
            ids.add(row);
            vectors.add(List.of(row / 64.0, 0.1));
            fields.add(
                    Map.of("name", "package " + row, "tags", List.of(row, Map.of("nested", true))));
        }
        api.call("/add", with(Map.of("ids", ids, "vectors", vectors, "fields", fields)));
        api.call(
                "/add",
                with(
                        Map.of(
                                "ids",
                                List.of("named", "gone"),
                                "vectors",
                                List.of(List.of(1, 2), List.of(3, 4)))));
        api.call("/delete", with(Map.of("ids", List.of("gone"))));
        api.call("/build_index", with(Map.of("index_mode", "FLAT-L2")));
    }

    /** Runs the command and returns its output. */
    private static String adopt(Api source, Api destination) throws IOException {
        Path directory = Repository.freshDirectory("adopt");
        LynseProcess command =
                LynseProcess.start(
                        "adopt",
                        directory,
                        Map.of(),
                        List.of("cluster", "adopt", source.base(), "--url", destination.base()));
        assertThat(command.awaitExit()).as(command::output).isZero();
        return command.output();
    }

    private static JsonNode rows(Api api, List<?> ids) throws IOException {
        return api.call("/read_by_only_id", with(Map.of("id", ids))).path("item");
    }

    private static Map<String, Object> with(Map<String, ?> more) {
        return RequestBodies.merge(PACKAGES, more);
    }
}
