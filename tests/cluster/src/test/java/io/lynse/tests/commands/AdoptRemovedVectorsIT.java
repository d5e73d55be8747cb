package io.lynse.tests.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.Engine;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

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

    @Test
    void unpurgedVectorsAreNotCopied() throws IOException {
        try (Server source = Server.node(directory.resolve("a"));
                Server destination = Server.node(directory.resolve("b"))) {
            create(source, "c");
            for (String field : List.of("f", "kept"))
                call(source, "/create_vector_field", "c", Map.of("field_name", field, "dim", 1));
            List<Integer> one = List.of(1);
            Map<String, ?> attached =
                    Map.of(
                            "named",
                            Map.of("f", one, "kept", one),
                            "named_sparse",
                            Map.of("s", Map.of("indices", one, "values", one)));
            call(
                    source,
                    "/replace",
                    "c",
                    Map.of("ids", one, "vectors", List.of(one), "attachments", List.of(attached)));
            call(source, "/upsert", "c", Map.of("ids", List.of(2), "vectors", List.of(one)));
            // The purge waits for this write.
            var write =
                    source.context()
                            .getBean(Engine.class)
                            .inFlightWrites()
                            .track(CompletableFuture<Void>::new);
            for (String field : List.of("default", "f", "s"))
                call(
                        source,
                        "/remove_vector_field",
                        "c",
                        Map.of("field_name", field, "sparse", field.equals("s")));

            new Commands(destination.api()).run("cluster", "adopt", source.api().base());

            String purged =
                    "[{\"named\":{\"kept\":[1.0]},\"no_vector\":true},{\"no_vector\":true}]";
            assertThat(attachments(destination)).isEqualTo(purged);
            assertThat(attachments(source)).contains("named_sparse");
            write.complete(null);
            await().atMost(Server.TIMEOUT).until(() -> attachments(source).equals(purged));
        }
    }

    private static String attachments(Server server) throws IOException {
        return call(server, "/query_vectors", "c", Map.of("include_attachments", true, "limit", 2))
                .required("attachments")
                .toString();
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
