package io.lynse.qdrant.filter;

import io.lynse.model.filter.Condition;

/**
 * Counts the parts of one filter during its translation. An oversized filter is refused before its
 * terms are built, which can be far larger than the request.
 */
final class FilterSize {
    private long values;
    private long valueChars;
    private long textChars;

    /** Counts ids or listed values. */
    void addValues(int count) {
        values += count;
        if (values > FilterTranslator.VALUES_MAX) throw FilterTranslator.tooLong();
    }

    /** Counts the characters of listed strings or of a polygon. */
    void addValueChars(long count) {
        valueChars += count;
        if (valueChars > Condition.UTF8_BYTES_MAX) throw FilterTranslator.tooLong();
    }

    /** Counts the characters of a text match. */
    void addTextChars(long count) {
        textChars += count;
        if (textChars > Condition.CHARS_MAX) throw FilterTranslator.tooLong();
    }
}
