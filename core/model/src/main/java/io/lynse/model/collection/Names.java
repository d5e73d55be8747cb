package io.lynse.model.collection;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.version.FormatLevel;

import java.util.regex.Pattern;

/**
 * Validates names. The name of a database or a stream is safe as a directory name. The name of a
 * collection or an alias can have any letters, and must never become a path or an HTTP header.
 *
 * <p>Names are compared exactly: neither their case nor their Unicode form is normalized.
 */
public final class Names {

    /** The longest name of a collection or an alias, in code points. */
    public static final int COLLECTION_LENGTH_MAX = 255;

    /** The printable characters that a collection's name cannot have. Qdrant has the same list. */
    private static final String RESERVED = "<>:\"/\\|?*";

    private static final int ASCII_LENGTH_MAX = 128;
    private static final Pattern ASCII = Pattern.compile("[A-Za-z0-9._-]+");

    private Names() {}

    /**
     * Returns the trimmed database name.
     *
     * @throws LynseException InvalidArgument if the name is invalid
     */
    public static String database(String name) {
        return checkedAscii("database_name", "database name", name);
    }

    /**
     * Returns the trimmed name of a log stream.
     *
     * @throws LynseException InvalidArgument if the name is invalid
     */
    public static String stream(String name) {
        return checkedAscii("stream", "stream name", name);
    }

    /** Returns whether the text is a valid stream name, without trimming. */
    public static boolean isStream(String text) {
        try {
            return stream(text).equals(text);
        } catch (LynseException invalid) {
            return false;
        }
    }

    /**
     * Returns the trimmed collection name.
     *
     * @throws LynseException InvalidArgument if the name is invalid
     */
    public static String collection(String name) {
        return checkedUnicode("collection_name", "collection name", name);
    }

    /**
     * Returns the trimmed name of an alias or of its collection.
     *
     * @throws LynseException InvalidArgument for {@code field} if the name is invalid
     */
    static String inAliasAction(String field, String name) {
        return checkedUnicode(field, field, name);
    }

    /**
     * Returns the {@link FormatLevel} that is needed to store a valid collection or alias name.
     * Lower levels apply the rule for database names, and would skip the entry as malformed.
     */
    static FormatLevel formatLevel(String name) {
        return name.length() <= ASCII_LENGTH_MAX
                        && !name.contains("..")
                        && ASCII.matcher(name).matches()
                ? FormatLevel.VECTORS
                : FormatLevel.SCORERS;
    }

    private static String checkedAscii(String field, String label, String name) {
        String trimmed = trimmed(field, label, name, ASCII_LENGTH_MAX);
        if (trimmed.contains("..")) throw relativePath(field, label);
        if (!ASCII.matcher(trimmed).matches()) {
            throw invalid(
                    field, label + " may only contain ASCII letters, digits, '.', '_' and '-'");
        }
        return trimmed;
    }

    private static String checkedUnicode(String field, String label, String name) {
        String trimmed = trimmed(field, label, name, COLLECTION_LENGTH_MAX);
        for (int at = 0; at < trimmed.length(); ) {
            int point = trimmed.codePointAt(at);
            if (RESERVED.indexOf(point) >= 0)
                throw invalid(field, "%s cannot contain '%c'".formatted(label, point));
            if (isUnprintable(point))
                throw invalid(field, "%s cannot contain U+%04X".formatted(label, point));
            at += Character.charCount(point);
        }
        return trimmed;
    }

    /** Log entries are replayed with this rule, so it must not depend on the Unicode version. */
    private static boolean isUnprintable(int point) {
        return Character.isISOControl(point)
                || point == 0x2028 // line separator
                || point == 0x2029 // paragraph separator
                || (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE);
    }

    private static String trimmed(String field, String label, String name, int lengthMax) {
        String trimmed = name.strip();
        if (trimmed.isEmpty()) throw invalid(field, label + " cannot be empty");
        if (trimmed.codePointCount(0, trimmed.length()) > lengthMax)
            throw invalid(field, label + " cannot exceed " + lengthMax + " characters");
        // Clients and proxies remove these two segments from a URL.
        if (trimmed.equals(".") || trimmed.equals("..")) throw relativePath(field, label);
        return trimmed;
    }

    private static LynseException relativePath(String field, String label) {
        return invalid(field, label + " cannot contain relative path components");
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(
                new LynseError.InvalidArgument(field, "Invalid argument: " + reason));
    }
}
