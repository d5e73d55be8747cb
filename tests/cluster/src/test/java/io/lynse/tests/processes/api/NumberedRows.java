package io.lynse.tests.processes.api;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates rows whose vectors identify them, and the request bodies that write them.
 *
 * @param first the id of the first row, which must have seven digits; the other ids are consecutive
 */
record NumberedRows(int first, int count, int dimension) {

    private static final int DIGITS = 100_000;

    /**
     * Returns a component of a row's vector. Component 0 is the id, and the others are derived from
     * the row and the component index.
     */
    float component(int position, int component) {
        return component == 0 ? first + position : digits(position, component) / (float) DIGITS;
    }

    private static int digits(int position, int component) {
        return DIGITS / 10 + (position * 31 + component * 7) % (DIGITS - DIGITS / 10);
    }

    /** Returns a binary body with only the vectors. */
    StreamedBody binary() {
        return new StreamedBody(
                "application/octet-stream",
                (long) count * dimension * Float.BYTES,
                () -> IntStream.range(0, count).mapToObj(this::vector));
    }

    private byte[] vector(int position) {
        ByteBuffer row =
                ByteBuffer.allocate(dimension * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int component = 0; component < dimension; component++) {
            row.putFloat(component(position, component));
        }
        return row.array();
    }

    /** Returns a complete {@code /add} body. Each row has one text field of the given length. */
    StreamedBody json(String database, String collection, int textLength) {
        byte[] field = ascii("{\"text\":\"" + "x".repeat(textLength) + "\"}");
        byte[][] delimiters = {
            ascii(
                    "{\"database_name\":\""
                            + database
                            + "\",\"collection_name\":\""
                            + collection
                            + "\",\"ids\":["),
            ascii("],\"fields\":["),
            ascii("],\"vectors\":["),
            ascii("]}")
        };
        long size =
                list(position -> ascii(Integer.toString(first + position))).size
                        + list(position -> field).size
                        + list(this::vectorText).size;
        for (byte[] piece : delimiters) size += piece.length;
        return new StreamedBody(
                "application/json",
                size,
                () ->
                        Stream.of(
                                        Stream.of(delimiters[0]),
                                        list(position -> ascii(Integer.toString(first + position)))
                                                .pieces(),
                                        Stream.of(delimiters[1]),
                                        list(position -> field).pieces(),
                                        Stream.of(delimiters[2]),
                                        list(this::vectorText).pieces(),
                                        Stream.of(delimiters[3]))
                                .flatMap(pieces -> pieces));
    }

    private byte[] vectorText(int position) {
        var row = new StringBuilder(8 * dimension + 2).append('[').append(first + position);
        for (int component = 1; component < dimension; component++) {
            row.append(",0.").append(digits(position, component));
        }
        return ascii(row.append(']').toString());
    }

    /** A comma-separated list with one value per row. All values have the same length. */
    private record Values(IntFunction<byte[]> value, int count, long size) {
        Stream<byte[]> pieces() {
            byte[] comma = ascii(",");
            return IntStream.range(0, count)
                    .boxed()
                    .flatMap(position ->
                            position == 0
                                    ? Stream.of(value.apply(position))
                                    : Stream.of(comma, value.apply(position)));
        }
    }

    private Values list(IntFunction<byte[]> value) {
        return new Values(value, count, count * (value.apply(0).length + 1L) - 1);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
