package io.lynse.wire;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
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
import org.jspecify.annotations.Nullable;

/**
 * gRPC's calls in bodies of HTTP/1.1, for where gRPC's own port cannot be reached: the frames and names of gRPC-Web (PROTOCOL-WEB.md of
 * gRPC). A request's body is its messages, an answer's is its messages and then the trailers, which say how the call ended.
 *
 * <pre>{@code
 * frame := flags (1 byte: 0 a message, 0x80 the trailers), length (4 bytes, big-endian), that many bytes
 * }</pre>
 */
public final class GrpcWeb {

    /** Before {@code /package.Service/Method}. */
    public static final String PATH = "/internal/grpc";

    public static final String CONTENT_TYPE = "application/grpc-web+proto";

    /** Header that says how long the caller waits. */
    public static final String TIMEOUT = "grpc-timeout";

    /** As for gRPC itself (shard.proto). */
    public static final int MESSAGE_BYTES_MAX = 4 << 20;

    private static final int TRAILERS = 0x80;
    private static final int HEAD_BYTES = 5;
    private static final long MILLIS_MAX = 99_999_999; // eight digits, by the protocol

    private GrpcWeb() {}

    /** @param trailers whether these are the trailers, and not a message */
    public record Frame(boolean trailers, byte[] bytes) {

        public static Frame message(byte[] bytes) {
            return new Frame(false, bytes);
        }

        /** How a call ended. Of the trailers those in bytes go along: our errors are one. */
        public static Frame end(Status status, @Nullable Metadata trailers) {
            var text = new StringBuilder("grpc-status:").append(status.getCode().value()).append("\r\n");
            if (status.getDescription() != null) text.append("grpc-message:").append(escaped(status.getDescription())).append("\r\n");
            if (trailers != null) {
                for (String name : trailers.keys()) {
                    byte[] value = name.endsWith(Metadata.BINARY_HEADER_SUFFIX) ? trailers.get(binary(name)) : null;
                    if (value != null) text.append(name).append(':').append(Base64.getEncoder().encodeToString(value)).append("\r\n");
                }
            }
            return new Frame(true, text.toString().getBytes(StandardCharsets.US_ASCII));
        }

        /** The next frame; null: there is none. @throws IOException if the body ends inside one, or it is none, or a message above {@code bytesMax} */
        public static @Nullable Frame read(InputStream body, int bytesMax) throws IOException {
            int flags = body.read();
            if (flags < 0) return null;
            if (flags != 0 && flags != TRAILERS) throw new IOException("a frame cannot begin with " + flags);
            int length = new DataInputStream(body).readInt();
            if (length < 0 || length > bytesMax) throw new FrameTooLargeException(Integer.toUnsignedLong(length), bytesMax);
            byte[] bytes = body.readNBytes(length);
            if (bytes.length < length) throw new EOFException("the body ends " + (length - bytes.length) + " bytes early");
            return new Frame(flags == TRAILERS, bytes);
        }

        public byte[] head() {
            return ByteBuffer.allocate(HEAD_BYTES).put((byte) (trailers ? TRAILERS : 0)).putInt(bytes.length).array();
        }

        public void write(OutputStream body) throws IOException {
            body.write(head());
            body.write(bytes);
        }

        /** What the trailers say. @throws IOException if they make no sense */
        public StatusException ended() throws IOException {
            Status status = null;
            String message = null;
            var more = new Metadata();
            try {
                for (String line : new String(bytes, StandardCharsets.US_ASCII).split("\r\n")) {
                    int colon = line.indexOf(':');
                    if (colon < 0) throw new IOException("no trailer: " + line);
                    String name = line.substring(0, colon);
                    String value = line.substring(colon + 1).strip();
                    if (name.equals("grpc-status")) status = Status.fromCodeValue(Integer.parseInt(value));
                    else if (name.equals("grpc-message")) message = URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
                    else if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) more.put(binary(name), Base64.getDecoder().decode(value));
                }
            } catch (IllegalArgumentException garbled) {
                throw new IOException("trailers that cannot be read", garbled);
            }
            if (status == null) throw new IOException("trailers without a status");
            return status.withDescription(message).asException(more);
        }
    }

    /** For {@link #TIMEOUT}: rounded up, because a call without time is refused before it is made. */
    public static String timeout(Duration left) {
        return Math.min(MILLIS_MAX, left.plusNanos(999_999).toMillis()) + "m";
    }

    /** @throws IllegalArgumentException saying what was expected */
    public static Duration timeout(String header) {
        if (!header.matches("[0-9]{1,8}[HMSmun]")) throw new IllegalArgumentException("up to eight digits and a unit, such as 5000m for five seconds: " + header);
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

    /** Printable ASCII stays as it is, so that people can read it too. */
    private static String escaped(String text) {
        var out = new StringBuilder(text.length());
        for (byte next : text.getBytes(StandardCharsets.UTF_8)) {
            if (next >= ' ' && next <= '~' && next != '%') out.append((char) next);
            else out.append(String.format("%%%02X", next));
        }
        return out.toString();
    }
}
