package io.lynse.cli.rowfile;

import static io.lynse.cli.rowfile.RowFileException.quote;

import io.lynse.model.collection.CollectionSpec;

import tools.jackson.core.io.NumberInput;

import java.util.regex.Pattern;

/**
 * Parses a vector that is written as text: {@code [0.1, 0.2]}, {@code [0.1 0.2]}, {@code [0,1;
 * 0,2]} or {@code [0,1, 0,2]}. The brackets may also be round, curly or absent. NumPy's {@code
 * array(...)} and {@code np.float32(...)} are unwrapped.
 */
public final class VectorText {

    private static final Pattern SPACES = Pattern.compile("\\s++");
    private static final Pattern COMMA_AND_SPACES = Pattern.compile(",?\\s++");
    private static final Pattern DECIMAL_COMMA = Pattern.compile("[0-9],[0-9]");

    private static final Pattern NUMPY_SCALAR =
            Pattern.compile("^(?:np|numpy)\\.(?:float|u?int)[0-9]{1,2}\\(([^()]*+)\\)$");
    private static final Pattern NUMPY_ARRAY =
            Pattern.compile("^array\\((\\[[^\\]]*+])(?:,\\s*+dtype=\\w++)?\\)$");

    private VectorText() {}

    /**
     * Returns the components.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static float[] parse(String text) {
        String list = NUMPY_ARRAY.matcher(text.strip()).replaceFirst("$1");
        if (list.contains("...")) {
            throw new IllegalArgumentException(
                    "the vector is abbreviated with \"...\", so components are missing. Convert"
                            + " each array with tolist() before you save the file.");
        }
        int bracket = list.isEmpty() ? -1 : "[({".indexOf(list.charAt(0));
        if (bracket >= 0) {
            if (list.charAt(list.length() - 1) != "])}".charAt(bracket)) {
                throw new IllegalArgumentException(
                        "the vector %s has no closing bracket. Check that it is complete and in double quotes."
                                .formatted(quote(list)));
            }
            list = list.substring(1, list.length() - 1).strip();
        }
        if (list.isEmpty()) {
            throw new IllegalArgumentException(
                    "the vector is empty. Fill it in, or remove the row.");
        }
        String[] parts = split(list, CollectionSpec.DIMENSION_MAX + 1);
        if (parts.length > CollectionSpec.DIMENSION_MAX) throw tooLong();
        float[] vector = new float[parts.length];
        for (int i = 0; i < parts.length; i++) {
            vector[i] = component(parts[i].strip().replace(',', '.'));
        }
        return vector;
    }

    /** Parses one component with a decimal point, and rounds it to the nearest float. */
    public static float component(String text) {
        String number = text.replace('−', '-');
        if (number.endsWith(")")) number = NUMPY_SCALAR.matcher(number).replaceFirst("$1");
        float value;
        try {
            value = isDecimal(number) ? NumberInput.parseFloat(number, true) : Float.NaN;
        } catch (NumberFormatException malformed) {
            value = Float.NaN;
        }
        if (Float.isFinite(value)) return value;
        throw new IllegalArgumentException(
                "the vector component %s is not a finite float32 number. Correct it, or remove the row."
                        .formatted(quote(text)));
    }

    static IllegalArgumentException tooLong() {
        return new IllegalArgumentException(
                "the vector exceeds the limit of " + CollectionSpec.DIMENSION_MAX + " components.");
    }

    // The parser would also accept hexadecimal numbers, NaN, and suffixes such as f.
    private static boolean isDecimal(String number) {
        for (int i = 0; i < number.length(); i++) {
            char c = number.charAt(i);
            if ((c < '0' || c > '9') && ".-+eE".indexOf(c) < 0) return false;
        }
        return true;
    }

    private static String[] split(String list, int partsMax) {
        if (list.indexOf(';') >= 0) return list.split(";", partsMax);
        if (list.indexOf(',') < 0) return SPACES.split(list, partsMax);
        boolean decimalCommas =
                list.indexOf('.') < 0
                        && SPACES.matcher(list).find()
                        && DECIMAL_COMMA.matcher(list).find();
        return decimalCommas ? COMMA_AND_SPACES.split(list, partsMax) : list.split(",", partsMax);
    }
}
