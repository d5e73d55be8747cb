package io.lynse.http.tomcat;

import io.lynse.compute.TimeSlice;
import io.lynse.memory.MemoryBudget;

import org.apache.coyote.Processor;
import org.apache.coyote.Request;
import org.apache.coyote.UpgradeToken;
import org.apache.tomcat.util.http.parser.HttpParser;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.SSLSupport;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Accepts query strings that are larger than Tomcat's header buffer.
 *
 * <p>A binary search has its filter in the URL, which can take megabytes. Tomcat allocates its
 * whole header limit for every request in progress, so that limit must stay small. This processor
 * reads each request into Tomcat's buffer up to the end of the query string, before Tomcat parses
 * it. It moves a long query into a {@link LongQuery}, whose memory grows with the bytes received
 * and is bounded for the whole process. Tomcat then parses and validates the remaining bytes as
 * usual. An idle connection has no processor, and so holds none of this memory.
 */
final class LongQueryProcessor implements Processor {

    /**
     * A query that ends within this many bytes from the start of the request stays in Tomcat's
     * buffer.
     */
    private static final int INLINE_BYTES_MAX = 2048;

    /**
     * A rejected query is read up to this length, so that the client can finish sending and read
     * the error.
     */
    private static final long DISCARDED_BYTES_MAX = 64 << 20;

    private final ApiProtocol protocol;
    private final SingleRequestProcessor tomcat;
    private final MemoryBudget budget;
    private @Nullable LongQuery query;

    /** Whether Tomcat has begun to parse the current request. */
    private boolean delegated;

    LongQueryProcessor(ApiProtocol protocol, SingleRequestProcessor tomcat, MemoryBudget budget) {
        this.protocol = protocol;
        this.tomcat = tomcat;
        this.budget = budget;
    }

    @Override
    public SocketState process(SocketWrapperBase<?> socket, SocketEvent event) throws IOException {
        if (event != SocketEvent.OPEN_READ) return tomcat.process(socket, event);
        var slice = new TimeSlice(System::nanoTime);
        while (true) {
            if (!delegated) {
                if (!readThroughQuery(socket)) {
                    // LONG keeps this processor attached to the connection. OPEN returns it to the
                    // pool.
                    return buffer(socket).hasRemaining() ? SocketState.LONG : SocketState.OPEN;
                }
                slice.pauseIfExpired();
                delegate(socket);
            }
            SocketState state = tomcat.process(socket, event);
            if (state != SocketState.OPEN) return state;
            endRequest();
            socket.setReadTimeout(protocol.getKeepAliveTimeout());
        }
    }

    /**
     * Reads without blocking. Returns false if more bytes must arrive before Tomcat can take over.
     */
    private boolean readThroughQuery(SocketWrapperBase<?> socket) throws IOException {
        while (true) {
            ByteBuffer buffer = buffer(socket);
            if (buffer.hasRemaining()) socket.setReadTimeout(protocol.getConnectionTimeout());
            if (extractQuery(buffer)) return true;
            int read =
                    socket.read(
                            false,
                            array(buffer),
                            buffer.limit(),
                            buffer.capacity() - buffer.limit());
            if (read == 0) return false;
            if (read < 0) return true; // Tomcat handles the end of the stream.
            buffer.limit(buffer.limit() + read);
        }
    }

    /**
     * Moves the bytes of a long query out of the buffer. Returns true if no more bytes of a query
     * can follow.
     */
    private boolean extractQuery(ByteBuffer buffer) {
        byte[] bytes = array(buffer);
        int limit = buffer.limit();
        int start = 0;
        while (start < limit && (bytes[start] == '\r' || bytes[start] == '\n')) start++;
        if (start == limit) {
            buffer.limit(0); // Blank lines between requests leave the connection idle.
            return false;
        }
        // A control or non-ASCII byte ends the request line, or shows that the client does not
        // speak HTTP.
        while (start < limit && bytes[start] != '?' && bytes[start] >= ' ') start++;
        if (start >= INLINE_BYTES_MAX) return true;
        if (start == limit) return false;
        if (bytes[start++] != '?') return true;

        HttpParser syntax = protocol.getHttpParser();
        int end = start;
        while (end < limit && syntax.isQueryRelaxed(bytes[end])) end++;
        if (query == null) {
            if (end <= INLINE_BYTES_MAX) return end < limit;
            query = new LongQuery(budget);
        }
        query.append(bytes, start, end - start);
        System.arraycopy(bytes, end, bytes, start, limit - end);
        buffer.limit(limit - (end - start));
        return end < limit || query.length() > DISCARDED_BYTES_MAX;
    }

    /**
     * Returns Tomcat's buffer, enlarged to the size that Tomcat requires. Tomcat would discard a
     * smaller one.
     */
    private ByteBuffer buffer(SocketWrapperBase<?> socket) {
        int size =
                protocol.getMaxHttpRequestHeaderSize()
                        + socket.getSocketBufferHandler().getReadBuffer().capacity();
        ByteBuffer current = tomcat.input().getByteBuffer();
        if (current != null && current.capacity() >= size) return current;
        ByteBuffer larger = ByteBuffer.allocate(size);
        if (current != null) larger.put(current);
        tomcat.input().setByteBuffer(larger.flip());
        return larger;
    }

    @SuppressWarnings("ByteBufferBackingArray") // The buffer always comes from ByteBuffer.allocate.
    private static byte[] array(ByteBuffer buffer) {
        return buffer.array();
    }

    private void delegate(SocketWrapperBase<?> socket) {
        buffer(socket); // A TLS read may have enlarged the socket's read buffer.
        delegated = true;
        if (query == null) return;
        tomcat.setLongQuery(query.text());
        if (query.rejection() != null) {
            getRequest().setAttribute(JsonErrorValve.REJECTION, query.rejection());
        }
    }

    private void endRequest() {
        delegated = false;
        if (query == null) return;
        tomcat.setLongQuery(null);
        query.close();
        query = null;
    }

    @Override
    public void recycle() {
        endRequest();
        tomcat.recycle();
    }

    @Override
    public Request getRequest() {
        return tomcat.getRequest();
    }

    @Override
    public UpgradeToken getUpgradeToken() {
        return tomcat.getUpgradeToken();
    }

    @Override
    public boolean isUpgrade() {
        return tomcat.isUpgrade();
    }

    @Override
    public boolean isAsync() {
        return tomcat.isAsync();
    }

    @Override
    public void timeoutAsync(long now) {
        tomcat.timeoutAsync(now);
    }

    @Override
    public boolean checkAsyncTimeoutGeneration() {
        return tomcat.checkAsyncTimeoutGeneration();
    }

    @Override
    public void setSslSupport(SSLSupport sslSupport) {
        tomcat.setSslSupport(sslSupport);
    }

    @Override
    public ByteBuffer getLeftoverInput() {
        return tomcat.getLeftoverInput();
    }

    @Override
    public void pause() {
        tomcat.pause();
    }
}
