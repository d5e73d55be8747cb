package io.lynse.streams.codec;

import io.lynse.query.source.AsciiSearch;

import java.util.BitSet;

/** Arbitrary values: {@code packed(lengths)}, and then the bytes of all values. */
final class TextValues implements ValueList {
    static final int ENCODING = 0;

    private final byte[] bytes;
    private final int[] offsets;

    TextValues(ByteCursor in, int size) {
        int[] lengths = PackedLongs.readInts(in, size);
        bytes = in.array();
        offsets = new int[size + 1];
        for (int i = 0; i < size; i++) offsets[i] = in.skip(lengths[i]);
        offsets[size] = in.position();
    }

    static void write(BytesDictionary values, int[] ids, ByteSink out) {
        var lengths = new long[ids.length];
        for (int i = 0; i < ids.length; i++) lengths[i] = values.length(ids[i]);
        PackedLongs.write(lengths, 0, ids.length, out);
        for (int id : ids) out.write(values.array(), values.start(id), values.length(id));
    }

    @Override
    public int size() {
        return offsets.length - 1;
    }

    @Override
    public void appendTo(int index, ByteSink out) {
        out.write(bytes, offsets[index], offsets[index + 1] - offsets[index]);
    }

    @Override
    public BitSet search(byte[] text) {
        return search(bytes, offsets, text);
    }

    /** Searches adjacent values in one pass, and ignores matches that cross the end of a value. */
    static BitSet search(byte[] bytes, int[] offsets, byte[] text) {
        var matches = new BitSet();
        int size = offsets.length - 1;
        for (int index = 0; index < size; index++) {
            int match = AsciiSearch.indexOf(bytes, offsets[index], offsets[size], text);
            if (match < 0) break;
            while (offsets[index + 1] <= match) index++;
            if (match + text.length <= offsets[index + 1]) matches.set(index);
        }
        return matches;
    }
}
