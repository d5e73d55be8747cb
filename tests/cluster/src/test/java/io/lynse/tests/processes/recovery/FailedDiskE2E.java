package io.lynse.tests.processes.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;
import io.lynse.tests.BinaryBodyBuilder;
import io.lynse.tests.processes.ReplicatedGroup;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * Writes to a primary's disk fail. Another member must be promoted, and the process must exit so
 * that its supervisor restarts it.
 */
class FailedDiskE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final int EXIT_CODE = 4;
    private static final int DIMENSION = 1024;
    private static final int BATCH_ROWS = 500; // 2 MB per batch

    private int attemptedRows;
    private int acknowledgedRows;

    @Test
    void nodeExitsAfterFatalDiskErrorAndRecoversOnRestart() throws Exception {
        try (var group = new ReplicatedGroup("failed-disk", 2).start()) {
            group.createCollection("narrow");
            Map<String, ?> rows = Map.of("database_name", "db", "collection_name", "rows");
            group.api()
                    .call(
                            "/required_collection",
                            RequestBodies.merge(rows, Map.of("dim", DIMENSION)));
            Node first = group.member(0);
            Node second = group.member(1);
            group.awaitState(second, "active");

            Path log = first.dataDirectory().resolve("log");
            Path movedLog = first.dataDirectory().resolveSibling("log-of-" + first.name());
            Files.move(log, movedLog); // creating the next log segment will fail
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> {
                        write(group);
                        return group.state(second).equals("primary");
                    });
            ApiResponse ready = first.api().get("/readyz");
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.text()).contains("replication stopped", "to be restarted");
            assertThat(first.awaitExit()).isEqualTo(EXIT_CODE);

            Files.move(movedLog, log);
            first.start();
            group.awaitState(first, "active");
            assertThat(group.count(rows)).isBetween((long) acknowledgedRows, (long) attemptedRows);
        }
    }

    private void write(ReplicatedGroup group) throws IOException {
        var body = new BinaryBodyBuilder();
        for (int row = 0; row < BATCH_ROWS; row++) body.vector(new float[DIMENSION]);
        for (int row = 0; row < BATCH_ROWS; row++) body.id(attemptedRows + row);
        attemptedRows += BATCH_ROWS;
        String query =
                "?database_name=db&collection_name=rows&dim=%d&n_vectors=%d&ids_encoding=raw&return_ids=false"
                        .formatted(DIMENSION, BATCH_ROWS);
        if (group.api().postBinary("/add_binary_ids" + query, body.bytes()).status() == 200) {
            acknowledgedRows += BATCH_ROWS;
        }
    }
}
