package io.lynse.http.tomcat;

import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;

import jakarta.servlet.ServletConnection;

import org.apache.coyote.Adapter;
import org.apache.coyote.Request;
import org.apache.coyote.Response;
import org.apache.coyote.http11.upgrade.InternalHttpUpgradeHandler;
import org.apache.coyote.http2.Http2AsyncUpgradeHandler;
import org.apache.coyote.http2.Http2Protocol;
import org.apache.tomcat.util.http.MimeHeaders;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;

/**
 * HTTP/2 with the limits and timeouts that gRPC clients need.
 *
 * <p>Tomcat keeps an overhead count for each connection, and closes the connection when the count
 * is above zero. The start of a call and each data frame lower it by 20, so a completed call earns
 * at least 60. Pings, small frames and cancelled calls raise it. They are normal in gRPC, so a
 * connection starts with a large credit, and only the smallest frames count.
 */
final class GrpcProtocol extends Http2Protocol {
    private static final int CALLS_PER_CONNECTION_MAX = 256;

    /** Tomcat allocates twice the window for each call, so a larger one would slow small calls. */
    private static final int WINDOW_BYTES = 128 * 1024;

    /** gRPC clients close an idle connection themselves after 30 minutes. */
    private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);

    /** How long a call may wait for the next bytes, or for the client to accept them. */
    private static final Duration IO_TIMEOUT = Duration.ofSeconds(60);

    private static final int INITIAL_CREDIT = 100_000;

    /** The cost of a reset, a ping, a setting, a priority, a refused stream or an unknown frame. */
    private static final int CONTROL_FRAME_COST = 10;

    /**
     * The additional cost of the reset that cancels a running call. Other resets are cheap, because
     * a client also answers each late frame of a cancelled call with one.
     */
    private static final int CANCELLATION_COST = 60;

    /**
     * Tomcat divides this by the frame's size. The 5-byte prefix of a message costs less than it
     * earns.
     */
    private static final int EMPTY_DATA_COST = 64;

    /** Tomcat divides this by the increment. */
    private static final int SMALLEST_WINDOW_UPDATE_COST = 16;

    private final MemoryBudget buffers;

    /**
     * Creates the protocol.
     *
     * @param buffers limits the buffers of the calls of all connections
     */
    GrpcProtocol(MemoryBudget buffers) {
        this.buffers = buffers;
        setMaxConcurrentStreams(CALLS_PER_CONNECTION_MAX);
        // The unread data of a queued call would block the window of the whole connection.
        setMaxConcurrentStreamExecution(CALLS_PER_CONNECTION_MAX);
        setInitialWindowSize(WINDOW_BYTES);
        setKeepAliveTimeout(IDLE_TIMEOUT.toMillis());
        setReadTimeout(IO_TIMEOUT.toMillis());
        setWriteTimeout(IO_TIMEOUT.toMillis());
        setStreamReadTimeout(IO_TIMEOUT.toMillis());
        setStreamWriteTimeout(IO_TIMEOUT.toMillis());
        setOverheadCountFactor(CONTROL_FRAME_COST);
        setOverheadResetFactor(CONTROL_FRAME_COST);
        setOverheadDataThreshold(EMPTY_DATA_COST);
        setOverheadWindowUpdateThreshold(SMALLEST_WINDOW_UPDATE_COST);
        setInitiatePingDisabled(true);
        setAllowSchemeMismatch(true); // A proxy may have terminated TLS.
    }

    @Override
    public InternalHttpUpgradeHandler getInternalUpgradeHandler(
            SocketWrapperBase<?> socket, Adapter adapter, @Nullable Request upgraded) {
        return new Connection(
                this, new UnfinishedCalls(adapter, buffers, 2L * WINDOW_BYTES), upgraded, socket);
    }

    /**
     * Gives a Trailers-Only response the status 200 that gRPC requires. Its handler has set 204, so
     * that the headers end the stream. This method is the only hook between Tomcat's reading of the
     * status and its writing of the headers.
     */
    @Override
    public boolean useCompression(Request request, Response response) {
        MimeHeaders headers = response.getMimeHeaders();
        if (headers.getValue("grpc-status") == null) return super.useCompression(request, response);
        headers.setValue(":status").setString("200");
        headers.setValue("content-type").setString(response.getContentType());
        return false;
    }

    /**
     * A connection that has overhead credit, and accepts more streams than it advertises.
     *
     * <p>Tomcat sends the trailers of a call before it stops counting the stream. A client at the
     * advertised limit starts its next call as soon as it receives those trailers, and Tomcat would
     * refuse that call. Tomcat has one setting for both limits, so the count starts below zero.
     */
    private static final class Connection extends Http2AsyncUpgradeHandler {
        private static final int CLOSING_STREAMS_MAX = CALLS_PER_CONNECTION_MAX;
        private static final int UNFINISHED_CALLS_MAX =
                CALLS_PER_CONNECTION_MAX + CLOSING_STREAMS_MAX;
        private static final Duration FREE_PING_INTERVAL = Duration.ofMillis(100);

        private final UnfinishedCalls calls;
        private volatile int lastStream;
        private volatile Deadline nextFreePing = Deadline.after(Duration.ZERO);

        private final Http2Connection view;

        Connection(
                Http2Protocol protocol,
                UnfinishedCalls calls,
                @Nullable Request upgraded,
                SocketWrapperBase<?> socket) {
            super(protocol, calls, upgraded, socket);
            this.calls = calls;
            activeRemoteStreamCount.addAndGet(-CLOSING_STREAMS_MAX);
            addOverhead(-INITIAL_CREDIT);
            view = new Http2Connection(socket, super.getServletConnection());
        }

        @Override
        public ServletConnection getServletConnection() {
            // Tomcat's constructor calls this method before the field is set.
            return view == null ? super.getServletConnection() : view;
        }

        @Override
        public void reset(int stream, long errorCode) {
            view.recordReset(stream);
            if (calls.cancel(stream)) addOverhead(CANCELLATION_COST);
            try {
                super.reset(stream, errorCode);
            } catch (Exception protocolError) {
                rethrow(protocolError);
            }
        }

        /**
         * The count does not decay with time, so keepalive pings alone would exhaust any credit.
         */
        @Override
        public void pingReceive(byte[] payload, boolean acknowledgement) throws IOException {
            if (!acknowledgement && nextFreePing.passed()) {
                nextFreePing = Deadline.after(FREE_PING_INTERVAL);
                addOverhead(-CONTROL_FRAME_COST);
            }
            super.pingReceive(payload, acknowledgement);
        }

        /**
         * Refuses a call while too many handlers run, or their buffers fill the budget. Tomcat
         * stops counting a cancelled call at once, but the call keeps its buffers until its handler
         * returns. A client that cancels faster than the handlers return would otherwise fill the
         * heap.
         */
        @Override
        public void headersEnd(int stream, boolean endOfStream) {
            boolean startsCall = stream > lastStream; // A request can also have trailers.
            // Tomcat responds with REFUSED_STREAM if its own count is above the limit.
            boolean refuses =
                    startsCall && (calls.count() >= UNFINISHED_CALLS_MAX || !calls.tryAdd(stream));
            int excess = refuses ? UNFINISHED_CALLS_MAX : 0;
            if (startsCall) lastStream = stream;
            activeRemoteStreamCount.addAndGet(excess);
            try {
                super.headersEnd(stream, endOfStream);
            } catch (Exception refused) {
                if (startsCall) calls.remove(stream);
                rethrow(refused);
            } finally {
                int streamCount = activeRemoteStreamCount.addAndGet(-excess);
                if (excess > 0) setConnectionTimeoutForStreamCount(streamCount);
            }
        }

        @Override
        public void destroy() {
            calls.clear();
            super.destroy();
        }

        /** Tomcat's Http2Exception is not public, so an override cannot declare it. */
        @SuppressWarnings("unchecked")
        private static <E extends Exception> void rethrow(Exception failure) throws E {
            throw (E) failure;
        }

        @Override
        public void onSwallowedUnknownFrame(int stream, int type, int flags, int bytes)
                throws IOException {
            addOverhead(CONTROL_FRAME_COST);
            super.onSwallowedUnknownFrame(stream, type, flags, bytes);
        }

        private void addOverhead(int cost) {
            increaseOverheadCount(null, cost); // Tomcat uses the frame type only in its trace log.
        }

        /** The idle timeout starts when the actual count reaches zero. */
        @Override
        protected void setConnectionTimeoutForStreamCount(int streamCount) {
            super.setConnectionTimeoutForStreamCount(streamCount + CLOSING_STREAMS_MAX);
        }
    }
}
