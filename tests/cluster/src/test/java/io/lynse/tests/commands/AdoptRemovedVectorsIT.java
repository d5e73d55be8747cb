package io.lynse.tests.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

class AdoptRemovedVectorsIT {
    @TempDir Path directory;

    @Test
    void onlyADestinationWithoutRowsGetsTheRemovals() throws IOException {
        try (Server source = Server.node(directory.resolve("a"));
                Server destination = Server.node(directory.resolve("b"))) {
            for (String name : List.of("new", "filled")) {
                create(source, name);
                call(source, "/create_vector_field", name, Map.of("field_name", "f", "dim", 1));
                call(source, "/remove_vector_field", name, Map.of("field_name", "f"));
                call(source, "/remove_vector_field", name, Map.of("field_name", "default"));
                call(
                        source,
                        "/replace",
                        name,
                        Map.of(
                                "ids",
                                List.of(1),
                                "vectors",
                                List.of(List.of(0)),
                                "attachments",
                                List.of(Map.of("no_vector", true))));
            }
            create(destination, "filled");
            call(
                    destination,
                    "/upsert",
                    "filled",
                    Map.of("ids", List.of(2), "vectors", List.of(List.of(7))));

            new Commands(destination.api()).run("cluster", "adopt", source.api().base());

            assertThat(properties(destination, "new").propertyNames())
                    .containsOnly("lynse.removed.main", "lynse.removed.field.f");
            assertThat(properties(destination, "filled").propertyNames()).isEmpty();
        }
    }

    private static void create(Server server, String name) throws IOException {
        server.api().call("/create_database", Map.of("database_name", "db"));
        call(server, "/required_collection", name, Map.of("dim", 1));
    }

    private static JsonNode properties(Server server, String name) throws IOException {
        return call(server, "/get_collection_config", name, Map.of()).at("/config/properties");
    }

    private static JsonNode call(Server server, String path, String name, Map<String, ?> members)
            throws IOException {
        var body = new HashMap<String, Object>(members);
        body.putAll(Map.of("database_name", "db", "collection_name", name));
        return server.api().post(path, body).orFail(path).params();
    }
}
