package io.lynse.http.grpc;

import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionEncoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;

import jakarta.servlet.FilterChain;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One HTTP/2 connection of a client. Its event loop only moves bytes, and each call runs on a
 * thread of its own.
 *
 * <p>This class uses Netty's codec instead of grpc-java's server. That server buffers a whole
 * message before a handler sees its length, and does not limit empty frames, pings or settings.
 */
final class GrpcConnection extends Http2ConnectionHandler {
    /** The window of a call's request, and later the two buffers of its response. */
    static final int BUFFER_BYTES_PER_CALL = 256 * 1024;

    /** Cancelled calls count until their handlers return. */
    private static final int UNFINISHED_CALLS_MAX = 512;

    /** It is refilled on receipt, so that a call that does not read cannot block the others. */
    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

    /** HTTP/2 adds 32 bytes to the size of each header. */
    private static final int HEADER_OVERHEAD_BYTES = 100 * 32;

    /** Flow control keeps the data of responses far below this limit. */
    private static final int UNSENT_BYTES_MAX = 512 * 1024;

    private static final long DRAIN_PING = 0x4C594E5345L;
    private static final Duration DRAIN_PING_TIMEOUT = Duration.ofSeconds(1);

    /** The user event that makes a connection complete its calls and close. */
    enum Event {
        DRAIN
    }

    /**
     * The limits of a connection.
     *
     * @param buffers limits the buffers of the calls of all connections
     * @param ioTimeout how long a call may wait for the next bytes, or for the client to accept
     *     them
     */
    record Limits(
            MemoryBudget buffers,
            int headerBytesMax,
            int callsMax,
            Duration idleTimeout,
            Duration ioTimeout) {
        /** gRPC clients close an idle connection themselves after 30 minutes. */
        Limits(MemoryBudget buffers, int headerBytesMax) {
            this(buffers, headerBytesMax, 256, Duration.ofHours(1), Duration.ofSeconds(60));
        }
    }

    private final Limits limits;
    private final CallRequest.Origin origin;
    private final FilterChain handler;
    private final Executor threads;
    private final FrameOverhead overhead;
    private final Http2Connection.PropertyKey callKey = connection().newKey();

    /** With one share per connection, the budget's headroom serves the quiet connections. */
    private final MemoryBudget.Share buffers;

    private final AtomicInteger unfinishedCalls = new AtomicInteger();

    /** These calls start after the current read, which usually also has their messages. */
    private final Queue<GrpcCall> received = new ArrayDeque<>();

    @SuppressWarnings("NullAway.Init")
    private ChannelHandlerContext context;

    private @Nullable Future<?> idleCheck;
    private long lastCallNanos = System.nanoTime();
    private boolean draining;
    private boolean closing;

    private GrpcConnection(
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder,
            FrameOverhead overhead,
            Limits limits,
            CallRequest.Origin origin,
            FilterChain handler,
            Executor threads) {
        super(
                decoder,
                encoder,
                new Http2Settings()
                        .maxConcurrentStreams(limits.callsMax())
                        .initialWindowSize(BUFFER_BYTES_PER_CALL)
                        .maxHeaderListSize(limits.headerBytesMax() + HEADER_OVERHEAD_BYTES));
        this.overhead = overhead;
        this.limits = limits;
        this.origin = origin;
        this.handler = handler;
        this.threads = threads;
        buffers = limits.buffers().share();
        gracefulShutdownTimeoutMillis(-1);
        decoder.frameListener(new Frames());
        connection()
                .addListener(
                        new Http2ConnectionAdapter() {
                            @Override
                            public void onStreamClosed(Http2Stream stream) {
                                GrpcCall call = stream.removeProperty(callKey);
                                if (call != null) call.onStreamClosed();
                                lastCallNanos = System.nanoTime();
                            }
                        });
    }

