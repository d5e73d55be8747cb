package io.lynse.model;

import static io.lynse.model.CollectionProperties.EMBEDDING_MODEL;
import static io.lynse.model.CollectionProperties.EMBED_FIELD;
import static io.lynse.model.CollectionProperties.EXPIRE_AFTER;
import static io.lynse.model.CollectionProperties.EXPIRE_FIELD;
import static io.lynse.model.CollectionProperties.LANGUAGE;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.text.Language;
import io.lynse.text.Spelling;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The string options of a collection. Each is a key of {@code /required_collection}, is stored as
 * the property of the same name, and is kept by an export.
 */
public final class CollectionOptions {

    /** A validator returns the value to store, or throws InvalidArgument. */
    private static final Map<String, UnaryOperator<String>> VALIDATORS =
            Map.ofEntries(
                    Map.entry(LANGUAGE, value -> Language.parse(value).label()),
                    Map.entry(EMBED_FIELD, UnaryOperator.identity()),
                    Map.entry(EMBEDDING_MODEL, UnaryOperator.identity()),
                    Map.entry(EXPIRE_FIELD, ExpiryRule::validateField),
                    Map.entry(EXPIRE_AFTER, ExpiryRule::validateAfter));

    public static final List<String> NAMES = VALIDATORS.keySet().stream().sorted().toList();

    /** The options that decide when rows are deleted. */
    public static final List<String> EXPIRY = List.of(EXPIRE_FIELD, EXPIRE_AFTER);

    /** Bounds the memory that the comparison of one key needs. */
    private static final int MISSPELLED_CHARS_MAX = 64;

    private CollectionOptions() {}

    /**
     * Rejects a key that resembles an expiry option. If the key were ignored, or stored as an
     * ordinary property, rows could expire early.
     *
     * @throws LynseException InvalidArgument with the first such key
     */
    public static void rejectMisspelledExpiry(Collection<String> keys) {
        for (String key : keys) {
            if (EXPIRY.contains(key) || key.length() > MISSPELLED_CHARS_MAX) continue;
            String suggestion = Spelling.suggestion(key, EXPIRY);
            if (suggestion.isEmpty()) continue;
            throw new LynseException(
                    LynseError.invalid(
                            key,
                            "unknown field `" + key + "`" + suggestion + "; correct or remove it"));
        }
    }

    /** Returns whether an export keeps the property. */
    public static boolean isExported(String property) {
        return NAMES.contains(property) || property.equals(CollectionProperties.AUTO_COMPACT);
    }

    /**
     * Validates the options among the requested properties. An empty string removes an option.
     *
     * @param current the properties that the collection has
     * @throws LynseException InvalidArgument if an option is invalid
     */
    public static PropertyChange change(
            Map<String, String> current, Map<String, String> requested) {
        var set = new TreeMap<>(requested);
        if ("".equals(set.get(EXPIRE_FIELD))) set.putIfAbsent(EXPIRE_AFTER, "");
        List<String> remove = NAMES.stream().filter(name -> "".equals(set.get(name))).toList();
        remove.forEach(set::remove);
        set.replaceAll(
                (name, value) ->
                        VALIDATORS.getOrDefault(name, UnaryOperator.identity()).apply(value));
        String expireField =
                requested.getOrDefault(EXPIRE_FIELD, current.getOrDefault(EXPIRE_FIELD, ""));
        if (set.containsKey(EXPIRE_AFTER) && expireField.isEmpty()) {
            throw new LynseException(
                    LynseError.invalid(EXPIRE_AFTER, "expire_after requires expire_field"));
        }
        return new PropertyChange(CollectionProperties.of(set), remove);
    }
}
