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
import java.io.InputStream;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.zip.ZipException;

/**
 * A request whose body is decompressed while it is read. The decompressed length is unknown in
 * advance.
 */
final class DecompressedRequest extends HttpServletRequestWrapper implements AutoCloseable {

    private static final String HEADER = "Content-Encoding";

    private final ContentCoding coding;
    private final LongConsumer sizeCheck;
    private final RequestMemory memory;
    private @Nullable InputStream decoder;

    /**
     * The content codings that get a 415. Unknown values are ignored, because some clients send a
     * character set such as {@code UTF-8} in this header.
     */
    private static final Set<String> UNSUPPORTED =
            Set.of("br", "compress", "x-compress", "bzip2", "xz");

    DecompressedRequest(
            HttpServletRequest request,
            ContentCoding coding,
            LongConsumer sizeCheck,
            RequestMemory memory) {
        super(request);
        this.coding = coding;
        this.sizeCheck = sizeCheck;
        this.memory = memory;
    }

    /**
     * Returns the compression of the body, or null if this class has nothing to decompress.
     *
     * @throws HttpRejection with status 415 if the body has another content coding
     */
    static @Nullable ContentCoding codingOf(HttpServletRequest request) {
        if (request.getHeader(HEADER) == null) return null;
        String header = String.join(", ", Collections.list(request.getHeaders(HEADER)));
        List<String> encodings =
                List.of(header.toLowerCase(Locale.ROOT).split(",")).stream()
                        .map(String::strip)
                        .filter(name ->
                                ContentCoding.named(name) != null || UNSUPPORTED.contains(name))
                        .toList();
        if (encodings.isEmpty()) return null;
        if (encodings.equals(List.of("snappy")) && RouteMatch.of(request).has(Trait.SNAPPY_BODY))
            return null;
        ContentCoding coding = ContentCoding.named(encodings.getFirst());
        if (coding != null && encodings.size() == 1) return coding;
        throw new HttpRejection(
                415,
                "unsupported_encoding",
                "Unsupported Content-Encoding: "
                        + header
                        + ". Send the body uncompressed, or use one of: "
                        + ContentCoding.NAMES
                        + ".");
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
            if (decoder == null)
                decoder =
                        coding.open(super.getInputStream(), sizeCheck, memory, ParsePacer.of(this));
            return decoder.read(target, offset, Math.min(length, ParsePacer.STEP_BYTES));
        } catch (ZipException corrupt) {
            throw invalid(String.valueOf(corrupt.getMessage()));
        } catch (EOFException truncated) {
            throw invalid("the data is truncated");
        }
    }

    private LynseException invalid(String cause) {
        return new LynseException(
                LynseError.invalid(
                        HEADER,
                        "Content-Encoding is %1$s, but the body is not valid %1$s: %2$s"
                                .formatted(coding, cause)));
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
                throw new IllegalStateException("a compressed body supports only blocking reads");
            }
        };
    }

    /** Frees the decoder's native memory. */
    @Override
    public void close() throws IOException {
        if (decoder != null) decoder.close();
    }
}
