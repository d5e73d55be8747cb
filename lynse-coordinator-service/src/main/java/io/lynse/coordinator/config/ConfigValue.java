package io.lynse.coordinator.config;

import io.lynse.coordinator.shardclient.NodeAddress;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;

/**
 * A JSON value with its path in the document, such as {@code shard_groups[1].primary}. A JSON null
 * counts as absent. Accessors reject an invalid value with an {@link IllegalArgumentException} that
 * includes the path.
 */
public record ConfigValue(String path, @Nullable JsonNode node) {

    /** Returns the parser's error message without its source location details. */
    public static String parserMessage(JacksonException malformed) {
        return malformed.getOriginalMessage().replaceAll(" \\(start marker at .*", "").strip();
    }

    public boolean isAbsent() {
        return node == null || node.isNull() || node.isMissingNode();
    }

    public boolean isObject() {
        return node != null && node.isObject();
    }

    public boolean isText() {
        return node != null && node.isString();
    }

    /** Returns the member with this name, which may be absent. */
    public ConfigValue get(String key) {
        return new ConfigValue(
                path.isEmpty() ? key : path + "." + key, node == null ? null : node.get(key));
    }

    /**
     * Returns the member named {@code key} or, failing that, {@code alias}. Returns null if both
     * are absent.
     */
    public @Nullable ConfigValue first(String key, String alias) {
        ConfigValue found = get(key).isAbsent() ? get(alias) : get(key);
        return found.isAbsent() ? null : found;
    }

    public ConfigValue required(String expected) {
        if (isAbsent()) throw invalid("is missing (" + expected + ")");
        return this;
    }

    public void requireObject() {
        if (!isObject()) throw invalid("expected an object {...}, got " + describe());
    }

    /** Returns the elements of a list, or an empty list if the value is absent. */
    public List<ConfigValue> elements() {
        if (node == null || isAbsent()) return List.of();
        if (!node.isArray()) throw invalid("expected a list [...], got " + describe());
        var elements = new ArrayList<ConfigValue>();
        for (JsonNode element : node) {
            elements.add(new ConfigValue(path + "[" + elements.size() + "]", element));
        }
        return elements;
    }

    /** Returns the member names of an object, or an empty list if the value is absent. */
    public List<String> keys() {
        if (node == null || isAbsent()) return List.of();
        requireObject();
        return List.copyOf(node.propertyNames());
    }

    public @Nullable String text() {
        if (node == null || isAbsent()) return null;
        if (!node.isString()) throw invalid("expected a string, got " + describe());
        return node.stringValue();
    }

    public String requiredText() {
        String text = required("expected a string").text();
        if (text == null) throw invalid("expected a string");
        return text;
    }

    public int integer(int defaultValue) {
        return Math.toIntExact(
                Math.clamp(integer((long) defaultValue), Integer.MIN_VALUE, Integer.MAX_VALUE));
    }

    public long integer(long defaultValue) {
        if (node == null || isAbsent()) return defaultValue;
        if (!node.isIntegralNumber() || !node.canConvertToLong()) {
            String digits = describe().replaceAll("\"|\\.0$", "");
            throw invalid(
                    "expected a whole number, got "
                            + describe()
                            + (digits.matches("\\d{1,18}") ? "; write " + digits : ""));
        }
        return node.longValue();
    }

    public @Nullable Double number() {
        if (node == null || isAbsent()) return null;
        if (!node.isNumber()) throw invalid("expected a number, got " + describe());
        return node.doubleValue();
    }

    public boolean bool(boolean defaultValue) {
        if (node == null || isAbsent()) return defaultValue;
        if (!node.isBoolean()) throw invalid("expected true or false, got " + describe());
        return node.booleanValue();
    }

    public NodeAddress address() {
        if (!isText()) throw invalid(NodeAddress.EXPECTED + ", got " + describe());
        try {
            return NodeAddress.parseHttp(requiredText());
        } catch (IllegalArgumentException malformed) {
            throw invalid(String.valueOf(malformed.getMessage()));
        }
    }

    public IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException(path.isEmpty() ? reason : path + ": " + reason);
    }

    private String describe() {
        return node == null || node.isMissingNode() ? "nothing" : node.toString();
    }
}
