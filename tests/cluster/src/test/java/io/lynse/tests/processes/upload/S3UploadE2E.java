package io.lynse.tests.processes.upload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.coordinator.status.ProblemCode;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.MinioServer;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.StatusProblems;
import io.lynse.tests.streams.NumberedEvents;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Uploads to MinIO through an outage, and with wrong settings. */
class S3UploadE2E {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration OUTAGE = Duration.ofSeconds(60);
    private static final int BATCH_EVENTS = 20;

    /** Covers several upload intervals, and the checksum entry that follows the last write. */
    private static final Duration IDLE = Duration.ofSeconds(10);

    private long batches;

    @BeforeAll
    static void requireMinio() {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
    }

    @Test
    void anOutageFailsNoWriteAndTheBacklogDrains() throws Exception {
        try (var minio = new MinioServer(Repository.freshDirectory("upload-outage-s3")).start();
                var cluster = new EqualCluster("upload-outage", 3, 2)) {
            var variables = new HashMap<>(minio.environment());
            variables.put("LYNSE_STORAGE_UPLOAD_INTERVAL", "2s");
            variables.put("LYNSE_CHECKSUM_INTERVAL", "3s");
            cluster.withStore(variables).start();
            Node node = cluster.node(0);
            Api api = node.api();
            EqualCluster.awaitHealthy(node, 3);
            api.callWithRetry("/create_database", Map.of("database_name", "shop"));
            api.callWithRetry("/required_collection", rows(Map.of("dim", 2)));
            write(api);
            awaitUploaded(cluster);

            minio.stop();
            for (long end = System.nanoTime() + OUTAGE.toNanos(); System.nanoTime() < end; ) {
                write(api);
                if (batches % 50 == 0) api.call("/checkpoint", rows(Map.of()));
                Thread.sleep(50);
            }
            JsonNode status = EqualCluster.status(node);
            assertThat(status.path("status").asString()).isEqualTo("degraded");
            assertThat(status.path("pending_uploads").asInt()).isGreaterThanOrEqualTo(2);
            assertThat(status.at("/object_store/restore_point_age_seconds").asLong()).isPositive();
            StatusProblems.assertReports(
                    api.clusterInfo(), ProblemCode.UPLOAD_FAILING, MinioServer.BUCKET);

            minio.start();
            awaitUploaded(cluster);
            assertThat(new NumberedEvents(api, "app").count()).isEqualTo(batches * BATCH_EVENTS);
            long puts = puts(cluster);
            assertThat(puts).isPositive();
            Thread.sleep(IDLE);
            assertThat(puts(cluster)).as("data PUTs of an idle cluster").isEqualTo(puts);
            for (Node each : cluster.nodes()) {
                assertThat(each.output()).doesNotContain(MinioServer.SECRET_KEY);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "AWS_SECRET_ACCESS_KEY, wrong-secret, lynse-test, AWS_SECRET_ACCESS_KEY",
        "LYNSE_STORAGE_S3_BUCKET, no-such-bucket, no-such-bucket, storage.s3_bucket"
    })
    void aWrongSettingIsReportedWithTheBucketAndTheFix(
            String variable, String value, String bucket, String fix) throws IOException {
        Path directory = Repository.freshDirectory("upload-" + variable);
        try (var minio = new MinioServer(directory).start()) {
            var variables = new HashMap<>(minio.environment());
            variables.put(variable, value);
            int port = FreePorts.find(1).getFirst();
            try (Node node = Node.shard("a", port, directory).withVariables(variables)) {
                node.start().awaitReady();
                node.api().call("/create_database", Map.of("database_name", "shop"));
                JsonNode status = EqualCluster.awaitStatus(node, it -> !lastError(it).isEmpty());
                assertThat(lastError(status)).contains("s3://" + bucket, fix);
                assertThat(status + node.output())
                        .contains("checkpoint upload failed")
                        .doesNotContain(MinioServer.SECRET_KEY)
                        .doesNotContain("wrong-secret");
            }
        }
    }

    private void write(Api api) throws IOException {
        List<String> ids = List.of("a", "b", "c").stream().map(id -> id + batches).toList();
        List<List<Integer>> vectors = ids.stream().map(_ -> List.of(1, 2)).toList();
        api.call("/add", rows(Map.of("ids", ids, "vectors", vectors)));
        long from = batches++ * BATCH_EVENTS;
        new NumberedEvents(api, "app").send(from, from + BATCH_EVENTS, null).orFail("ingest");
    }

    /** Reads the metrics, because a status response can be older than the last write. */
    private static void awaitUploaded(EqualCluster cluster) {
        await().atMost(TIMEOUT).until(() -> sum(cluster, "lynse_pending_uploads", "") == 0);
        for (Node node : cluster.nodes()) {
            EqualCluster.awaitStatus(
                    node,
                    status ->
                            status.at("/object_store/restore_point_age_seconds").asLong(-1) == 0
                                    && EqualCluster.isHealthy(status, 3));
        }
    }

    private static long puts(EqualCluster cluster) throws IOException {
        return sum(cluster, "lynse_object_store_requests_seconds_count", "operation=\"put\"");
    }

    private static long sum(EqualCluster cluster, String metric, String label) throws IOException {
        double total = 0;
        for (Node node : cluster.nodes()) {
            for (String line :
                    node.api().get("/metrics").orFail("metrics").text().lines().toList()) {
                if (line.startsWith(metric) && line.contains(label)) {
                    total += Double.parseDouble(line.substring(line.lastIndexOf(' ')));
                }
            }
        }
        return (long) total;
    }

    private static String lastError(JsonNode status) {
        return status.at("/object_store/last_error").asString("");
    }

    private static Map<String, Object> rows(Map<String, Object> arguments) {
        var body = new HashMap<>(arguments);
        body.put("database_name", "shop");
        body.put("collection_name", "rows");
        return body;
    }
}
