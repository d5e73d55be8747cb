package io.lynse.model.collection;

import static io.lynse.model.collection.CollectionProperties.EMBEDDING_MODEL;
import static io.lynse.model.collection.CollectionProperties.EMBED_FIELD;
import static io.lynse.model.collection.CollectionProperties.EXPIRE_AFTER;
import static io.lynse.model.collection.CollectionProperties.EXPIRE_FIELD;
import static io.lynse.model.collection.CollectionProperties.LANGUAGE;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.index.IndexProperties;
import io.lynse.model.text.Language;
import io.lynse.text.Quantities;
import io.lynse.text.Spelling;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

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

    /** Words with which other products and callers name the lifetime of a row. */
    private static final Pattern LIFETIME_NAME =
            Pattern.compile(
                    "(?i)expir|retention|retain|lifetime|duration|time_?to_?live|max_?age"
                            + "|(?<![a-z])(ttl|after|keep|days|hours|minutes|seconds)");

    private CollectionOptions() {}

    /**
     * Rejects a key that resembles an expiry option. If the key were ignored, or stored as an
     * ordinary property, rows could expire early.
     *
     * @throws LynseException InvalidArgument with the first such key
     */
    public static void rejectMisspelledExpiry(Collection<String> keys) {
        for (String key : keys) {
            if (key.equals(CollectionProperties.EXPIRY_HOLD)) continue;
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
        return NAMES.contains(property)
                || property.equals(CollectionProperties.AUTO_COMPACT)
                || IndexProperties.isNative(property);
    }

    /**
     * Validates the options among the requested properties. An empty string removes an option, but
     * {@code expire_after} is removed only together with {@code expire_field}.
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
        set.replaceAll((name, value) ->
                VALIDATORS.getOrDefault(name, UnaryOperator.identity()).apply(value));
        String expireField =
                requested.getOrDefault(EXPIRE_FIELD, current.getOrDefault(EXPIRE_FIELD, ""));
        if (set.containsKey(EXPIRE_AFTER) && expireField.isEmpty()) {
            throw new LynseException(
                    LynseError.invalid(EXPIRE_AFTER, "expire_after requires expire_field"));
        }
        if (!expireField.isEmpty() && "".equals(requested.get(EXPIRE_AFTER))) throw emptyDuration();
        if (set.containsKey(EXPIRE_FIELD)
                && !set.containsKey(EXPIRE_AFTER)
                && !current.containsKey(EXPIRE_AFTER)) rejectIgnoredLifetime(set);
        return new PropertyChange(CollectionProperties.of(set), remove);
    }

    /** Returns the error for an {@code expire_after} that is empty or null. */
    public static LynseException emptyDuration() {
        return new LynseException(
                LynseError.invalid(
                        EXPIRE_AFTER,
                        "expire_after is empty or null, so rows would expire at the time in their"
                                + " field. Send a duration such as 30d. If the field holds the"
                                + " expiry time, omit expire_after. To remove both options, send"
                                + " an empty expire_field."));
    }

    /** Rejects a property that may be meant as the duration of a rule that has none. */
    private static void rejectIgnoredLifetime(Map<String, String> requested) {
        requested.forEach((key, value) -> {
            if (NAMES.contains(key) || key.equals(CollectionProperties.EXPIRY_HOLD)) return;
            // The Qdrant-compatible API keeps its settings in these properties.
            if (key.startsWith("qdrant.")) return;
            if (IndexProperties.isNative(key)) return;
            if (!LIFETIME_NAME.matcher(key).find() && !isDuration(value)) return;
            throw new LynseException(
                    LynseError.invalid(
                            key,
                            "the property `"
                                    + key
                                    + "` has no effect on expiry. Send the duration as"
                                    + " expire_after, or set the property in a separate"
                                    + " request."));
        });
    }

    private static boolean isDuration(String text) {
        try {
            return Quantities.duration(text).isPositive();
        } catch (IllegalArgumentException | ArithmeticException other) {
            return false;
        }
    }
}
