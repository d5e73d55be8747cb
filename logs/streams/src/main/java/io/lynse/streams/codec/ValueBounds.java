package io.lynse.streams.codec;

import io.lynse.query.source.AsciiSearch;

/**
 * The lengths and the ASCII characters that occur in a column. They exclude most columns from a
 * search without reading them.
 *
 * @param lowCharacters bit c is set if a value has the character c, for c below 64
 * @param highCharacters the same for 64 + c. An upper-case letter counts as its lower-case letter.
 */
public record ValueBounds(int lengthMin, int lengthMax, long lowCharacters, long highCharacters) {

    /** Describes a dictionary that is not empty. */
    public static ValueBounds of(BytesDictionary values) {
        var bounds = new Builder();
        for (int id = 0; id < values.size(); id++) bounds.addLength(values.length(id));
        bounds.addCharacters(values.array(), 0, values.textBytes());
        return bounds.build();
    }

    /** Collects the bounds of at least one value. */
    public static final class Builder {
        private final boolean[] seen = new boolean[256];
        private int lengthMin = Integer.MAX_VALUE;
        private int lengthMax;

        public void add(byte[] bytes, int from, int to) {
            addLength(to - from);
            addCharacters(bytes, from, to);
        }

        private void addLength(int length) {
            lengthMin = Math.min(lengthMin, length);
            lengthMax = Math.max(lengthMax, length);
        }

        private void addCharacters(byte[] bytes, int from, int to) {
            // With this mask instead of 0xFF, the JIT compiler omits the bounds check.
            for (int i = from; i < to; i++) seen[bytes[i] & (seen.length - 1)] = true;
        }

        public ValueBounds build() {
            var characters = new long[2];
            for (int character = 0; character < 128; character++) {
                if (!seen[character]) continue;
                int lower = AsciiSearch.toLowerCase((byte) character);
                characters[lower / Long.SIZE] |= 1L << (lower % Long.SIZE);
            }
            return new ValueBounds(lengthMin, lengthMax, characters[0], characters[1]);
        }
    }

    public boolean mayHave(byte lowerCase) {
        if (lowerCase < 0) return true;
        long characters = lowerCase < Long.SIZE ? lowCharacters : highCharacters;
        return ((characters >>> (lowerCase % Long.SIZE)) & 1) != 0;
    }

    /** Returns false only if no value contains the lower-case text. */
    public boolean mayContain(byte[] text) {
        if (text.length > lengthMax) return false;
        for (byte character : text) if (!mayHave(character)) return false;
        return true;
    }

    public void writeTo(ByteSink out) {
        out.writeVarint(lengthMin);
        out.writeVarint(lengthMax);
        out.writeLong(lowCharacters);
        out.writeLong(highCharacters);
    }

    public static ValueBounds readFrom(ByteCursor in) {
        return new ValueBounds(in.readVarint(), in.readVarint(), in.readLong(), in.readLong());
    }
}
