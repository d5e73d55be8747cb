package io.lynse.tests.processes.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Node;
import io.lynse.tests.BinaryBody;
import io.lynse.tests.processes.ReplicatedGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes to a primary's disk fail. Another member must be promoted, and the process must exit so that its supervisor restarts it. */
class FailedDiskE2E {

    private static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final int EXIT_CODE = 4;
    private static final int DIMENSION = 1024;
    private static final int ROWS_AT_ONCE = 500; // 2 MB per batch

    private int tried;
    private int written;

    @Tag("long")
    @Test
    void aNodeWhoseMemberFailedEndsAndIsWellAgainAfterAStart() throws Exception {
        try (var group = new ReplicatedGroup("failed-disk", 2).start()) {
            group.collection("narrow");
            Map<String, ?> rows = Map.of("database_name", "db", "collection_name", "rows");
            group.api().call("/required_collection", RequestBodies.merge(rows, Map.of("dim", DIMENSION)));
            Node first = group.member(0);
            Node second = group.member(1);
            group.awaitState(second, "active");

            Path log = first.dataFolder().resolve("log");
            Path away = first.dataFolder().resolveSibling("log-of-" + first.name());
            Files.move(log, away); // creating the next log segment will fail
            await().atMost(PATIENCE).ignoreExceptionsInstanceOf(IOException.class).until(() -> {
                write(group);
                return group.state(second).equals("primary");
            });
            ApiResponse ready = first.api().get("/readyz");
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.text()).contains("takes part no more", "started again");
            assertThat(first.awaitExit()).isEqualTo(EXIT_CODE);

            Files.move(away, log);
            first.start();
            group.awaitState(first, "active");
            assertThat(group.count(rows)).isBetween((long) written, (long) tried);
        }
    }

    private void write(ReplicatedGroup group) throws IOException {
        var body = new BinaryBody();
        for (int row = 0; row < ROWS_AT_ONCE; row++) body.vector(new float[DIMENSION]);
        for (int row = 0; row < ROWS_AT_ONCE; row++) body.id(tried + row);
        tried += ROWS_AT_ONCE;
        String query = "?database_name=db&collection_name=rows&dim=%d&n_vectors=%d&ids_encoding=raw&return_ids=false".formatted(DIMENSION, ROWS_AT_ONCE);
        if (group.api().postBinary("/add_binary_ids" + query, body.bytes()).status() == 200) written += ROWS_AT_ONCE;
    }
}
