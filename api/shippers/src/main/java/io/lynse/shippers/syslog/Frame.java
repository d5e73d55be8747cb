package io.lynse.shippers.syslog;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The bytes of one message, without its count or terminator. */
@SuppressWarnings("ArrayRecordComponent") // never compared or changed
record Frame(byte[] bytes, boolean truncated) {
    private static final Charset FALLBACK = Charset.forName("windows-1252");
    private static final int CONTINUATION_BYTES_MAX = 3;

    /** Copies a range. A range above the limit is truncated between two UTF-8 characters. */
    static Frame copyOf(byte[] source, int from, int to, int bytesMax) {
        while (to > from && isTerminator(source[to - 1])) to--;
        if (to - from <= bytesMax) return new Frame(Arrays.copyOfRange(source, from, to), false);
        int end = from + bytesMax;
        for (int i = 0; i < CONTINUATION_BYTES_MAX && (source[end] & 0xC0) == 0x80; i++) end--;
        return new Frame(Arrays.copyOfRange(source, from, end), true);
    }

    static boolean isTerminator(byte character) {
        return character == '\n' || character == '\r' || character == 0;
    }

    /** Decodes UTF-8. A sender cannot name its charset, so other bytes are read as Windows-1252. */
    String text() {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (decoder.decode(in, out, true).isError())
            out.put(new String(new byte[] {in.get()}, FALLBACK));
        return out.flip().toString().strip();
    }
}
