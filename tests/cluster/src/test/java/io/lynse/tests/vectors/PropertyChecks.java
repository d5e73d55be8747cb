package io.lynse.tests.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Server;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks collection properties and the atomic creation of a collection on a running server. */
final class PropertyChecks {

    private static final IndexMode HNSW = IndexMode.parse("HNSW-L2").orElseThrow();
    private static final CollectionDefinition DEFINITION =
            new CollectionDefinition(
                    new CollectionSpec(1, ElementType.FLOAT32, "text"),
                    HNSW,
                    IndexParameters.of(HNSW, Map.of("m", 8)),
                    List.of(
                            new VectorField(
                                    "image",
                                    2,
                                    ElementType.FLOAT16,
                                    IndexMode.DEFAULT,
                                    IndexParameters.NONE)),
                    Map.of("a", "1", "b", "2"));
    private static final Map<String, String> CHANGED = Map.of("a", "1", "c", "3");

    private final Api api;
    private final Backend backend;
    private final CatalogOperations catalog;

    PropertyChecks(Server server) {
        api = server.api();
        backend = server.context().getBean(Backend.class);
        catalog = backend.catalog();
    }

    /** Needs the empty database {@code catalog}. */
    void run() throws IOException {
        create("whole");
        assertDefined("whole", DEFINITION.properties());
        catalog.changeAliases(
                new AliasChange("catalog", List.of(new AliasAction.Create("alias", "whole"))),
                deadline());
        assertFails(LynseError.AlreadyExists.class, () -> create("whole"));
        assertFails(LynseError.AlreadyExists.class, () -> create("alias"));

        catalog.updateProperties(name("whole"), Map.of("c", "3"), List.of("b"), deadline());
        var tooLarge = Map.of("d", "x".repeat(CollectionProperties.BYTES_MAX - 1));
        assertFails(
                LynseError.InvalidArgument.class,
                () -> catalog.updateProperties(name("whole"), tooLarge, List.of("a"), deadline()));
        assertFails(LynseError.NotFound.class, () -> catalog.properties(name("missing")));

        copy("snapshot", "restore", "whole", "emptyCopy");
        api.call("/add", on("whole", Map.of("ids", List.of(1), "vectors", List.of(List.of(1)))));
        api.call(
                "/add_named_vectors",
                on(
                        "whole",
                        Map.of(
                                "field_name",
                                "image",
                                "ids",
                                List.of(1),
                                "vectors",
                                List.of(List.of(1, 2)))));
        copy("snapshot", "restore", "whole", "copy");
        assertThat(
                        api.post(
                                        "/export_collection",
                                        on("whole", Map.of("export_path", "refused")))
                                .status())
                .isEqualTo(400);
        assertStored();
        checkAutoCompact();
    }

    /** Checks what {@link #run} has stored. */
    void assertStored() {
        for (String name : List.of("whole", "emptyCopy", "copy")) assertDefined(name, CHANGED);
    }

    private void checkAutoCompact() throws IOException {
        api.call("/required_collection", on("set", Map.of("properties", Map.of("a", "1"))));
        api.call("/required_collection", on("set", Map.of("properties", Map.of("b", "2"))));
        assertThat(
                        api.call("/get_collection_config", on("set", Map.of()))
                                .at("/config/properties")
                                .toString())
                .isEqualTo("{\"a\":\"1\",\"b\":\"2\"}");
        assertThat(
                        api.post(
                                        "/required_collection",
                                        on("set", Map.of("properties", Map.of("a", 1))))
                                .status())
                .isEqualTo(400);
        api.call("/required_collection", on("auto", Map.of("auto_compact", true)));
        api.call("/required_collection", on("auto", Map.of()));
        copy("export", "import", "auto", "imported");
        assertThat(config("imported").path("properties").toString())
                .isEqualTo("{\"auto_compact\":\"true\"}");
        api.call("/required_collection", on("auto", Map.of("auto_compact", false)));
        assertThat(config("auto").has("properties")).isFalse();
    }

    private JsonNode config(String name) throws IOException {
        return api.call("/get_collection_config", on(name, Map.of())).path("config");
    }

    private void copy(String write, String load, String from, String to) throws IOException {
        Map<String, String> path = Map.of(write + "_path", to);
        api.call("/" + write + "_collection", on(from, path));
        api.call("/" + load + "_collection", on(to, path));
    }

    private void assertDefined(String collection, Map<String, String> properties) {
        CollectionName name = name(collection);
        assertThat(catalog.properties(name)).isEqualTo(properties);
        assertThat(catalog.describeCollection(name).indexMode()).isEqualTo(HNSW);
        assertThat(catalog.describeCollection(name).description()).isEqualTo("text");
        assertThat(catalog.indexParameters(name)).isEqualTo(DEFINITION.parameters());
        assertThat(backend.vectorFields().listVectorFields(name))
                .isEqualTo(DEFINITION.vectorFields());
    }

    private void create(String collection) {
        assertThat(catalog.createCollection(name(collection), DEFINITION, deadline()).name())
                .isEqualTo(name(collection));
    }

    private static void assertFails(Class<? extends LynseError> type, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed -> assertThat(failed.error()).isInstanceOf(type));
    }

    private static Map<String, Object> on(String collection, Map<String, ?> options) {
        var body = new HashMap<String, Object>(options);
        body.putAll(Map.of("database_name", "catalog", "collection_name", collection));
        return body;
    }

    private static CollectionName name(String collection) {
        return new CollectionName("catalog", collection);
    }

    private static Deadline deadline() {
        return Deadline.after(Server.TIMEOUT);
    }
}
