package io.lynse.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;

import java.io.IOException;
import java.util.Map;

/**
 * Fills a cluster's metadata to its documented limits: first the properties, then the total size.
 */
final class FullMetadata {
    private static final String DATABASE = "filler";
    private static final String TEXT = "x".repeat(255 << 10);

    private FullMetadata() {}

    /** Leaves about 60 KiB for the collections of the runs. */
    static void fill(Api api) throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", DATABASE));
        for (int i = 0; i < 32; i++) {
            api.callWithRetry(
                    "/required_collection",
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
                            Map.of("notes", TEXT)));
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
        int status =
                await().until(
                                () -> api.post("/required_collection", excess).status(),
                                code -> code < 500);
        assertThat(status).as("a collection beyond the limit").isEqualTo(400);
    }
}
