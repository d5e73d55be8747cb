package io.lynse.query.expression;

import io.lynse.query.api.QueryException;
import io.lynse.query.syntax.TimeFormat;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Locale;

/** The operators and functions on text. Positions and lengths count code points. */
final class TextFunctions {
    /** Twice the size of the longest line. */
    static final int CHARS_MAX = 2 << 20;

    private static final long COMPARISONS_MAX = 1L << 31;

    private TextFunctions() {}

    static String join(String left, String right) {
        requireWithinLimit(left.length() + right.length());
        return left + right;
    }

    private static void requireWithinLimit(int chars) {
        if (chars <= CHARS_MAX) return;
        throw new QueryException(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "A computed string is longer than the limit of " + CHARS_MAX + " characters.",
                "Shorten its parts with substr.");
    }

    /** A search can compare every pair of characters, and no deadline interrupts it. */
    static void requireSearchable(String text, String pattern) {
        if ((long) text.length() * pattern.length() <= COMPARISONS_MAX) return;
        throw new QueryException(
                QueryException.Code.QUERY_TOO_LARGE,
                "Cannot search %d characters for a pattern of %d characters: the product of the lengths exceeds %d."
                        .formatted(text.length(), pattern.length(), COMPARISONS_MAX),
                "Use a shorter pattern.");
    }

    static boolean contains(Object value, Object part) {
        String text = Values.text(value);
        String pattern = Values.text(part);
        requireSearchable(text, pattern);
        return text.contains(pattern);
    }

    static long length(Object value) {
        String text = Values.text(value);
        return text.codePointCount(0, text.length());
    }

    static String lower(Object value) {
        return Values.text(value).toLowerCase(Locale.ROOT);
    }

    static String upper(Object value) {
        return Values.text(value).toUpperCase(Locale.ROOT);
    }

    /** A start of 1 or 0 is the first character. A negative start counts from the end. */
    static String substring(String text, long start, long length) {
        int size = text.codePointCount(0, text.length());
        int first = Math.clamp(start < 0 ? size + start : start - 1, 0, size);
        int from = text.offsetByCodePoints(0, first);
        return text.substring(
                from, text.offsetByCodePoints(from, Math.clamp(length, 0, size - first)));
    }

    /** After a mismatch, only the last {@code %} is retried, so the cost is at most quadratic. */
    static boolean like(String text, String pattern) {
        requireSearchable(text, pattern);
        int at = 0;
        int next = 0;
        int retryAt = 0;
        int retryNext = -1;
        while (at < text.length()) {
            int expected = next < pattern.length() ? pattern.codePointAt(next) : -1;
            int actual = text.codePointAt(at);
            if (expected == '%') {
                retryNext = ++next;
                retryAt = at;
            } else if (expected == '_' || expected == actual) {
                at += Character.charCount(actual);
                next += Character.charCount(expected);
            } else if (retryNext >= 0) {
                retryAt += Character.charCount(text.codePointAt(retryAt));
                at = retryAt;
                next = retryNext;
            } else {
                return false;
            }
        }
        while (next < pattern.length() && pattern.charAt(next) == '%') next++;
        return next == pattern.length();
    }

    static @Nullable String formatTime(Object value, Object format) {
        Instant instant = Values.time(value);
        if (instant == null) return null;
        String text = TimeFormat.format(instant, Values.text(format), CHARS_MAX);
        requireWithinLimit(text.length());
        return text;
    }
}
