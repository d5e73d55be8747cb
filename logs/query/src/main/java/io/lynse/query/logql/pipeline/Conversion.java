package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.Quantities;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/** How a label filter or {@code unwrap} reads a label as a number. */
public enum Conversion {
    NUMBER,
    DURATION,
    SIZE;

    /** Returns a number, seconds or bytes, or null if the text has another form. */
    public @Nullable Double convert(String text) {
        return switch (this) {
            case NUMBER -> Quantities.number(text);
            case DURATION -> Quantities.seconds(text);
            case SIZE -> Quantities.bytes(text);
        };
    }

    /** Returns the details of the error for a label that cannot be converted. */
    public String failure(String label) {
        return "the label " + label + " is not a " + name().toLowerCase(Locale.ROOT);
    }
}
