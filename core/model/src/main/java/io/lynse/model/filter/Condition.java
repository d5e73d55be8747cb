package io.lynse.model.filter;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.row.RowId;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;

/**
 * A filter on the fields of a row, as the client sent it in {@code where}. The node that holds the
 * rows parses it.
 */
public record Condition(String text) {

    /** The maximum length without the {@linkplain FilterOutline.ValueList lists of values}. */
    public static final int CHARS_MAX = 256 * 1024;

    /** This limit ensures that a condition fits into any request along with the other content. */
    public static final int UTF8_BYTES_MAX = 8 << 20;

    /** The maximum number of values in all lists. */
    public static final int LIST_VALUES_MAX = 250_000;

    /** The maximum number of fields, constants and typed operators that each row is tested with. */
    public static final int OPERANDS_MAX = 10_000;

    /** The same limit for a condition below {@link FormatLevel#SCORERS}. */
    private static final int OLDER_OPERANDS_MAX = 2_000;

    /**
     * Validates the text.
     *
     * @throws LynseException InvalidArgument if it is too long or not valid Unicode
     */
    public Condition {
        if (text.length() > CHARS_MAX) checkLongText(text);
        if (!RowId.isUnicode(text)) throw invalid("must be valid Unicode");
    }

    /** Returns whether the condition is valid only because lists do not count as its length. */
    public boolean isLong() {
        return text.length() > CHARS_MAX;
    }

    /** Returns the size of the text in a message. */
    public int utf8Bytes() {
        return utf8Bytes(text);
    }

    public FilterOutline outline() {
        return FilterOutline.of(text);
    }

    /** Returns whether the condition calls one of the operators. */
    public boolean calls(TypedOperator... operators) {
        return !Collections.disjoint(outline().calls(), List.of(operators));
    }

    /**
     * Returns the {@link FormatLevel} that a member needs to apply an entry with this condition.
     */
    public FormatLevel formatLevel() {
        if (isLong()) return FormatLevel.SCORERS;
        List<TypedOperator> calls = outline().calls();
        if (calls.size() > OLDER_OPERANDS_MAX) return FormatLevel.SCORERS;
        return calls.stream()
                .map(TypedOperator::formatLevel)
                .reduce(FormatLevel.ATTACHMENTS, FormatLevel::max);
    }

    /** Returns the level that a call needs, given its own level and its optional condition. */
    public static FormatLevel formatLevel(FormatLevel callLevel, @Nullable Condition where) {
        return where == null ? callLevel : callLevel.max(where.formatLevel());
    }

    /** Returns the limit of operands that every member with the condition's level enforces. */
    public int operandsMax() {
        return formatLevel().isBelow(FormatLevel.SCORERS) ? OLDER_OPERANDS_MAX : OPERANDS_MAX;
    }

    private static void checkLongText(String text) {
        if (text.length() > UTF8_BYTES_MAX || utf8Bytes(text) > UTF8_BYTES_MAX)
            throw invalid("has more than " + UTF8_BYTES_MAX + " bytes");
        FilterOutline outline = FilterOutline.of(text);
        int chars = text.length() - outline.listChars();
        if (chars > CHARS_MAX) {
            throw invalid(
                    "has %d characters, but the limit is %d, not counting lists of values"
                            .formatted(chars, CHARS_MAX));
        }
        if (outline.listValues() > LIST_VALUES_MAX)
            throw invalid("has more than " + LIST_VALUES_MAX + " values in its lists");
    }

    private static int utf8Bytes(String text) {
        int bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            if (unit >= 0x80) bytes += unit < 0x800 || Character.isSurrogate(unit) ? 1 : 2;
        }
        return bytes;
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("where", "Invalid argument: where " + reason));
    }
}
