package io.lynse.cli.vectors;

import io.lynse.cli.client.TerminalText;

import java.util.regex.Pattern;

/** Parses the values of {@code --id} and {@code --vector}. */
final class SearchArguments {

    private static final Pattern INTEGER = Pattern.compile("0|[1-9][0-9]*+");
    private static final Pattern NUMBER =
            Pattern.compile("[-+]?([0-9]++\\.?[0-9]*+|\\.[0-9]++)([eE][-+]?[0-9]++)?");
    private static final Pattern SEPARATOR = Pattern.compile("\\s*+,\\s*+|\\s++");
    private static final int EXCERPT_CHARS = 30;

    private SearchArguments() {}

    /**
     * Returns a Long for an integer, and otherwise a String. Double quotes force a string, because
     * {@code 5} and {@code "5"} are different ids.
     */
    static Object id(String text) {
        if (text.length() > 2 && text.startsWith("\"") && text.endsWith("\"")) {
            return text.substring(1, text.length() - 1);
        }
        if (!INTEGER.matcher(text).matches()) return text;
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException tooLarge) {
            return text;
        }
    }

    /**
     * Parses numbers that commas or spaces separate, with or without brackets.
     *
     * @throws IllegalArgumentException with a message that names the invalid component
     */
    static float[] vector(String text) {
        String list = text.strip();
        if (list.startsWith("[") && list.endsWith("]")) {
            list = list.substring(1, list.length() - 1).strip();
        }
        String[] components = SEPARATOR.split(list, -1);
        float[] vector = new float[components.length];
        for (int i = 0; i < vector.length; i++) {
            String component = components[i];
            vector[i] =
                    NUMBER.matcher(component).matches() ? Float.parseFloat(component) : Float.NaN;
            if (!Float.isFinite(vector[i])) {
                String excerpt =
                        component.substring(0, Math.min(component.length(), EXCERPT_CHARS));
                throw new IllegalArgumentException(
                        "component %d of --vector is not a finite number: '%s'. Use the form 0.1,0.2,0.3."
                                .formatted(i + 1, TerminalText.escape(excerpt)));
            }
        }
        return vector;
    }
}
