package io.lynse.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;

import java.util.Map;

/**
 * Fills a cluster's metadata to its documented limits: first the properties, then the total size.
 */
final class FullMetadata {
    private static final String DATABASE = "filler";
    private static final String TEXT = "x".repeat(255 << 10);

    private FullMetadata() {}

    /** Leaves about 60 KiB for the collections of the runs. */
    static void fill(Api api) {
        assertThat(post(api, "/create_database", Map.of("database_name", DATABASE))).isEqualTo(200);
        for (int i = 0; i < 32; i++) {
            var collection =
                    Map.of(
                            "database_name",
                            DATABASE,
                            "collection_name",
                            "c" + i,
                            "dim",
                            2,
                            "description",
                            TEXT,
                            "properties",
                            Map.of("notes", TEXT));
            assertThat(post(api, "/required_collection", collection)).isEqualTo(200);
        }
        var excess =
                Map.of(
                        "database_name",
                        DATABASE,
                        "collection_name",
                        "excess",
                        "dim",
                        2,
                        "description",
                        TEXT);
        assertThat(post(api, "/required_collection", excess))
                .as("a collection beyond the limit")
                .isEqualTo(400);
    }

    /** Returns the status. The requests are idempotent, so an unknown outcome is retried too. */
    private static int post(Api api, String path, Map<String, ?> body) {
        return await().until(() -> api.post(path, body).status(), status -> status < 500);
    }
}
