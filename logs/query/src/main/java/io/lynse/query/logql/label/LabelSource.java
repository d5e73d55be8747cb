package io.lynse.query.logql.label;

import io.lynse.query.expression.Values;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Says how to compute a label: from the first input that gives a value, or else from the fallback.
 * Events with equal sources can be processed together, column by column.
 *
 * @param constant the fallback; null if the label is then absent, or if it is detected in the line
 * @param detectsLevel whether the fallback is the level that the line shows
 */
record LabelSource(List<Input> inputs, @Nullable String constant, boolean detectsLevel) {
    static final LabelSource ABSENT = new LabelSource(List.of(), null, false);

    /** Converts the value of a field to the value of a label. */
    enum Reading {
        TEXT,
        NON_EMPTY_TEXT,
        NON_DEFAULT_SOURCE,
        LEVEL,
        SEVERITY_NUMBER;

        /** Returns whether the label, if there is one, is the text of the field. */
        boolean keepsText() {
            return this != LEVEL && this != SEVERITY_NUMBER;
        }

        /** Returns null if the value gives no label. */
        @Nullable String apply(@Nullable Object value) {
            if (value == null) return null;
            return switch (this) {
                case TEXT -> Values.text(value);
                case NON_EMPTY_TEXT -> value.equals("") ? null : Values.text(value);
                case NON_DEFAULT_SOURCE ->
                        value.equals(ServiceName.DEFAULT_SOURCE)
                                ? null
                                : NON_EMPTY_TEXT.apply(value);
                case LEVEL -> DetectedLevel.ofText(Values.text(value));
                case SEVERITY_NUMBER -> DetectedLevel.ofSeverityNumber(value);
            };
        }
    }

    record Input(String field, Reading reading) {}

    static LabelSource ofConstant(String value) {
        return new LabelSource(List.of(), value, false);
    }

    static LabelSource ofFields(List<String> fields) {
        var inputs = new ArrayList<Input>(fields.size());
        for (String field : fields) inputs.add(new Input(field, Reading.TEXT));
        return new LabelSource(inputs, null, false);
    }
}