    static GrpcConnection create(
            Limits limits, CallRequest.Origin origin, FilterChain handler, Executor threads) {
        var state = new DefaultHttp2Connection(/* server= */ true);
        state.local().flowController(new DefaultHttp2LocalFlowController(state, 0.5f, true));
        state.remote()
                .flowController(
                        new DefaultHttp2RemoteFlowController(
                                state, new UniformStreamByteDistributor(state)));
        var overhead = new FrameOverhead();
        var headers =
                new DefaultHttp2HeadersDecoder(
                        true, true, limits.headerBytesMax() + HEADER_OVERHEAD_BYTES);
        var reader =
                new DefaultHttp2FrameReader(headers) {
                    @Override
                    public void readFrame(
                            ChannelHandlerContext context, ByteBuf in, Http2FrameListener decoder)
                            throws Http2Exception {
                        super.readFrame(context, in, overhead.countFramesOf(decoder));
                    }
                };
        var encoder = new DefaultHttp2ConnectionEncoder(state, new DefaultHttp2FrameWriter());
        var decoder = new DefaultHttp2ConnectionDecoder(state, encoder, reader);
        return new GrpcConnection(decoder, encoder, overhead, limits, origin, handler, threads);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        this.context = context;
        super.handlerAdded(context);
        decoder()
                .flowController()
                .incrementWindowSize(
                        connection().connectionStream(),
                        CONNECTION_WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
        Duration firstCheck = Collections.min(List.of(limits.ioTimeout(), limits.idleTimeout()));
        idleCheck = schedule(this::closeIfIdle, firstCheck);
    }

    private void closeIfIdle() {
        if (!decoder().prefaceReceived()) {
            var _ = context.close();
            return;
        }
        long idleNanos =
                connection().numActiveStreams() > 0 ? 0 : System.nanoTime() - lastCallNanos;
        Duration remaining = limits.idleTimeout().minusNanos(idleNanos);
        if (remaining.isPositive()) {
            idleCheck = schedule(this::closeIfIdle, remaining);
        } else {
            drain();
            // The client may not even read the GOAWAY.
            idleCheck = schedule(this::closeIfUnused, limits.ioTimeout());
        }
    }

    private void closeIfUnused() {
        if (connection().numActiveStreams() > 0) {
            idleCheck = schedule(this::closeIfUnused, limits.ioTimeout());
        } else {
            var _ = context.close();
        }
    }

    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int id,
                Http2Headers headers,
                int parent,
                short weight,
                boolean exclusive,
                int padding,
                boolean last)
                throws Http2Exception {
            Http2Stream stream = connection().stream(id);
            GrpcCall call = stream.getProperty(callKey);
            // The second block of a call has its trailers.
            if (call == null) call = admit(stream, headers);
            if (last) call.input.append(Unpooled.EMPTY_BUFFER, true);
        }

        @Override
        public int onDataRead(
                ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last) {
            GrpcCall call = connection().stream(id).getProperty(callKey);
            if (call == null) return data.readableBytes() + padding;
            call.input.append(data, last);
            return padding;
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext context, int id, long error) {
            overhead.countCancellation();
        }

