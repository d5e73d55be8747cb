package io.lynse.http.tomcat;

import jakarta.servlet.ServletConnection;

import org.apache.tomcat.util.net.SocketWrapperBase;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/** An HTTP/2 connection as its requests see it, with the streams that the client has reset. */
final class Http2Connection implements ServletConnection {

    /** Several times the number of streams that a connection can have open. */
    private static final int RESETS_MAX = 2048;

    private final SocketWrapperBase<?> socket;
    private final ServletConnection description;
    private final SequencedSet<Integer> latestResets = new LinkedHashSet<>();

    Http2Connection(SocketWrapperBase<?> socket, ServletConnection description) {
        this.socket = socket;
        this.description = description;
    }

    synchronized void recordReset(int stream) {
        latestResets.add(stream);
        if (latestResets.size() > RESETS_MAX) latestResets.removeFirst();
    }

    /** Returns whether the client has cancelled the stream or closed the connection. */
    synchronized boolean hasEnded(int stream) {
        return socket.isClosed() || latestResets.contains(stream);
    }

    @Override
    public String getConnectionId() {
        return description.getConnectionId();
    }

    @Override
    public String getProtocol() {
        return description.getProtocol();
    }

    @Override
    public String getProtocolConnectionId() {
        return description.getProtocolConnectionId();
    }

    @Override
    public boolean isSecure() {
        return description.isSecure();
    }
}
