package io.lynse.query.aggregate;

import io.lynse.query.expression.Values;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * A row that can represent its group.
 *
 * @param fields empty if only the text is needed
 */
public record Example(@Nullable Instant time, String text, Map<String, Object> fields) {
    /**
     * The greatest example represents a group. Unlike {@code latest}, this order breaks ties by
     * content, so the choice does not depend on where or when events were stored.
     */
    public static final Comparator<Example> ORDER =
            Comparator.comparing(
                            Example::time,
                            Comparator.nullsFirst(Comparator.<Instant>naturalOrder()))
                    .thenComparing(Example::text, Values::compareText)
                    .thenComparing(Example::describeFields);

    private String describeFields() {
        var description = new StringBuilder();
        new TreeMap<>(fields)
                .forEach((name, value) ->
                        description
                                .append(name)
                                .append(value instanceof String ? '\0' : '\1')
                                .append(value)
                                .append('\0'));
        return description.toString();
    }
}