        @Override
        public void onPingAckRead(ChannelHandlerContext context, long data) {
            if (draining && data == DRAIN_PING) closeAfterRunningCalls();
        }
    }

    private GrpcCall admit(Http2Stream stream, Http2Headers headers) throws Http2Exception {
        if (!isPrintable(headers.method()) || !isPrintable(headers.path())) {
            throw Http2Exception.streamError(
                    stream.id(), Http2Error.PROTOCOL_ERROR, "invalid method or path");
        }
        if (unfinishedCalls.get() >= UNFINISHED_CALLS_MAX || !tryReserveBuffers()) {
            throw Http2Exception.streamError(
                    stream.id(), Http2Error.REFUSED_STREAM, "too many unfinished calls");
        }
        unfinishedCalls.incrementAndGet();
        overhead.countUsefulFrame();
        var call = new GrpcCall(this, stream, headers);
        stream.setProperty(callKey, call);
        received.add(call);
        return call;
    }

    /** The method and the path appear in the audit log. */
    private static boolean isPrintable(@Nullable CharSequence text) {
        if (text == null || text.isEmpty()) return false;
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) <= ' ' || text.charAt(i) > '~') return false;
        }
        return true;
    }

    private boolean tryReserveBuffers() {
        try {
            buffers.grow(BUFFER_BYTES_PER_CALL);
            return true;
        } catch (LynseException full) {
            return false;
        }
    }

    /** Any thread may call this method. */
    void onCallFinished() {
        buffers.shrink(BUFFER_BYTES_PER_CALL);
        unfinishedCalls.decrementAndGet();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        startReceivedCalls();
        super.channelReadComplete(context);
        // A client that does not read must not make replies pile up. Netty's HTTP/2 handler always
        // requests the next read, so the connection cannot pause instead.
        if (context.channel().bytesBeforeWritable() > UNSENT_BYTES_MAX) {
            var _ = context.close();
        }
    }

    private void startReceivedCalls() {
        while (!received.isEmpty()) {
            GrpcCall call = received.remove();
            if (call.input.isCancelled()) call.release();
            else threads.execute(() -> call.serve(origin, handler));
        }
    }

    Duration ioTimeout() {
        return limits.ioTimeout();
    }

    /** Lets the client send further bytes of a request. Any thread may call this method. */
    void acknowledge(Http2Stream stream, int bytes) {
        runLater(() -> {
            try {
                if (decoder().flowController().consumeBytes(stream, bytes)) flush(context);
            } catch (Http2Exception failed) {
                onError(context, true, failed);
            }
        });
    }

    /**
     * Sends a part of a response. Any thread may call this method.
     *
     * @param written is completed with whether the socket has accepted the part
     */
    void send(Http2Stream stream, CallResponse.Part part, CompletableFuture<Boolean> written) {
        context.executor().execute(() -> write(stream, part, written));
    }

    private void write(
            Http2Stream stream, CallResponse.Part part, CompletableFuture<Boolean> written) {
        if (stream.state() == Http2Stream.State.CLOSED || stream.isResetSent()) {
            written.complete(false);
            return;
        }
        overhead.countUsefulFrame();
        ChannelFuture result = writeFrames(stream.id(), part);
        flush(context);
        if (result.isDone()) {
            onWritten(stream, part, written, result.isSuccess());
            return;
        }
        Future<?> timeout = schedule(() -> reset(stream, Http2Error.CANCEL), limits.ioTimeout());
        var _ =
                result.addListener(done -> {
                    timeout.cancel(false);
                    onWritten(stream, part, written, done.isSuccess());
                });
    }

    /** A response without data and trailers is one header block, which gRPC calls Trailers-Only. */
    private ChannelFuture writeFrames(int id, CallResponse.Part part) {
        Http2Headers trailers = part.trailers();
        boolean endsEarly = part.isLast() && trailers == null;
        if (part.headers() != null) {
            boolean isAll = endsEarly && !part.data().isReadable();
            ChannelFuture result =
                    encoder()
                            .writeHeaders(
                                    context, id, part.headers(), 0, isAll, context.newPromise());
            if (isAll) return result;
        }
        ChannelFuture result =
                encoder().writeData(context, id, part.data(), 0, endsEarly, context.newPromise());
        return trailers == null
                ? result
                : encoder().writeHeaders(context, id, trailers, 0, true, context.newPromise());
    }

    private void onWritten(
            Http2Stream stream,
            CallResponse.Part part,
            CompletableFuture<Boolean> written,
            boolean succeeded) {
        written.complete(succeeded);
        // If the client is still sending, this tells it that the rest is not needed.
        if (part.isLast() && stream.state() != Http2Stream.State.CLOSED)
            resetLater(stream, Http2Error.NO_ERROR);
    }

    /** Any thread may call this method. */
    void resetLater(Http2Stream stream, Http2Error reason) {
        runLater(() -> reset(stream, reason));
    }

    private void reset(Http2Stream stream, Http2Error reason) {
        if (stream.state() == Http2Stream.State.CLOSED) return;
        ChannelFuture result =
                resetStream(context, stream.id(), reason.code(), context.newPromise());
        flush(context);
        if (result.isDone()) return;
        // The stream keeps its buffers until the client reads from the socket again.
        Future<?> timeout = schedule(context::close, limits.ioTimeout());
        var _ = result.addListener(_ -> timeout.cancel(false));
    }

    @Override
    protected void onStreamError(
            ChannelHandlerContext context,
            boolean outbound,
            Throwable cause,
            Http2Exception.StreamException error) {
        overhead.countFailedStream();
        if (overhead.isExhausted()) {
            Http2Exception excess = FrameOverhead.excess();
            onConnectionError(context, outbound, excess, excess);
        } else {
            super.onStreamError(context, outbound, cause, error);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event == Event.DRAIN) drain();
        else super.userEventTriggered(context, event);
    }

    /**
     * The first GOAWAY stops new calls, but accepts those that are on their way. They have arrived
     * when the client answers the ping.
     */
    private void drain() {
        if (draining) return;
        draining = true;
        sendGoAway(Integer.MAX_VALUE);
        var _ = encoder().writePing(context, false, DRAIN_PING, context.newPromise());
        flush(context);
        var _ = schedule(this::closeAfterRunningCalls, DRAIN_PING_TIMEOUT);
    }

    private void closeAfterRunningCalls() {
        if (closing || !context.channel().isActive()) return;
        closing = true;
        sendGoAway(connection().remote().lastStreamCreated());
        var _ = context.channel().close();
    }

    private void sendGoAway(int lastStream) {
        long error = Http2Error.NO_ERROR.code();
        var _ = goAway(context, lastStream, error, Unpooled.EMPTY_BUFFER, context.newPromise());
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        if (idleCheck != null) idleCheck.cancel(false);
        super.channelInactive(context);
        startReceivedCalls(); // releases them, because their streams are closed
    }

    private Future<?> schedule(Runnable task, Duration delay) {
        return context.executor().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void runLater(Runnable task) {
        try {
            context.executor().execute(task);
        } catch (RejectedExecutionException stopped) {
            // A stopped event loop has closed its connections.
        }
    }
}
