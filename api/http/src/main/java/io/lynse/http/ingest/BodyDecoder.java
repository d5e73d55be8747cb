package io.lynse.http.ingest;

import io.lynse.http.error.HttpRejection;
import io.lynse.text.Encodings;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;

/** Converts a text body to UTF-8 while it is read. */
final class BodyDecoder {
    private static final int CHARS_PER_READ = 4096;
    private static final int HEAD_BYTES = 4;

    private BodyDecoder() {}

    /**
     * Returns the body as UTF-8, without a byte-order mark. The mark overrides the charset of the
     * content type. A UTF-8 body is passed through, and may therefore contain invalid sequences.
     *
     * @throws HttpRejection with status 415 for an unknown charset, MessagePack or an undeclared
     *     compression
     */
    static InputStream toUtf8(InputStream body, @Nullable String contentType) throws IOException {
        var in = new PushbackInputStream(body, HEAD_BYTES);
        byte[] head = in.readNBytes(HEAD_BYTES);
        String hex = HexFormat.of().formatHex(head);
        if (hex.startsWith("1f8b08") || hex.equals("28b52ffd")) {
            String coding = hex.startsWith("1f") ? "gzip" : "zstd";
            throw unsupported(
                    "The body is compressed. Send it with Content-Encoding: " + coding + ".");
        }
        if (mediaType(contentType).endsWith("msgpack")) {
            throw unsupported(
                    "MessagePack is not supported. Send JSON. In Fluent Bit, set format"
                            + " json_lines.");
        }
        Charset marked = Encodings.marked(head);
        int markBytes = marked == null ? 0 : Encodings.BOM.getBytes(marked).length;
        in.unread(head, markBytes, head.length - markBytes);
        Charset charset = marked != null ? marked : declaredCharset(contentType);
        return charset.equals(StandardCharsets.UTF_8) || charset.equals(StandardCharsets.US_ASCII)
                ? in
                : new TranscodingStream(new InputStreamReader(in, charset));
    }

    /** Returns a content type in lower case, without its parameters. */
    static String mediaType(@Nullable String contentType) {
        return contentType == null
                ? ""
                : contentType.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
    }

    private static Charset declaredCharset(@Nullable String contentType) {
        if (contentType == null) return StandardCharsets.UTF_8;
        for (String parameter : contentType.split(";", -1)) {
            String[] pair = parameter.split("=", 2);
            if (pair.length < 2 || !pair[0].strip().equalsIgnoreCase("charset")) continue;
            String name = pair[1].replace("\"", "").strip();
            // The file command reports these two for text in no particular charset.
            if (name.isEmpty() || name.equals("binary") || name.equals("unknown-8bit")) break;
            Charset charset = Charset.forName(name, null);
            if (charset == null)
                throw unsupported("Unknown charset in Content-Type: " + name + ". Send UTF-8.");
            return charset;
        }
        return StandardCharsets.UTF_8;
    }

    private static HttpRejection unsupported(String reason) {
        return new HttpRejection(415, "INVALID_REQUEST", reason);
    }

    private static final class TranscodingStream extends InputStream {
        private final Reader reader;
        private final char[] chars = new char[CHARS_PER_READ + 1];
        private ByteBuffer encoded = ByteBuffer.allocate(0);

        TranscodingStream(Reader reader) {
            this.reader = reader;
        }

        @Override
        public int read() throws IOException {
            return fill() ? encoded.get() & 0xFF : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (!fill()) return -1;
            int count = Math.min(length, encoded.remaining());
            encoded.get(target, offset, count);
            return count;
        }

        private boolean fill() throws IOException {
            if (encoded.hasRemaining()) return true;
            int count = reader.read(chars, 0, CHARS_PER_READ);
            if (count <= 0) return false;
            if (Character.isHighSurrogate(chars[count - 1]) && reader.read(chars, count, 1) > 0)
                count++;
            encoded = ByteBuffer.wrap(new String(chars, 0, count).getBytes(StandardCharsets.UTF_8));
            return true;
        }
    }
}
