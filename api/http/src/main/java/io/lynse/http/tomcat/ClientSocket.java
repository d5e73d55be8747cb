package io.lynse.http.tomcat;

import jakarta.servlet.ServletRequest;

import org.apache.tomcat.util.net.SocketWrapperBase;

import java.io.IOException;

/**
 * The connection of a request with a long-lived response. The servlet API reports a disconnect only
 * when a write fails, and cannot end a blocked write.
 */
public final class ClientSocket {

    /** The request attribute that holds Tomcat's socket. */
    static final String ATTRIBUTE = ClientSocket.class.getName();

    private final SocketWrapperBase<?> socket;
    private final Thread requestThread = Thread.currentThread();

    private ClientSocket(SocketWrapperBase<?> socket) {
        this.socket = socket;
    }

    /** Returns the connection of a request that the calling thread serves. */
    public static ClientSocket of(ServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof SocketWrapperBase<?> socket) {
            return new ClientSocket(socket);
        }
        throw new IllegalStateException("the request did not arrive through ApiProtocol");
    }

    /**
     * Returns, without blocking, whether the connection has ended. A pipelined request also ends
     * the connection, because this check consumes one of its bytes. Only the request's thread may
     * call this method.
     */
    public boolean hasEnded() {
        try {
            if (socket.read(false, new byte[1], 0, 1) == 0) return false;
        } catch (IOException closed) {
            // Tomcat reports the end of the stream as an exception.
        }
        socket.close();
        return true;
    }

    /** Closes the connection, and makes a blocked write fail. Any thread may call this method. */
    public void abort() {
        socket.close();
        requestThread.interrupt();
    }
}
