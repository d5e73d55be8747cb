package io.lynse.query.format;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * The fields of another format, with names that need no quotes. A name starts at its first letter,
 * and an underscore replaces each character that is neither a letter nor a digit.
 */
public record CleanKeys(LogFormat format) implements LogFormat {
    private static final Pattern BEFORE_FIRST_LETTER = Pattern.compile("^\\P{L}++");
    private static final Pattern PUNCTUATION = Pattern.compile("[^\\p{L}\\p{N}]");

    @Override
    public List<String> fields() {
        return List.of();
    }

    @Override
    public boolean hasOtherFields() {
        return true;
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        format.read(
                text,
                (key, value) -> {
                    String name = BEFORE_FIRST_LETTER.matcher(key).replaceFirst("");
                    if (!name.isEmpty())
                        fields.accept(PUNCTUATION.matcher(name).replaceAll("_"), value);
                });
    }
}
