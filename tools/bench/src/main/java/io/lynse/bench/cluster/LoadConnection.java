package io.lynse.bench.cluster;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Timer;
import java.util.TimerTask;

/**
 * A minimal HTTP client for one thread. It reconnects when the server closes the connection after a
 * response, as an HTTP/1.0 server does.
 *
 * <p>The channel is blocking and has no socket timeout, so a typical exchange costs one write and
 * one read system call. A timer enforces the timeout by closing the channel.
 */
final class LoadConnection implements AutoCloseable {

    private static final Timer TIMEOUTS = new Timer("bench-timeouts", true);
    private static final int TIMEOUT_CHECK_MILLIS = 250;
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final int BODY_BYTES_MAX = 16 << 20;
    private static final int LINE_BYTES_MAX = 8_192;

    private final LoadTarget target;
    private final ByteBuffer input = ByteBuffer.allocateDirect(1 << 16).limit(0);
    private final byte[] line = new byte[LINE_BYTES_MAX];
    private final TimerTask timeoutCheck;
    private byte[] body = new byte[4_096];
    private int bodyLength;

    private volatile @Nullable SocketChannel channel;
    private volatile long startNanos;
    private volatile boolean inFlight;

    LoadConnection(LoadTarget target) {
        this.target = target;
        timeoutCheck =
                new TimerTask() {
                    @Override
                    public void run() {
                        if (timedOut()) disconnect();
                    }
                };
        TIMEOUTS.schedule(timeoutCheck, TIMEOUT_CHECK_MILLIS, TIMEOUT_CHECK_MILLIS);
    }

    /** Sends a request, reads the whole response, and returns its status code. */
    int exchange(ByteBuffer request) throws IOException {
        startNanos = System.nanoTime();
        inFlight = true;
        try {
            SocketChannel open = connect();
            for (ByteBuffer unsent = request.duplicate(); unsent.hasRemaining(); )
                open.write(unsent);
            return readResponse(open);
        } catch (IOException failure) {
            disconnect();
            if (!timedOut()) throw failure;
            throw new SocketTimeoutException(
                    "no response within " + target.timeout().toSeconds() + " s");
        } finally {
            inFlight = false;
        }
    }

    /** Returns a copy of the last response's body. */
    byte[] body() {
        return Arrays.copyOf(body, bodyLength);
    }

    /** Returns the start of the last response's body as one line, for an error message. */
    String bodyExcerpt() {
        return new String(body, 0, Math.min(bodyLength, 300), StandardCharsets.UTF_8)
                .replaceAll("\\p{Cntrl}+", " ");
    }

    @Override
    public void close() {
        timeoutCheck.cancel();
        disconnect();
    }

    private boolean timedOut() {
        return inFlight && System.nanoTime() - startNanos > target.timeout().toNanos();
    }

    private SocketChannel connect() throws IOException {
        SocketChannel open = channel;
        if (open != null) return open;
        if (target.address().isUnresolved()) throw new UnknownHostException("unknown host");
        open = SocketChannel.open();
        channel = open;
        open.setOption(StandardSocketOptions.TCP_NODELAY, true);
        open.socket().connect(target.address(), CONNECT_TIMEOUT_MILLIS);
        input.limit(0);
        return open;
    }

    private void disconnect() {
        SocketChannel open = channel;
        channel = null;
        try {
            if (open != null) open.close();
        } catch (IOException ignored) {
            // The channel is not used again.
        }
    }

    private int readResponse(SocketChannel open) throws IOException {
        int length = readLine(open);
        if (length < 12 || !matches("http/1.", 0, length)) {
            throw new ProtocolException("the response is not HTTP/1");
        }
        int status = number(9, 12, 10);
        boolean keepAlive = line[7] == '1';
        boolean chunked = false;
        int contentLength = status == 204 ? 0 : -1;
        while ((length = readLine(open)) > 0) {
            if (matches("content-length:", 0, length)) {
                contentLength = number("content-length:".length(), length, 10);
            } else if (matches("transfer-encoding:", 0, length)) {
                chunked = true;
            } else if (matches("connection:", 0, length)) {
                keepAlive = !matches("close", length - "close".length(), length);
            }
        }
        bodyLength = 0;
        if (chunked) {
            readChunks(open);
        } else if (contentLength >= 0) {
            readBody(open, contentLength);
        } else {
            keepAlive = false;
            while (fill(open)) readBody(open, input.remaining());
        }
        if (!keepAlive) disconnect();
        return status;
    }

    private void readChunks(SocketChannel open) throws IOException {
        int size;
        while ((size = number(0, readLine(open), 16)) > 0) {
            readBody(open, size);
            readLine(open);
        }
        while (readLine(open) > 0) {
            // Trailers are ignored.
        }
    }

    private void readBody(SocketChannel open, int bytes) throws IOException {
        int end = bodyLength + bytes;
        if (end > BODY_BYTES_MAX) throw new ProtocolException("the response exceeds 16 MiB");
        if (end > body.length) body = Arrays.copyOf(body, 2 * end);
        while (bodyLength < end) {
            requireInput(open);
            int count = Math.min(end - bodyLength, input.remaining());
            input.get(body, bodyLength, count);
            bodyLength += count;
        }
    }

    /** Reads a line into {@link #line} and returns its length without the line break. */
    private int readLine(SocketChannel open) throws IOException {
        for (int length = 0; length < line.length; ) {
            requireInput(open);
            byte next = input.get();
            if (next == '\n') return length;
            if (next != '\r') line[length++] = next;
        }
        throw new ProtocolException("a response header exceeds " + LINE_BYTES_MAX + " bytes");
    }

    private void requireInput(SocketChannel open) throws IOException {
        if (!fill(open)) throw new EOFException("the server closed the connection");
    }

    /** Returns false at the end of the stream. */
    private boolean fill(SocketChannel open) throws IOException {
        if (input.hasRemaining()) return true;
        int count = open.read(input.clear());
        input.flip();
        return count > 0;
    }

    private boolean matches(String lowerCase, int from, int lineLength) {
        if (from + lowerCase.length() > lineLength) return false;
        for (int i = 0; i < lowerCase.length(); i++) {
            if ((line[from + i] | 0x20) != lowerCase.charAt(i)) return false;
        }
        return true;
    }

    private int number(int from, int to, int radix) throws ProtocolException {
        int value = 0;
        for (int i = from; i < to && line[i] != ';'; i++) {
            if (line[i] == ' ') continue;
            int digit = Character.digit(line[i], radix);
            if (digit < 0 || value > BODY_BYTES_MAX) {
                throw new ProtocolException("the response has an invalid status or length");
            }
            value = value * radix + digit;
        }
        return value;
    }
}
