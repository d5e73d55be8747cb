package io.lynse.model.collection;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The properties of a collection, which are named strings. Stored commands and log entries are
 * replayed with these limits, so the limits are part of the format.
 *
 * @param values an unmodifiable map
 */
public record CollectionProperties(SortedMap<String, String> values) {

    /** The maximum number of properties of a collection. */
    public static final int COUNT_MAX = 256;

    /** The maximum total size of a collection's keys and values, in UTF-8. */
    public static final int BYTES_MAX = 256 << 10;

    /** If this property is {@code true}, deleted rows are removed automatically. */
    public static final String AUTO_COMPACT = "auto_compact";

    /** The language for stemming and stop words in text search. */
    public static final String LANGUAGE = "language";

    /** The text field from which the server computes a row's main vector. */
    public static final String EMBED_FIELD = "embed_field";

    /** The only model with which the server may embed text for the collection. */
    public static final String EMBEDDING_MODEL = "embedding_model";

    /** The time field that determines when a row expires. */
    public static final String EXPIRE_FIELD = "expire_field";

    /** The duration from the time in {@link #EXPIRE_FIELD} until the row expires. */
    public static final String EXPIRE_AFTER = "expire_after";

    /** The server sets this property while expired rows must stay restorable. */
    public static final String EXPIRY_HOLD = "expiry_hold";

    /** Release 0.4.0 sets this property on a collection until its snapshot is fully loaded. */
    public static final String RESTORING = "restore_incomplete";

    public static final CollectionProperties NONE = of(Map.of());

    /**
     * Validates and copies the properties.
     *
     * @throws LynseException InvalidArgument if a key is empty, a string is not valid Unicode, or a
     *     limit is exceeded
     */
    public CollectionProperties {
        var copy = new TreeMap<String, String>();
        copy.putAll(values);
        values = Collections.unmodifiableSortedMap(copy);
        if (values.size() > COUNT_MAX) {
            throw invalid(
                    "a collection can have at most "
                            + COUNT_MAX
                            + " properties, got "
                            + values.size());
        }
        if (values.containsKey("")) throw invalid("the key of a property cannot be empty");
        long bytes = bytes(values);
        if (bytes > BYTES_MAX) {
            throw invalid(
                    "the properties of a collection can have at most "
                            + BYTES_MAX
                            + " bytes in total, got "
                            + bytes);
        }
    }

    public static CollectionProperties of(Map<String, String> values) {
        return new CollectionProperties(new TreeMap<>(values));
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    /** Throws Unavailable if the collection with these properties is only partly loaded. */
    public void requireComplete(CollectionName name) {
        if (!values.containsKey(RESTORING)) return;
        throw new LynseException(
                new LynseError.Unavailable(
                        "the collection "
                                + name
                                + " is incomplete, because its restore from a snapshot has not"
                                + " finished; if the restore was interrupted, repeat it or delete"
                                + " the collection",
                        Duration.ofSeconds(5)));
    }

    /** Returns the size that counts against {@link #BYTES_MAX}. */
    public long bytes() {
        return bytes(values);
    }

    /** Returns whether the properties turn on automatic compaction. */
    public static boolean autoCompacts(Map<String, String> properties) {
        return "true".equals(properties.get(AUTO_COMPACT));
    }

    /** Returns whether row expiry needs the time on which the nodes agree for the collection. */
    public static boolean needExpiryClock(Map<String, String> properties) {
        return properties.containsKey(EXPIRE_FIELD) || properties.containsKey(EXPIRY_HOLD);
    }

    private static long bytes(Map<String, String> values) {
        return values.entrySet().stream()
                .mapToLong(each -> utf8Bytes(each.getKey()) + utf8Bytes(each.getValue()))
                .sum();
    }

    /** Rejects an unpaired surrogate, because protobuf would store a question mark instead. */
    static long utf8Bytes(String text) {
        long bytes = 0;
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE)
                throw invalid("a property cannot contain an unpaired surrogate");
            bytes += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
            at += Character.charCount(point);
        }
        return bytes;
    }

    static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("properties", reason));
    }
}
