package io.lynse.alerts.rulefile;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A YAML mapping with its merge keys applied. As in Loki, a scalar keeps its spelling, so that the
 * label values {@code no} and {@code 1.10} do not become {@code false} and {@code 1.1}.
 */
final class YamlMap {
    /** Bounds the work for one mapping, however many others it merges. */
    private static final int ENTRIES_MAX = 200;

    private static final Set<Tag> TEXT_TAGS =
            Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.TIMESTAMP);

    /** A node has the wrong form. */
    static final class InvalidNodeException extends RuntimeException {
        private final int line;

        InvalidNodeException(Node node, String message) {
            super(message);
            line = YamlMap.line(node);
        }

        int line() {
            return line;
        }
    }

    private final Node node;
    private final Map<String, NodeTuple> entries = new LinkedHashMap<>();

    /**
     * @param subject what the mapping describes, for messages
     */
    YamlMap(Node node, String subject) {
        this.node = node;
        Set<Node> merged = Collections.newSetFromMap(new IdentityHashMap<>());
        var pending = new ArrayDeque<>(List.of(node));
        int visited = 0;
        while (!pending.isEmpty()) {
            if (!(pending.pop() instanceof MappingNode mapping))
                throw new InvalidNodeException(
                        node, subject + " must be a mapping of keys to values");
            if (!merged.add(mapping)) continue;
            var keys = new HashSet<String>();
            for (NodeTuple entry : mapping.getValue()) {
                String key = scalar(entry.getKeyNode(), "a key");
                if (!keys.add(key))
                    throw new InvalidNodeException(
                            entry.getKeyNode(), "the key '" + key + "' is repeated");
                if (!entry.getKeyNode().getTag().equals(Tag.MERGE)) entries.putIfAbsent(key, entry);
                else if (entry.getValueNode() instanceof SequenceNode list)
                    list.getValue().reversed().forEach(pending::push);
                else pending.push(entry.getValueNode());
                if (++visited + pending.size() > ENTRIES_MAX)
                    throw new InvalidNodeException(
                            node, subject + " has more than " + ENTRIES_MAX + " keys");
            }
        }
    }

    static int line(Node node) {
        return node.getStartMark().getLine() + 1;
    }

    static boolean isNull(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    void allowOnly(String... keys) {
        entries.forEach((key, entry) -> {
            if (!List.of(keys).contains(key))
                throw new InvalidNodeException(
                        entry.getKeyNode(),
                        "the key '%s' is not supported; the keys here are %s"
                                .formatted(key, String.join(", ", keys)));
        });
    }

    /** Returns false if the key is absent or null. */
    boolean has(String key) {
        return value(key) != null;
    }

    private @Nullable Node value(String key) {
        NodeTuple entry = entries.get(key);
        return entry == null || isNull(entry.getValueNode()) ? null : entry.getValueNode();
    }

    /** Returns an exception at the key's value, or at the mapping if the key is absent. */
    InvalidNodeException invalid(String key, String reason) {
        Node value = value(key);
        return new InvalidNodeException(value == null ? node : value, key + " " + reason);
    }

    /** Returns an empty string if the key is absent or null. */
    String text(String key) {
        Node value = value(key);
        return value == null ? "" : scalar(value, key);
    }

    String requiredText(String key) {
        String text = text(key);
        if (text.isBlank()) throw invalid(key, "is required");
        return text;
    }

    Map<String, String> texts(String key) {
        var texts = new LinkedHashMap<String, String>();
        Node value = value(key);
        if (value == null) return texts;
        var map = new YamlMap(value, key);
        map.entries.keySet().forEach(name -> texts.put(name, map.text(name)));
        return texts;
    }

    List<Node> list(String key) {
        return switch (value(key)) {
            case null -> List.of();
            case SequenceNode list -> list.getValue();
            default -> throw invalid(key, "must be a list");
        };
    }

    private static String scalar(Node node, String subject) {
        if (!(node instanceof ScalarNode scalar))
            throw new InvalidNodeException(
                    node, subject + " must be a text; quote a value that starts with '{' or '['");
        if (!TEXT_TAGS.contains(node.getTag()) && !node.getTag().equals(Tag.MERGE))
            throw new InvalidNodeException(
                    node, subject + " has the unsupported YAML tag " + node.getTag());
        return scalar.getValue();
    }
}
