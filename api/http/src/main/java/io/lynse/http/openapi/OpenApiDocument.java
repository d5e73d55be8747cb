package io.lynse.http.openapi;

import io.lynse.http.limit.Limits;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RouteTable;
import io.lynse.model.version.ProductVersion;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the OpenAPI document from the YAML resources of this package.
 *
 * <p>The files are parsed as one text, so a file can use the anchors of earlier files. A top-level
 * mapping with {@code routes} is a section, and becomes a tag. A section can have {@code schemas},
 * an {@code errorFormat}, and {@code requires}: a path that only the services with this section
 * serve. {@code shared} only holds anchors. A route has the key {@code METHOD /path} and these
 * members, whose schemas use the {@link SchemaNotation}:
 *
 * <ul>
 *   <li>{@code summary}, {@code description} and {@code alias} (a second path);
 *   <li>the parameters: {@code path}, {@code query} and {@code headers};
 *   <li>the request: {@code body} (JSON) or {@code consumes} (a schema per media type);
 *   <li>the response: {@code params} (JSON in the success envelope), {@code json} or {@code
 *       produces}, its {@code status} unless that is 200, and {@code otherResponses} by status.
 * </ul>
 *
 * <p>The role of a route comes from the {@link RouteTable}.
 */
public final class OpenApiDocument {

    private static final List<String> SOURCES =
            List.of("document", "service", "catalog", "rows", "logs", "loki", "alerts", "cluster");
    private static final String JSON = "application/json";

    private final JsonNode source;
    private final ObjectNode document;
    private final RouteTable routes;

    private OpenApiDocument(JsonNode source, RouteTable routes) {
        this.routes = routes;
        this.source = source;
        this.document = (ObjectNode) source.required("document");
    }

    /**
     * Returns the document of one service.
     *
     * @param controllerPaths the paths of the service's controllers, which select the sections
     */
    static JsonNode build(
            Set<String> controllerPaths, RouteTable routes, Limits limits, boolean requiresKey) {
        return new OpenApiDocument(parse(limits.topKMax(), limits.batchMax()), routes)
                .assemble(controllerPaths, requiresKey);
    }

    /** Returns the sources of all sections as one tree, without configured limits. */
    public static JsonNode sources() {
        return parse(0, 0);
    }

