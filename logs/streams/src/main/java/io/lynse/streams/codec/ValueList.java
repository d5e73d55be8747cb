package io.lynse.streams.codec;

import io.lynse.query.source.AsciiSearch;

import java.util.BitSet;

/**
 * A list of byte strings with random access. The first byte of the stored list names its encoding:
 * {@link TextValues}, {@link IntegerValues}, {@link DecimalValues} or {@link HexValues}. Each
 * encoding restores the exact bytes. Not thread-safe.
 */
public sealed interface ValueList permits TextValues, IntegerValues, DecimalValues, HexValues {
    int size();

    void appendTo(int index, ByteSink out);

    /** Returns the indexes of the values that contain lower-case text, ignoring ASCII case. */
    default BitSet search(byte[] text) {
        var matches = new BitSet();
        var value = new ByteSink();
        for (int index = 0; index < size(); index++) {
            value.truncate(0);
            appendTo(index, value);
            if (AsciiSearch.indexOf(value.array(), 0, value.size(), text) >= 0) matches.set(index);
        }
        return matches;
    }

    /**
     * Writes the entries with the given ids, at least one, in the first encoding that suits them.
     */
    static void write(BytesDictionary values, int[] ids, ByteSink out) {
        if (IntegerValues.tryWrite(values, ids, out)
                || DecimalValues.tryWrite(values, ids, out)
                || HexValues.tryWrite(values, ids, out)) return;
        out.writeByte(TextValues.ENCODING);
        TextValues.write(values, ids, out);
    }

    static ValueList read(ByteCursor in, int size) {
        int encoding = in.readByte();
        return switch (encoding) {
            case TextValues.ENCODING -> new TextValues(in, size);
            case IntegerValues.ENCODING -> new IntegerValues(in, size);
            case DecimalValues.ENCODING -> new DecimalValues(in, size);
            case HexValues.ENCODING -> new HexValues(in, size);
            default -> throw new IllegalStateException("unknown value encoding " + encoding);
        };
    }
}
