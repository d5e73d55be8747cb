package io.lynse.tests.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.metadata.wire.MetadataSize;
import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.EqualNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

class MetadataLimitIT {
    private static final int LARGE_BYTES = 2_000_000;
    @TempDir Path directory;

    @Test
    void refusedReplacementKeepsTheCollectionAndADropMakesRoom() throws IOException {
        try (EqualNode node = EqualNode.seed(directory, "a", "")) {
            Api api = node.api();
            api.callWithRetry("/create_database", Map.of("database_name", "db"));
            assertThat(replace(api, "small", 1)).isEqualTo(200);
            assertThat(replace(api, "small", 2 * LARGE_BYTES)).isEqualTo(413);
            for (int i = 0; i < MetadataSize.BYTES_MAX / LARGE_BYTES; i++)
                assertThat(replace(api, "c" + i, LARGE_BYTES)).isEqualTo(200);

            assertThat(replace(api, "small", LARGE_BYTES)).isEqualTo(400);
            assertThat(api.post("/show_collections", Map.of("database_name", "db")).text())
                    .contains("small");

            api.callWithRetry(
                    "/drop_collection", Map.of("database_name", "db", "collection_name", "c0"));
            assertThat(replace(api, "small", LARGE_BYTES)).isEqualTo(200);
        }
    }

    private static int replace(Api api, String name, int descriptionBytes) {
        var body =
                Map.of(
                        "database_name",
                        "db",
                        "collection_name",
                        name,
                        "description",
                        "x".repeat(descriptionBytes),
                        "drop_if_exists",
                        true);
        return await().until(
                        () -> api.post("/required_collection", body).status(),
                        status -> status < 500);
    }
}