    private static JsonNode parse(long topKMax, long batchMax) {
        String text =
                SOURCES.stream()
                        .map(name -> PackageResource.read(name + ".yaml"))
                        .collect(Collectors.joining("\n"))
                        .replace("$VERSION", ProductVersion.number())
                        .replace("$MAX_TOP_K", limit(topKMax))
                        .replace("$MAX_BATCH", limit(batchMax));
        var options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE); // The text is part of the jar.
        options.setAllowDuplicateKeys(false);
        Object tree = new Yaml(new SafeConstructor(options)).load(text);
        return JsonMapper.shared().valueToTree(tree);
    }

    /** A configured limit of 0 means that there is none. */
    private static String limit(long configured) {
        return Long.toString(configured > 0 ? configured : Integer.MAX_VALUE);
    }

    private JsonNode assemble(Set<String> controllerPaths, boolean requiresKey) {
        if (requiresKey) {
            for (String scheme : document.at("/components/securitySchemes").propertyNames()) {
                document.withArrayProperty("security").addObject().putArray(scheme);
            }
        }
        addSchemas(source);
        for (var entry : source.properties()) {
            JsonNode section = entry.getValue();
            boolean served =
                    !section.has("requires")
                            || controllerPaths.contains(section.get("requires").asString());
            if (section.has("routes") && served) addSection(entry.getKey(), section);
        }
        return document;
    }

    private void addSchemas(JsonNode owner) {
        ObjectNode schemas = document.withObject("/components/schemas");
        owner.path("schemas")
                .forEachEntry((name, schema) -> schemas.set(name, SchemaNotation.expand(schema)));
    }

    private void addSection(String tag, JsonNode section) {
        document.withArrayProperty("tags")
                .addObject()
                .put("name", tag)
                .set("description", section.required("description"));
        addSchemas(section);
        String errorFormat = section.path("errorFormat").asString("Vector");
        for (var entry : section.required("routes").properties()) {
            String[] methodAndPath = entry.getKey().split(" ", 2);
            String method = methodAndPath[0].toLowerCase(Locale.ROOT);
            JsonNode route = entry.getValue();
            boolean open =
                    routes.find(methodAndPath[0], methodAndPath[1]).access() == Access.PUBLIC;
            ObjectNode operation = operation(tag, route, errorFormat, open);
            addOperation(method, methodAndPath[1], operation);
            if (route.has("alias")) addOperation(method, route.get("alias").asString(), operation);
        }
    }

    private void addOperation(String method, String path, ObjectNode operation) {
        String id = method + path.replaceAll("[^A-Za-z0-9]+", "_");
        Access access = routes.find(method.toUpperCase(Locale.ROOT), path).access();
        document.withObjectProperty("paths")
                .withObjectProperty(path)
                .set(
                        method,
                        operation
                                .deepCopy()
                                .put("operationId", id)
                                .put("x-required-role", access.label()));
    }

    private ObjectNode operation(String tag, JsonNode route, String errorFormat, boolean open) {
        ObjectNode operation = document.objectNode().set("summary", route.required("summary"));
        operation.putArray("tags").add(tag);
        if (route.has("description")) operation.set("description", route.get("description"));
        if (open) operation.putArray("security");
        addParameters(operation, "path", route.path("path"));
        addParameters(operation, "query", route.path("query"));
        addParameters(operation, "header", route.path("headers"));
        if (route.has("body") || route.has("consumes")) {
            JsonNode types = route.has("body") ? json(route.get("body")) : route.get("consumes");
            operation.putObject("requestBody").put("required", true).set("content", content(types));
        }
        ObjectNode responses = operation.putObject("responses");
        responses.set(
                Integer.toString(route.path("status").asInt(200)), response("Success.", route));
        if (!open) addErrors(responses, errorFormat);
        for (var other : route.path("otherResponses").properties()) {
            String description = other.getValue().required("description").asString();
            responses.set(other.getKey(), response(description, other.getValue()));
        }
        return operation;
    }

    private static void addParameters(ObjectNode operation, String location, JsonNode parameters) {
        for (var parameter : parameters.properties()) {
            String key = parameter.getKey();
            operation
                    .withArrayProperty("parameters")
                    .addObject()
                    .put("name", SchemaNotation.withoutMark(key))
                    .put("in", location)
                    .put("required", SchemaNotation.isRequired(key, parameter.getValue()))
                    .set("schema", SchemaNotation.expand(parameter.getValue()));
        }
    }

    private void addErrors(ObjectNode responses, String format) {
        ObjectNode types = content(source.at("/errors/formats").required(format));
        for (var status : source.at("/errors/statuses").properties()) {
            String name = format + "Error-" + status.getKey();
            document.withObject("/components/responses")
                    .putObject(name)
                    .set("description", status.getValue())
                    .set("content", types);
            responses.putObject(status.getKey()).put("$ref", "#/components/responses/" + name);
        }
    }

    private ObjectNode response(String description, JsonNode route) {
        ObjectNode response = document.objectNode().put("description", description);
        if (route.has("produces")) return response.set("content", content(route.get("produces")));
        if (route.has("json")) return response.set("content", content(json(route.get("json"))));
        if (!route.has("params")) return response;
        ObjectNode envelope = document.objectNode();
        envelope.putObject("status").put("type", "string").putArray("enum").add("success");
        return response.set("content", content(json(envelope.set("params", route.get("params")))));
    }

    private JsonNode json(JsonNode schema) {
        return document.objectNode().set(JSON, schema);
    }

    private ObjectNode content(JsonNode schemasByType) {
        ObjectNode content = document.objectNode();
        for (Map.Entry<String, JsonNode> type : schemasByType.properties()) {
            content.putObject(type.getKey()).set("schema", SchemaNotation.expand(type.getValue()));
        }
        return content;
    }
}
