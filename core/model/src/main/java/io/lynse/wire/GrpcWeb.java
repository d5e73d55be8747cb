package io.lynse.wire;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;

import org.jspecify.annotations.Nullable;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;

/**
 * Carries gRPC calls in HTTP/1.1 bodies, for networks in which the gRPC port is unreachable. It
 * uses the framing and names of gRPC-Web (PROTOCOL-WEB.md in the gRPC repository). A request body
 * contains the messages. A response body contains the messages, followed by trailers with the
 * call's status.
 *
 * <pre>{@code
 * frame := flags (1 byte: 0 for a message, 0x80 for trailers), length (4 bytes, big-endian), payload
 * }</pre>
 */
public final class GrpcWeb {

    /** The path prefix before {@code /package.Service/Method}. */
    public static final String PATH = "/internal/grpc";

    public static final String CONTENT_TYPE = "application/grpc-web+proto";

    /** The header that carries the caller's timeout. */
    public static final String TIMEOUT = "grpc-timeout";

    private static final int TRAILERS = 0x80;
    private static final int HEAD_BYTES = 5;
    private static final long MILLIS_MAX = 99_999_999; // the protocol allows eight digits

    private GrpcWeb() {}

    /**
     * One frame of a body.
     *
     * @param trailers true for the trailers, false for a message
     */
    public record Frame(boolean trailers, byte[] bytes) {

        public static Frame message(byte[] bytes) {
            return new Frame(false, bytes);
        }

        /**
         * Returns the trailers frame for a call's status. Only binary trailers are included; the
         * Lynse error is one of them.
         */
        public static Frame end(Status status, @Nullable Metadata trailers) {
            var text =
                    new StringBuilder("grpc-status:")
                            .append(status.getCode().value())
                            .append("\r\n");
            if (status.getDescription() != null) {
                text.append("grpc-message:")
                        .append(escaped(status.getDescription()))
                        .append("\r\n");
            }
            if (trailers != null) {
                for (String name : trailers.keys()) {
                    byte[] value =
                            name.endsWith(Metadata.BINARY_HEADER_SUFFIX)
                                    ? trailers.get(binary(name))
                                    : null;
                    if (value != null) {
                        text.append(name)
                                .append(':')
                                .append(Base64.getEncoder().encodeToString(value))
                                .append("\r\n");
                    }
                }
            }
            return new Frame(true, text.toString().getBytes(StandardCharsets.US_ASCII));
        }

        /**
         * Reads the next frame, or returns null at the end of the body.
         *
         * @throws IOException if the frame is truncated, malformed, or larger than {@code bytesMax}
         */
        public static @Nullable Frame read(InputStream body, int bytesMax) throws IOException {
            int flags = body.read();
            if (flags < 0) return null;
            if (flags != 0 && flags != TRAILERS) {
                throw new IOException("invalid gRPC-Web frame flags: " + flags);
            }
            int length = new DataInputStream(body).readInt();
            if (length < 0 || length > bytesMax) {
                throw new FrameTooLargeException(Integer.toUnsignedLong(length), bytesMax);
            }
            byte[] bytes = body.readNBytes(length);
            if (bytes.length < length) {
                throw new EOFException("the body ends " + (length - bytes.length) + " bytes early");
            }
            return new Frame(flags == TRAILERS, bytes);
        }

        public byte[] head() {
            return ByteBuffer.allocate(HEAD_BYTES)
                    .put((byte) (trailers ? TRAILERS : 0))
                    .putInt(bytes.length)
                    .array();
        }

        public void write(OutputStream body) throws IOException {
            body.write(head());
            body.write(bytes);
        }

        /**
         * Parses this trailers frame into the call's status.
         *
         * @throws IOException if the trailers are malformed
         */
        public StatusException parseStatus() throws IOException {
            Status status = null;
            String message = null;
            var binaryTrailers = new Metadata();
            try {
                for (String line : new String(bytes, StandardCharsets.US_ASCII).split("\r\n")) {
                    int colon = line.indexOf(':');
                    if (colon < 0) throw new IOException("malformed trailer line: " + line);
                    String name = line.substring(0, colon);
                    String value = line.substring(colon + 1).strip();
                    if (name.equals("grpc-status")) {
                        status = Status.fromCodeValue(Integer.parseInt(value));
                    } else if (name.equals("grpc-message")) {
                        message =
                                URLDecoder.decode(
                                        value.replace("+", "%2B"), StandardCharsets.UTF_8);
                    } else if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                        binaryTrailers.put(binary(name), Base64.getDecoder().decode(value));
                    }
                }
            } catch (IllegalArgumentException malformed) {
                throw new IOException("malformed gRPC-Web trailers", malformed);
            }
            if (status == null) throw new IOException("the trailers have no grpc-status");
            return status.withDescription(message).asException(binaryTrailers);
        }
    }

    /**
     * Formats a {@link #TIMEOUT} value. It is rounded up, because a call with a zero timeout would
     * be rejected immediately.
     */
    public static String timeout(Duration remaining) {
        return Math.min(MILLIS_MAX, remaining.plusNanos(999_999).toMillis()) + "m";
    }

    /**
     * Parses a {@link #TIMEOUT} value.
     *
     * @throws IllegalArgumentException if the value is malformed
     */
    public static Duration timeout(String header) {
        if (!header.matches("[0-9]{1,8}[HMSmun]")) {
            throw new IllegalArgumentException(
                    "expected up to eight digits and a unit, such as 5000m for five seconds: "
                            + header);
        }
        long count = Long.parseLong(header.substring(0, header.length() - 1));
        return switch (header.charAt(header.length() - 1)) {
            case 'H' -> Duration.ofHours(count);
            case 'M' -> Duration.ofMinutes(count);
            case 'S' -> Duration.ofSeconds(count);
            case 'm' -> Duration.ofMillis(count);
            case 'u' -> Duration.ofNanos(1000 * count);
            default -> Duration.ofNanos(count);
        };
    }

    private static Metadata.Key<byte[]> binary(String name) {
        return Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER);
    }

    /**
     * Percent-encodes a status message. Printable ASCII is kept, so that the message stays
     * readable.
     */
    private static String escaped(String text) {
        var out = new StringBuilder(text.length());
        for (byte next : text.getBytes(StandardCharsets.UTF_8)) {
            if (next >= ' ' && next <= '~' && next != '%') {
                out.append((char) next);
            } else {
                out.append(String.format("%%%02X", next));
            }
        }
        return out.toString();
    }
}
