package io.lynse.http.openapi;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Expands the short notation of the YAML sources to OpenAPI schemas.
 *
 * <ul>
 *   <li>{@code string} is a type, {@code string|null} a nullable type, and {@code any} any value.
 *   <li>{@code Name} refers to a named schema.
 *   <li>{@code [X]} is an array of X.
 *   <li>A mapping with {@code type} or {@code anyOf} is an OpenAPI schema whose nested schemas use
 *       this notation.
 *   <li>Any other mapping lists the properties of an object. A property is required unless its name
 *       ends in {@code ~} or it has a default.
 * </ul>
 *
 * <p>Every integer gets the format {@code int64}, because client generators default to 32 bits.
 */
final class SchemaNotation {

    private SchemaNotation() {}

    static ObjectNode expand(JsonNode source) {
        ObjectNode schema = expandStructure(source);
        boolean isInteger = schema.path("type").asString("").equals("integer");
        return isInteger ? schema.put("format", "int64") : schema;
    }

    private static ObjectNode expandStructure(JsonNode source) {
        if (source.isString()) return named(source.asString());
        if (source.isArray()) return ofType("array").set("items", expand(source.required(0)));
        if (!source.has("type") && !source.has("anyOf")) {
            return withProperties(ofType("object"), source);
        }
        var schema = (ObjectNode) source.deepCopy();
        for (String key : new String[] {"items", "additionalProperties"}) {
            if (source.has(key)) schema.set(key, expand(source.get(key)));
        }
        if (source.has("anyOf")) {
            var alternatives = schema.putArray("anyOf");
            source.get("anyOf").forEach(alternative -> alternatives.add(expand(alternative)));
        }
        return source.has("properties") ? withProperties(schema, source.get("properties")) : schema;
    }

    static boolean isRequired(String key, JsonNode schema) {
        return !key.endsWith("~") && !schema.has("default");
    }

    static String withoutMark(String key) {
        return key.endsWith("~") ? key.substring(0, key.length() - 1) : key;
    }

    private static ObjectNode named(String name) {
        ObjectNode schema = JsonNodeFactory.instance.objectNode();
        if (name.equals("any")) return schema;
        if (Character.isUpperCase(name.charAt(0))) {
            return schema.put("$ref", "#/components/schemas/" + name);
        }
        schema.put("type", name.replace("|null", ""));
        return name.endsWith("|null") ? schema.put("nullable", true) : schema;
    }

    private static ObjectNode ofType(String type) {
        return JsonNodeFactory.instance.objectNode().put("type", type);
    }

    private static ObjectNode withProperties(ObjectNode schema, JsonNode source) {
        ObjectNode properties = schema.putObject("properties");
        for (var property : source.properties()) {
            String name = withoutMark(property.getKey());
            properties.set(name, expand(property.getValue()));
            if (isRequired(property.getKey(), property.getValue())) {
                schema.withArrayProperty("required").add(name);
            }
        }
        return schema;
    }
}
