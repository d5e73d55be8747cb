package io.lynse.http.limit;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.Trait;
import io.lynse.memory.RequestMemory;

import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.zip.ZipException;

/**
 * A request whose gzip body is decompressed while it is read. The decompressed length is unknown in
 * advance.
 */
final class GzipRequest extends HttpServletRequestWrapper implements AutoCloseable {

    private static final String HEADER = "Content-Encoding";

    /** The input buffer, plus zlib's window and state. */
    private static final int DECODER_BYTES = GzipStream.BUFFER_BYTES + 48 * 1024;

    private final RequestMemory memory;
    private @Nullable GzipStream decoder;

    /**
     * The content codings that are recognized. All except gzip get a 415. Other values are ignored,
     * because some clients send a character set such as {@code UTF-8} in this header.
     */
    private static final Set<String> CONTENT_CODINGS =
            Set.of(
                    "gzip",
                    "x-gzip",
                    "br",
                    "deflate",
                    "zstd",
                    "compress",
                    "x-compress",
                    "snappy",
                    "lz4",
                    "bzip2",
                    "xz");

    GzipRequest(HttpServletRequest request, RequestMemory memory) {
        super(request);
        this.memory = memory;
    }

    /**
     * Returns whether the body is compressed with gzip.
     *
     * @throws HttpRejection with status 415 if the body has another content coding
     */
    static boolean isGzip(HttpServletRequest request) {
        if (request.getHeader(HEADER) == null) return false;
        String header = String.join(", ", Collections.list(request.getHeaders(HEADER)));
        List<String> encodings =
                List.of(header.toLowerCase(Locale.ROOT).split(",")).stream()
                        .map(String::strip)
                        .filter(CONTENT_CODINGS::contains)
                        .toList();
        if (encodings.isEmpty()) return false;
        if (encodings.equals(List.of("gzip")) || encodings.equals(List.of("x-gzip"))) return true;
        if (encodings.equals(List.of("snappy")) && RouteMatch.of(request).has(Trait.SNAPPY_BODY))
            return false;
        throw new HttpRejection(
                415,
                "unsupported_encoding",
                "Unsupported Content-Encoding: "
                        + header
                        + ". Send the body uncompressed or compressed with gzip.");
    }

    @Override
    public long getContentLengthLong() {
        return -1;
    }

    @Override
    public int getContentLength() {
        return -1;
    }

    private int decompress(byte[] target, int offset, int length) throws IOException {
        try {
            if (decoder == null) {
                memory.countHeap(DECODER_BYTES);
                decoder = new GzipStream(super.getInputStream());
            }
            return decoder.read(target, offset, Math.min(length, ParsePacer.STEP_BYTES));
        } catch (ZipException corrupt) {
            throw invalid(String.valueOf(corrupt.getMessage()));
        } catch (EOFException truncated) {
            throw invalid("the data is truncated");
        }
    }

    private static LynseException invalid(String cause) {
        return new LynseException(
                LynseError.invalid(
                        HEADER,
                        "Content-Encoding is gzip, but the body is not valid gzip: " + cause));
    }

    @Override
    public ServletInputStream getInputStream() {
        return new ServletInputStream() {
            private boolean finished;

            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int read = decompress(target, offset, length);
                finished = read < 0;
                return read;
            }

            @Override
            public boolean isFinished() {
                return finished;
            }

            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public void setReadListener(ReadListener listener) {
                throw new IllegalStateException("a gzip body supports only blocking reads");
            }
        };
    }

    /** Frees the decoder's native memory. */
    @Override
    public void close() throws IOException {
        if (decoder != null) decoder.close();
    }
}
