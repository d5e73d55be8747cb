package io.lynse.cli.ingest;

import io.lynse.text.Encodings;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/**
 * Reads a log file or pipe as chunks of UTF-8. The compression and the encoding are detected from
 * the first bytes. Invalid UTF-8 passes unchanged, for {@link Utf8Fallback}.
 */
public final class DecodedInput implements AutoCloseable {

    private static final int CHUNK_BYTES = 1 << 16;
    private static final int SIGNATURE_BYTES = 4;
    private static final int GZIP_LAYERS_MAX = 4;

    /** Regular expressions over the first bytes in hexadecimal. */
    private static final Map<String, String> UNSUPPORTED_FORMATS =
            Map.of(
                    "28b52ffd.*", "zstd",
                    "fd377a58.*", "xz",
                    "425a683.314159.*", "bzip2",
                    "04224d18.*", "lz4",
                    "504b0304.*", "zip",
                    ".{514}7573746172(00|202000).*", "tar",
                    "4c504b5348485248.*", "systemd journal");

    private final InputStream bytes;
    private final @Nullable Reader transcoder;

    private DecodedInput(InputStream bytes, Charset charset) {
        this.bytes = bytes;
        this.transcoder =
                charset.equals(StandardCharsets.UTF_8)
                        ? null
                        : new InputStreamReader(bytes, charset);
    }

    /**
     * Waits for the first bytes of the source, and detects their format.
     *
     * @param encoding replaces the detected encoding
     * @throws IOException also if the source is an archive or has an unsupported compression
     */
    static DecodedInput open(InputStream source, @Nullable Charset encoding) throws IOException {
        Decompressed input = decompress(source, "Extract the text and pipe it to lynse ingest -");
        return new DecodedInput(input.bytes(), encoding != null ? encoding : input.charset());
    }

    /**
     * A source without its gzip layers.
     *
     * @param charset the encoding that the first bytes indicate, by default UTF-8
     */
    public record Decompressed(InputStream bytes, Charset charset) {}

    /**
     * Removes the gzip layers of a source.
     *
     * @param advice ends the message about an unsupported format
     * @throws IOException also if the source is an archive or has an unsupported compression
     */
    public static Decompressed decompress(InputStream source, String advice) throws IOException {
        InputStream in = source;
        for (int layers = 0; layers <= GZIP_LAYERS_MAX; layers++) {
            byte[] head = readHead(in);
            in = new SequenceInputStream(new ByteArrayInputStream(head), in);
            String hex = HexFormat.of().formatHex(head);
            if (!hex.startsWith("1f8b")) {
                rejectUnsupported(hex, advice);
                // A byte-order mark is decoded like any other character. LineBatcher removes it.
                return new Decompressed(in, Encodings.ofFreeText(head));
            }
            in = new GZIPInputStream(in, CHUNK_BYTES);
        }
        throw new IOException("the input has more than " + GZIP_LAYERS_MAX + " layers of gzip");
    }

    /** Returns the bytes that are available, waiting for at least one. Empty means end of input. */
    byte[] read() throws IOException {
        if (transcoder == null) {
            byte[] chunk = new byte[CHUNK_BYTES];
            return Arrays.copyOf(chunk, Math.max(0, bytes.read(chunk)));
        }
        // The JDK's decoders never split a surrogate pair between two reads of this size.
        char[] chunk = new char[CHUNK_BYTES];
        return new String(chunk, 0, Math.max(0, transcoder.read(chunk)))
                .getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        bytes.close();
    }

    // Stops at a line end, because a slow pipe may send nothing more for a long time.
    private static byte[] readHead(InputStream in) throws IOException {
        byte[] head = new byte[CHUNK_BYTES];
        int length = 0;
        while (length < SIGNATURE_BYTES && (length == 0 || head[length - 1] != '\n')) {
            int count = in.read(head, length, head.length - length);
            if (count < 0) break;
            length += count;
        }
        return Arrays.copyOf(head, length);
    }

    private static void rejectUnsupported(String hex, String advice) throws IOException {
        for (var format : UNSUPPORTED_FORMATS.entrySet()) {
            if (hex.matches(format.getKey())) {
                throw new IOException(
                        "the input is in "
                                + format.getValue()
                                + " format, but only text and gzip are supported. "
                                + advice);
            }
        }
    }
}
