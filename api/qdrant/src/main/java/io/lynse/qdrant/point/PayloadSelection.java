package io.lynse.qdrant.point;

import io.lynse.model.change.KeyPath;
import io.lynse.qdrant.filter.PayloadPath;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Points.WithPayloadSelector;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the parts of a payload that a list of paths includes, or that it does not exclude. A path
 * enters an array only through {@code []}. The paths form a trie, so their number does not affect
 * the cost of a payload.
 */
record PayloadSelection(Node root, boolean includes) {

    /** Limits the trie, which no budget counts, to about 2 MB. */
    static final int SEGMENTS_MAX = 10_000;

    /** The paths that share a prefix. */
    static final class Node {
        private final Map<KeyPath.Segment, Node> children = new HashMap<>(2);
        private boolean endsPath;
    }

    /** Returns the selection, or null if the selector asks for no payload. */
    static @Nullable PayloadSelection of(WithPayloadSelector selector) {
        return switch (selector.getSelectorOptionsCase()) {
            case ENABLE, SELECTOROPTIONS_NOT_SET ->
                    selector.getEnable() ? new PayloadSelection(new Node(), false) : null;
            case INCLUDE ->
                    new PayloadSelection(parse(selector.getInclude().getFieldsList()), true);
            case EXCLUDE ->
                    new PayloadSelection(parse(selector.getExclude().getFieldsList()), false);
        };
    }

    private static Node parse(List<String> paths) {
        var root = new Node();
        int segments = 0;
        for (String path : paths) {
            Node node = root;
            for (KeyPath.Segment segment : PayloadPath.parse("with_payload", path).segments()) {
                if (++segments > SEGMENTS_MAX) {
                    throw QdrantErrors.badRequest(
                            "with_payload: the paths can have at most "
                                    + SEGMENTS_MAX
                                    + " segments in total");
                }
                node = node.children.computeIfAbsent(segment, _ -> new Node());
            }
            node.endsPath = true;
        }
        return root;
    }

    boolean keepsAll() {
        return !includes && root.children.isEmpty();
    }

    Map<?, ?> apply(Map<?, ?> payload) {
        return keepsAll() ? payload : selectKeys(payload, root);
    }

    private Map<?, ?> selectKeys(Map<?, ?> object, Node position) {
        var kept = new LinkedHashMap<Object, @Nullable Object>();
        object.forEach((key, value) -> {
            Node next = position.children.get(new KeyPath.Key((String) key));
            if (keeps(next)) kept.put(key, select(value, next));
        });
        return kept;
    }

    private @Nullable Object select(@Nullable Object value, @Nullable Node position) {
        if (position == null || position.endsPath) return value;
        if (value instanceof Map<?, ?> object) return selectKeys(object, position);
        if (!(value instanceof List<?> array)) return value;
        List<@Nullable Object> kept = new ArrayList<>();
        Node next = position.children.get(new KeyPath.Every());
        if (keeps(next)) {
            for (Object element : array) kept.add(select(element, next));
        }
        return kept;
    }

    /**
     * An included path keeps the values above and below it. An excluded one drops those below it.
     *
     * @param position null if no path leads to the value
     */
    private boolean keeps(@Nullable Node position) {
        return position == null ? !includes : includes || !position.endsPath;
    }
}
