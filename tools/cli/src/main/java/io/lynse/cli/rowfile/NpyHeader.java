package io.lynse.cli.rowfile;

import static io.lynse.cli.rowfile.RowFileException.quote;

import io.lynse.model.collection.CollectionSpec;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The header of a NumPy file that holds a two-dimensional float array.
 *
 * <pre>
 * 6 bytes    0x93 "NUMPY"
 * 2 bytes    major and minor version
 * u16, u32   length of the dictionary, little-endian: u16 in version 1, u32 in versions 2 and 3
 * text       a Python dictionary with descr, fortran_order and shape, padded with spaces and a
 *            newline so that the data starts at a multiple of 64 bytes
 * </pre>
 */
public record NpyHeader(
        long rows, int dimension, int elementBytes, ByteOrder order, boolean fortranOrder) {

    private static final byte[] MAGIC = {(byte) 0x93, 'N', 'U', 'M', 'P', 'Y'};
    private static final int DICTIONARY_BYTES_MAX = 1 << 16;
    private static final int ALIGNMENT = 64;
    private static final Pattern TYPE = Pattern.compile("['\"]descr['\"]\\s*:\\s*['\"]([^'\"]*)");
    private static final Pattern FORTRAN = Pattern.compile("['\"]fortran_order['\"]\\s*:\\s*True");
    private static final Pattern SHAPE = Pattern.compile("['\"]shape['\"]\\s*:\\s*(\\([^)]*\\))");
    private static final Pattern MATRIX =
            Pattern.compile("\\(\\s*([0-9]{1,18})L?\\s*,\\s*([0-9]{1,18})L?\\s*,?\\s*\\)");

    /** Consumes the first bytes, and returns whether they identify a NumPy file. */
    public static boolean readMagic(InputStream in) throws IOException {
        return Arrays.equals(in.readNBytes(MAGIC.length), MAGIC);
    }

    static NpyHeader read(InputStream in, String name) throws IOException {
        String dictionary = dictionary(in, name);
        String type = find(TYPE, dictionary, "a structured type");
        if (!type.matches("[<>]f[248]")) {
            throw new RowFileException(
                    name,
                    "the element type is %s, but only float16, float32 and float64 are supported. Save array.astype('float32')."
                            .formatted(quote(type)));
        }
        String shape = find(SHAPE, dictionary, "missing");
        Matcher matrix = MATRIX.matcher(shape);
        if (!matrix.matches()) {
            throw new RowFileException(
                    name,
                    "the shape is %s, but it must be (rows, dimension). Save array.reshape(-1, dimension)."
                            .formatted(quote(shape)));
        }
        long dimension = Long.parseLong(matrix.group(2));
        if (dimension < 1 || dimension > CollectionSpec.DIMENSION_MAX) {
            throw new RowFileException(
                    name,
                    "the shape is %s, but the dimension must be from 1 to %d. Each vector must be one row."
                            .formatted(shape, CollectionSpec.DIMENSION_MAX));
        }
        return new NpyHeader(
                Long.parseLong(matrix.group(1)),
                (int) dimension,
                type.charAt(2) - '0',
                type.charAt(0) == '<' ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN,
                FORTRAN.matcher(dictionary).find());
    }

    /** Returns the header in version 1.0. */
    byte[] encode() {
        char orderSign = order.equals(ByteOrder.LITTLE_ENDIAN) ? '<' : '>';
        String dictionary =
                "{'descr': '%sf%s', 'fortran_order': %s, 'shape': (%s, %s), }"
                        .formatted(
                                orderSign,
                                elementBytes,
                                fortranOrder ? "True" : "False",
                                rows,
                                dimension);
        int prefixBytes = MAGIC.length + 4;
        int padding = Math.floorMod(-(prefixBytes + dictionary.length() + 1), ALIGNMENT);
        byte[] text = (dictionary + " ".repeat(padding) + "\n").getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(prefixBytes + text.length)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(MAGIC)
                .put(new byte[] {1, 0})
                .putShort((short) text.length)
                .put(text)
                .array();
    }

    private static String dictionary(InputStream in, String name) throws IOException {
        int major = readMagic(in) ? in.read() : -1;
        if (major >= 1 && major <= 3 && in.read() == 0) {
            byte[] lengthBytes = Arrays.copyOf(in.readNBytes(major == 1 ? 2 : 4), 4);
            int length = ByteBuffer.wrap(lengthBytes).order(ByteOrder.LITTLE_ENDIAN).getInt();
            if (length > 0 && length <= DICTIONARY_BYTES_MAX) {
                byte[] text = in.readNBytes(length);
                if (text.length == length) return new String(text, StandardCharsets.ISO_8859_1);
            }
        }
        throw new RowFileException(
                name, "the NumPy header is missing or invalid. Write the file with numpy.save.");
    }

    private static String find(Pattern pattern, String dictionary, String fallback) {
        Matcher matcher = pattern.matcher(dictionary);
        return matcher.find() ? matcher.group(1) : fallback;
    }
}
