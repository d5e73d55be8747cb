package io.lynse.model.filter;

import io.lynse.error.LynseException;
import io.lynse.model.change.KeyPath;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats field paths, such as {@code a.b}, {@code a[].b} and {@code a[0]."odd key"}.
 * The typed filter operators and the Qdrant API share this grammar. Each caller has its own length
 * limits and error messages.
 */
public final class PathSyntax {
    private static final Pattern PLAIN_KEY = Pattern.compile("[\\p{IsAlphabetic}\\p{N}_-]++");
    private static final Pattern SEGMENT =
            Pattern.compile("\\.(?:(" + PLAIN_KEY + ")|\"([^\"\\\\]*+)\")|\\[([0-9]*+)]");
    private static final BigInteger INDEX_MAX = BigInteger.valueOf(Integer.MAX_VALUE);

    private PathSyntax() {}

    /**
     * Returns the segments of a path, or null if the text is not a path. The first segment is a
     * key.
     *
     * @throws LynseException InvalidArgument if a key is not valid Unicode
     */
    public static @Nullable List<KeyPath.Segment> parse(String text) {
        // With a leading dot, the first key has the syntax of all later keys.
        String dotted = "." + text;
        Matcher matcher = SEGMENT.matcher(dotted);
        var segments = new ArrayList<KeyPath.Segment>();
        for (int at = 0; at < dotted.length(); at = matcher.end()) {
            if (!matcher.region(at, dotted.length()).lookingAt()) return null;
            String digits = matcher.group(3);
            if (digits == null) {
                segments.add(new KeyPath.Key(matcher.group(matcher.group(1) != null ? 1 : 2)));
            } else if (digits.isEmpty()) {
                segments.add(new KeyPath.Every());
            } else {
                segments.add(new KeyPath.Index(new BigInteger(digits).min(INDEX_MAX).intValue()));
            }
        }
        return segments;
    }

    /**
     * Returns the text of a path. Equal paths give equal strings.
     *
     * @throws IllegalArgumentException if the path does not start with a key, or if a key contains
     *     a double quote or a backslash. The grammar has no escapes.
     */
    public static String format(List<KeyPath.Segment> segments) {
        if (segments.isEmpty() || !(segments.getFirst() instanceof KeyPath.Key))
            throw new IllegalArgumentException("a path must start with a key");
        var text = new StringBuilder();
        for (KeyPath.Segment segment : segments) {
            text.append(
                    switch (segment) {
                        case KeyPath.Key(String name) -> "." + key(name);
                        case KeyPath.Index(int index) -> "[" + index + "]";
                        case KeyPath.Every() -> "[]";
                    });
        }
        return text.substring(1);
    }

    private static String key(String name) {
        if (PLAIN_KEY.matcher(name).matches()) return name;
        if (name.contains("\"") || name.contains("\\"))
            throw new IllegalArgumentException(
                    "a key in a path cannot contain a double quote or a backslash: " + name);
        return '"' + name + '"';
    }
}
