package io.lynse.http.codec;

import io.lynse.model.collection.CollectionName;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The query string of a binary route. The servlet container's parser is not used, because it would
 * also parse a form body and thereby consume it.
 */
public final class QueryParameters {

    private static final int PARAMETERS_MAX = 1_000;

    private final Map<String, String> values = new LinkedHashMap<>();
    private UnaryOperator<CollectionName> resolver = UnaryOperator.identity();
    private @Nullable CollectionName resolved;
    private @Nullable String repeatedName;

    public QueryParameters(@Nullable String query) {
        if (query == null) return;
        for (int from = 0; from < query.length(); ) {
            int amp = query.indexOf('&', from);
            int to = amp < 0 ? query.length() : amp;
            int equals = query.indexOf('=', from, to);
            if (equals < 0) equals = to;
            if (to > from) {
                String name = decoded("a parameter name", query.substring(from, equals));
                if (values.containsKey(name)) repeatedName = name;
                values.put(
                        name, equals == to ? "" : decoded(name, query.substring(equals + 1, to)));
                if (values.size() > PARAMETERS_MAX) {
                    throw PlainTextRejection.query("more than " + PARAMETERS_MAX + " parameters");
                }
            }
            from = to + 1;
        }
    }

    /**
     * Unlike {@link java.net.URLDecoder}, this method rejects invalid UTF-8 instead of replacing
     * it.
     */
    private static String decoded(String field, String text) {
        if (text.indexOf('%') < 0) return text.replace('+', ' ');
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = 0;
        for (int at = 0; at < bytes.length; at++) {
            byte next = bytes[at];
            if (next == '%') {
                int high = at + 2 < bytes.length ? Character.digit(bytes[at + 1], 16) : -1;
                int low = high >= 0 ? Character.digit(bytes[at + 2], 16) : -1;
                if (low < 0) {
                    throw PlainTextRejection.query("malformed percent-encoding in `" + field + "`");
                }
                bytes[length++] = (byte) (high << 4 | low);
                at += 2;
            } else {
                bytes[length++] = next == '+' ? (byte) ' ' : next;
            }
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes, 0, length))
                    .toString();
        } catch (CharacterCodingException invalid) {
            throw PlainTextRejection.query(
                    field + " must be valid Unicode, but its bytes are not valid UTF-8");
        }
    }

    /** Sets the function with which {@link #collection} resolves an alias. */
    public QueryParameters resolvingWith(UnaryOperator<CollectionName> aliasResolver) {
        resolver = aliasResolver;
        return this;
    }

    /** Returns the collection of the request. An alias is resolved only once. */
    public CollectionName collection() {
        if (resolved == null)
            resolved =
                    resolver.apply(
                            new CollectionName(text("database_name"), text("collection_name")));
        return resolved;
    }

    Set<String> names() {
        return values.keySet();
    }

    /** Returns a name that appears more than once, or null. */
    @Nullable String repeatedName() {
        return repeatedName;
    }

    public String text(String field) {
        String value = values.get(field);
        if (value == null) throw PlainTextRejection.query("missing field `" + field + "`");
        return value;
    }

    public @Nullable String textOrNull(String field) {
        return values.get(field);
    }

    /** Returns a required non-negative integer, capped at {@link Integer#MAX_VALUE}. */
    public int nonNegativeInt(String field) {
        return nonNegativeInt(field, text(field));
    }

    public int nonNegativeInt(String field, int defaultValue) {
        String value = values.get(field);
        return value == null ? defaultValue : nonNegativeInt(field, value);
    }

    private static int nonNegativeInt(String field, String value) {
        return (int) Math.min(number(field, value), Integer.MAX_VALUE);
    }

    public long nonNegativeLong(String field, long defaultValue) {
        String value = values.get(field);
        return value == null ? defaultValue : number(field, value);
    }

    /** Returns an id from 0 to 2^63-1, or null if the parameter is absent. */
    public @Nullable Long idOrNull(String field) {
        String value = values.get(field);
        return value == null ? null : (Long) number(field, value);
    }

    private static long number(String field, String value) {
        try {
            long number = Long.parseLong(value);
            if (number >= 0 && value.charAt(0) != '-') return number;
        } catch (NumberFormatException malformed) {
            // reported below
        }
        throw PlainTextRejection.query(
                field + ": invalid digit found in string, or not 0 to 2^63-1: `" + value + "`");
    }

    public boolean flag(String field, boolean defaultValue) {
        String value = values.get(field);
        if (value == null) return defaultValue;
        return switch (value) {
            case "true" -> true;
            case "false" -> false;
            default ->
                    throw PlainTextRejection.query(
                            field + ": provided string was not `true` or `false`");
        };
    }

    /** Returns a number, which may be {@code inf} or {@code nan}. */
    public double real(String field, double defaultValue) {
        String value = values.get(field);
        if (value == null) return defaultValue;
        return switch (value.toLowerCase(java.util.Locale.ROOT)) {
            case "inf", "infinity", "+inf" -> Double.POSITIVE_INFINITY;
            case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
            case "nan" -> Double.NaN;
            default -> {
                try {
                    yield Double.parseDouble(value);
                } catch (NumberFormatException malformed) {
                    throw PlainTextRejection.query(
                            field + ": invalid float literal `" + value + "`");
                }
            }
        };
    }
}
