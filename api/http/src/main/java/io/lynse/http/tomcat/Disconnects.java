package io.lynse.http.tomcat;

import jakarta.servlet.ServletRequest;

import org.apache.coyote.Request;
import org.apache.tomcat.util.net.SocketWrapperBase;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/**
 * Detects that a client has given up while its request is being served. The servlet API reports
 * that only when a write fails.
 */
public final class Disconnects {

    /** The request attribute that holds the check of an HTTP/1.1 request. */
    private static final String ATTRIBUTE = Disconnects.class.getName();

    private Disconnects() {}

    /**
     * Returns a check that does not block. Another thread may run it, but only while the request is
     * being served.
     */
    public static BooleanSupplier of(ServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof BooleanSupplier check) return check;
        if (request.getServletConnection() instanceof Http2Connection connection) {
            int stream = Integer.parseInt(request.getProtocolRequestId());
            return () -> connection.hasEnded(stream);
        }
        return () -> false;
    }

    static void attach(Request request, SocketWrapperBase<?> socket) {
        request.setAttribute(ATTRIBUTE, (BooleanSupplier) () -> hasEnded(request, socket));
    }

    /**
     * The request's thread does not read from the socket after the end of the body, so another
     * thread can. The bytes of a pipelined request return to the socket's buffer.
     */
    private static boolean hasEnded(Request request, SocketWrapperBase<?> socket) {
        if (!request.isFinished()) return false;
        try {
            var next = new byte[1];
            int read = socket.read(false, next, 0, 1);
            if (read > 0) socket.unRead(ByteBuffer.wrap(next));
            return read < 0;
        } catch (IOException reset) {
            return true;
        }
    }
}
