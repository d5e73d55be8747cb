package io.lynse.http.tomcat;

import jakarta.servlet.ServletConnection;

import org.apache.coyote.Adapter;
import org.apache.coyote.Request;
import org.apache.coyote.http11.upgrade.InternalHttpUpgradeHandler;
import org.apache.coyote.http2.Http2AsyncUpgradeHandler;
import org.apache.coyote.http2.Http2Protocol;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;

import java.time.Duration;

/** HTTP/2 with the limits and timeouts that gRPC clients need. */
final class GrpcProtocol extends Http2Protocol {
    private static final int CALLS_PER_CONNECTION_MAX = 256;

    /** Tomcat allocates twice the window for each call, so a larger one would slow small calls. */
    private static final int WINDOW_BYTES = 128 * 1024;

    /** gRPC clients close an idle connection themselves after 30 minutes. */
    private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);

    /** How long a call may wait for the next bytes, or for the client to accept them. */
    private static final Duration IO_TIMEOUT = Duration.ofSeconds(60);

    GrpcProtocol() {
        setMaxConcurrentStreams(CALLS_PER_CONNECTION_MAX);
        // The unread data of a queued call would block the window of the whole connection.
        setMaxConcurrentStreamExecution(CALLS_PER_CONNECTION_MAX);
        setInitialWindowSize(WINDOW_BYTES);
        setKeepAliveTimeout(IDLE_TIMEOUT.toMillis());
        setReadTimeout(IO_TIMEOUT.toMillis());
        setWriteTimeout(IO_TIMEOUT.toMillis());
        setStreamReadTimeout(IO_TIMEOUT.toMillis());
        setStreamWriteTimeout(IO_TIMEOUT.toMillis());
        // Pings, small frames and cancelled calls are normal in gRPC. With its defaults, Tomcat
        // counts them as overhead and closes the connection.
        setOverheadCountFactor(0);
        setOverheadResetFactor(0);
        setOverheadDataThreshold(0);
        setOverheadWindowUpdateThreshold(0);
        setInitiatePingDisabled(true);
        setAllowSchemeMismatch(true); // A proxy may have terminated TLS.
    }

    @Override
    public InternalHttpUpgradeHandler getInternalUpgradeHandler(
            SocketWrapperBase<?> socket, Adapter adapter, @Nullable Request upgraded) {
        return new Connection(this, adapter, upgraded, socket);
    }

    /**
     * A connection that accepts more streams than it advertises.
     *
     * <p>Tomcat sends the trailers of a call before it stops counting the stream. A client at the
     * advertised limit starts its next call as soon as it receives those trailers, and Tomcat would
     * refuse that call. Tomcat has one setting for both limits, so the count starts below zero.
     */
    private static final class Connection extends Http2AsyncUpgradeHandler {
        private static final int CLOSING_STREAMS_MAX = CALLS_PER_CONNECTION_MAX;

        private final Http2Connection view;

        Connection(
                Http2Protocol protocol,
                Adapter adapter,
                @Nullable Request upgraded,
                SocketWrapperBase<?> socket) {
            super(protocol, adapter, upgraded, socket);
            activeRemoteStreamCount.addAndGet(-CLOSING_STREAMS_MAX);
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
            try {
                super.reset(stream, errorCode);
            } catch (Exception protocolError) {
                Connection.<RuntimeException>rethrow(protocolError);
            }
        }

        /** Tomcat's checked exception is not public, so an override cannot declare it. */
        @SuppressWarnings("unchecked")
        private static <E extends Exception> void rethrow(Exception failure) throws E {
            throw (E) failure;
        }

        /** The idle timeout starts when the actual count reaches zero. */
        @Override
        protected void setConnectionTimeoutForStreamCount(int streamCount) {
            super.setConnectionTimeoutForStreamCount(streamCount + CLOSING_STREAMS_MAX);
        }
    }
}
