package io.lynse.tests.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.LiveRoutes;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Compares {@code /openapi.json} with the live routes of each kind of service. */
@ExtendWith(SharedServers.class)
class OpenApiRoutesIT {

    @ParameterizedTest
    @EnumSource
    void eachLayoutDocumentsExactlyItsRoutes(Layout layout, SharedLayouts layouts)
            throws IOException {
        Server server = layouts.server(layout);
        JsonNode document = server.api().get("/openapi.json").orFail("/openapi.json").json();
        for (JsonNode reference : document.findValues("$ref")) {
            assertThat(document.at(reference.asString().substring(1)).isObject())
                    .as("%s resolves", reference)
                    .isTrue();
        }

        Set<String> live = LiveRoutes.of(server);
        var documented = new TreeSet<String>();
        for (var path : document.required("paths").properties()) {
            for (var operation : path.getValue().properties()) {
                String method = operation.getKey().toUpperCase(Locale.ROOT);
                String route = LiveRoutes.route(method, path.getKey());
                documented.add(route);
                // A filter matches the shipper routes, so they can be probed but not listed.
                if (operation.getValue().at("/tags/0").asString().equals("Log shippers")
                        && LiveRoutes.serves(server, method, path.getKey())) {
                    live.add(route);
                }
            }
        }
        live.removeIf(route -> route.contains(" /internal/"));
        assertThat(documented).containsExactlyInAnyOrderElementsOf(live);
    }

    /** Without a format, client generators choose 32 bits, which cannot hold a size of 2 GiB. */
    @ParameterizedTest
    @EnumSource
    void everyIntegerHas64Bits(Layout layout, SharedLayouts layouts) throws IOException {
        JsonNode document =
                layouts.server(layout).api().get("/openapi.json").orFail("/openapi.json").json();

        assertThat(integerSchemas(document))
                .hasSizeGreaterThan(100)
                .allMatch(schema -> schema.path("format").asString("").equals("int64"));
    }

    private static Stream<JsonNode> integerSchemas(JsonNode node) {
        JsonNode type = node.path("type");
        return type.isString() && type.stringValue().equals("integer")
                ? Stream.of(node)
                : node.valueStream().flatMap(OpenApiRoutesIT::integerSchemas);
    }
}
