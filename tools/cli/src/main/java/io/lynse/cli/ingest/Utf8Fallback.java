package io.lynse.cli.ingest;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * Makes a stream valid UTF-8. If its first bytes outside ASCII are invalid, invalid bytes are read
 * as Windows-1252. Otherwise the stream is UTF-8 with corruption, and they become U+FFFD.
 */
final class Utf8Fallback {

    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");

    private final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    private final Consumer<String> warnings;
    private boolean mayBeWindows1252;
    private boolean warned;
    private long line = 1;

    /** The start of a sequence at the end of the previous chunk. */
    private ByteBuffer incomplete = ByteBuffer.allocate(0);

    Utf8Fallback(boolean mayBeWindows1252, Consumer<String> warnings) {
        this.mayBeWindows1252 = mayBeWindows1252;
        this.warnings = warnings;
    }

    byte[] convert(byte[] chunk, boolean last) {
        int bits = 0;
        int lineEnds = 0;
        for (byte next : chunk) {
            bits |= next;
            lineEnds += next == '\n' ? 1 : 0;
        }
        byte[] valid = bits >= 0 && !incomplete.hasRemaining() ? chunk : repair(chunk, last);
        line += lineEnds;
        return valid;
    }

    private byte[] repair(byte[] chunk, boolean last) {
        ByteBuffer in = ByteBuffer.allocate(incomplete.remaining() + chunk.length);
        in.put(incomplete).put(chunk).flip();
        CharBuffer out = CharBuffer.allocate(in.remaining());
        while (true) {
            CoderResult result = decoder.reset().decode(in, out, last);
            // Only a valid sequence of several bytes gives fewer characters than bytes.
            if (!warned && out.position() < in.position()) mayBeWindows1252 = false;
            if (!result.isError()) break;
            if (!warned) warn(line + out.duplicate().flip().chars().filter(c -> c == '\n').count());
            byte[] invalid = new byte[result.length()];
            in.get(invalid);
            out.put(mayBeWindows1252 ? new String(invalid, WINDOWS_1252) : "\uFFFD");
        }
        incomplete = in;
        return out.flip().toString().getBytes(StandardCharsets.UTF_8);
    }

    private void warn(long invalidLine) {
        warned = true;
        warnings.accept(
                "line %d is not valid UTF-8. %s If the text has another encoding, name it with --encoding."
                        .formatted(
                                invalidLine,
                                mayBeWindows1252
                                        ? "Invalid bytes are read as Windows-1252."
                                        : "Invalid bytes become U+FFFD."));
    }
}
