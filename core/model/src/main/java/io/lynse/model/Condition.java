package io.lynse.model;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.jspecify.annotations.Nullable;

/**
 * A filter on the fields of a row, as the client sent it in {@code where}. The node that holds the
 * rows parses it.
 */
public record Condition(String text) {

    /** This limit ensures that a condition fits into any message along with the other content. */
    public static final int CHARS_MAX = 256 * 1024;

    /**
     * Validates the text.
     *
     * @throws LynseException InvalidArgument if it is too long or not valid Unicode
     */
    public Condition {
        if (text.length() > CHARS_MAX) {
            throw invalid("has " + text.length() + " characters, but the limit is " + CHARS_MAX);
        }
        if (!RowId.isUnicode(text)) throw invalid("must be valid Unicode");
    }

    /**
     * Returns the {@link FormatLevel} that a member needs to apply an entry with this condition.
     */
    public int formatLevel() {
        return TypedOperator.callsIn(text).stream()
                .mapToInt(TypedOperator::formatLevel)
                .reduce(FormatLevel.ATTACHMENTS, Math::max);
    }

    /** Returns the level that a call needs, given its own level and its optional condition. */
    public static int formatLevel(int callLevel, @Nullable Condition where) {
        return where == null ? callLevel : Math.max(callLevel, where.formatLevel());
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("where", "Invalid argument: where " + reason));
    }
}
