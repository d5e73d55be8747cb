package io.lynse.query.format;

import java.util.List;
import java.util.function.BiConsumer;

/**
 * Reads the fields of a text in one format. A reader is thread-safe, and takes linear time on any
 * input. For that reason, a {@code java.util.regex} pattern in this package uses possessive or
 * bounded quantifiers, and is matched only at one position.
 */
public interface LogFormat {
    /** Passes the fields of the text to the consumer. A text in another format has none. */
    void read(String text, BiConsumer<String, Object> fields);

    /** Returns the names that the format defines. A text need not have all of them. */
    List<String> fields();

    /** Returns whether a text can also have fields with other names. */
    default boolean hasOtherFields() {
        return false;
    }
}
