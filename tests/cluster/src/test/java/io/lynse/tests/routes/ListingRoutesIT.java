package io.lynse.tests.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Tests the routes that list blob keys and meters. */
@ExtendWith(SharedServers.class)
class ListingRoutesIT {

    private static final Map<String, String> DATABASE = Map.of("database_name", "listed_blobs");
    private static final Map<String, String> COLLECTION =
            Map.of("database_name", "listed_blobs", "collection_name", "files");

    @Test
    void listsTheKeysOfBlobsThatAreNotDeleted(SharedLayouts servers) throws IOException {
        Api api = servers.standalone().api();
        api.call("/create_database", DATABASE);
        try {
            api.call("/required_collection", RequestBodies.merge(COLLECTION, Map.of("dim", 1)));
            for (String key : List.of("c", "a", "b")) {
                String query = "?database_name=listed_blobs&collection_name=files&key=" + key;
                api.postBinary("/write_blob" + query, new byte[] {1}).orFail("write_blob");
            }
            api.call("/delete_blob", RequestBodies.merge(COLLECTION, Map.of("key", "b")));

            JsonNode page = api.call("/list_blobs", COLLECTION);

            assertThat(page.required("keys")).hasToString("[\"a\",\"c\"]");
            assertThat(page.required("next_cursor").isNull()).isTrue();
        } finally {
            api.call("/drop_database", DATABASE);
        }
    }

    @Test
    void aListedMeterCanBeRead(SharedLayouts servers) throws IOException {
        Api api = servers.standalone().api();
        assertThat(api.get("/meters").orFail("meters").text()).contains("\"jvm.memory.used\"");

        JsonNode meter = api.get("/meters/jvm.memory.used").orFail("meter").json();

        assertThat(meter.requiredAt("/measurements/0/value").asDouble()).isPositive();
        assertThat(api.get("/meters/no.such.meter").status()).isEqualTo(404);
    }
}
