package io.lynse.http.grpc;

import io.lynse.http.error.ErrorCodes;
import io.lynse.memory.MemoryBudget;
import io.lynse.net.TrustedProxies;
import io.lynse.tls.Tls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;

import jakarta.servlet.FilterChain;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * Serves the gRPC ports for clients with Netty. A call passes the same servlet filters as an HTTP
 * request, so keys, limits, the audit log and metrics have one implementation. The event loops are
 * not shared with replication, which clients could otherwise delay.
 */
public final class GrpcServer implements SmartLifecycle, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(GrpcServer.class);

    private static final int BACKLOG = 4096; // as on the HTTP port
    private static final int CONNECTIONS_MAX = 8192;

    private final List<GrpcListener> listeners;
    private final @Nullable InetAddress defaultAddress;
    private final Tls tls;
    private final TrustedProxies proxies;
    private final GrpcConnection.Limits limits;
    private final Supplier<FilterChain> handler;
    private final ExecutorService calls =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("lynse-grpc").factory());
    private final List<Channel> ports = new CopyOnWriteArrayList<>();
    private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
    private volatile int connectionsMax = CONNECTIONS_MAX;
    private volatile @Nullable EventLoopGroup eventLoops;
    private volatile boolean accepting;
    private volatile boolean running;

    /**
     * Creates the server. It has no threads before its start, and none without a listener.
     *
     * @param defaultAddress the address of the HTTP port, or null for all interfaces
     * @param buffers limits the buffers of all calls
     * @param handler is called once for each port
     */
    public GrpcServer(
            List<GrpcListener> listeners,
            @Nullable InetAddress defaultAddress,
            Tls tls,
            TrustedProxies proxies,
            MemoryBudget buffers,
            int headerBytesMax,
            Supplier<FilterChain> handler) {
        this(
                listeners,
                defaultAddress,
                tls,
                proxies,
                new GrpcConnection.Limits(buffers, headerBytesMax),
                handler);
    }

    GrpcServer(
            List<GrpcListener> listeners,
            @Nullable InetAddress defaultAddress,
            Tls tls,
            TrustedProxies proxies,
            GrpcConnection.Limits limits,
            Supplier<FilterChain> handler) {
        this.listeners = List.copyOf(listeners);
        this.defaultAddress = defaultAddress;
        this.tls = tls;
        this.proxies = proxies;
        this.limits = limits;
        this.handler = handler;
    }

    public List<GrpcListener> listeners() {
        return listeners;
    }

    /** Lowers the number of connections that each port accepts. */
    public void limitConnections(int connections) {
        connectionsMax = Math.min(connections, CONNECTIONS_MAX);
    }

    @Override
    public void start() {
        accepting = true;
        if (!listeners.isEmpty()) eventLoops = newEventLoops();
        openPorts(/* optional= */ false);
        running = true;
    }

    /** Opens the optional ports. Call it after Tomcat's start, so that none takes the HTTP port. */
    void openOptionalPorts() {
        openPorts(/* optional= */ true);
    }

    private static EventLoopGroup newEventLoops() {
        return new MultiThreadIoEventLoopGroup(
                Math.ceilDiv(Runtime.getRuntime().availableProcessors(), 2),
                new DefaultThreadFactory("lynse-grpc-io", /* daemon= */ true),
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    private void openPorts(boolean optional) {
        for (GrpcListener listener : listeners) {
            if (listener.isOptional() == optional)
                bind(listener, Objects.requireNonNull(eventLoops), handler.get());
        }
    }

    private void bind(GrpcListener listener, EventLoopGroup loops, FilterChain chain) {
        InetAddress address = defaultAddress;
        try {
            if (listener.host() != null) address = InetAddress.getAllByName(listener.host())[0];
        } catch (UnknownHostException unknown) {
            listener.onBindFailure().accept("the host cannot be resolved");
            return;
        }
        byte[] refusal = refusalOf(listener);
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(loops)
                        .channel(
                                Epoll.isAvailable()
                                        ? EpollServerSocketChannel.class
                                        : NioServerSocketChannel.class)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .handler(new Acceptor())
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel connection) {
                                        serve(connection, listener, refusal, chain);
                                    }
                                })
                        .bind(new InetSocketAddress(address, listener.port()))
                        .awaitUninterruptibly();
        if (bound.isSuccess()) {
            ports.add(bound.channel());
        } else {
            // Netty's native transport prefixes the reason with the system call.
            String reason = String.valueOf(bound.cause().getMessage());
            listener.onBindFailure().accept(reason.replaceFirst("^bind\\(.*: ", ""));
        }
    }

    /** At its limit, a port leaves new connections in the backlog, where they use no descriptor. */
    private final class Acceptor extends ChannelInboundHandlerAdapter {
        private int open;

        @Override
        public void channelRead(ChannelHandlerContext port, Object accepted) {
            var connection = (Channel) accepted;
            connections.add(connection);
            count(port, 1);
            port.fireChannelRead(connection);
            var _ =
                    connection
                            .closeFuture()
                            .addListener(_ -> {
                                connections.remove(connection);
                                if (accepting) port.executor().execute(() -> count(port, -1));
                            });
        }

        private void count(ChannelHandlerContext port, int change) {
            open += change;
            port.channel().config().setAutoRead(open < connectionsMax);
        }
    }

    private void serve(
            SocketChannel connection, GrpcListener listener, byte[] refusal, FilterChain chain) {
        var origin =
                new CallRequest.Origin(
                        listener.served(),
                        connection.localAddress().getPort(),
                        connection.remoteAddress().getAddress().getHostAddress(),
                        proxies);
        if (tls.hasCertificate()) connection.pipeline().addLast(newTlsHandler());
        connection
                .pipeline()
                .addLast(
                        new ProtocolDetector(
                                () -> GrpcConnection.create(limits, origin, chain, calls),
                                refusal,
                                limits.ioTimeout()),
                        new CloseOnError());
        if (!accepting) {
            var _ = connection.close();
        }
    }

    /** Each connection gets the certificate that is current at its start. */
    private SslHandler newTlsHandler() {
        SSLEngine engine = tls.context().createSSLEngine();
        engine.setUseClientMode(false);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
        engine.setSSLParameters(parameters);
        // The key exchange would delay the other connections of the event loop.
        var handler = new SslHandler(engine, calls);
        handler.setHandshakeTimeoutMillis(limits.ioTimeout().toMillis());
        return handler;
    }

    private static final class CloseOnError extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            boolean causedByClient =
                    failure instanceof IOException || failure instanceof DecoderException;
            log.atLevel(causedByClient ? Level.DEBUG : Level.ERROR)
                    .setCause(failure)
                    .log("closing a gRPC connection after an error");
            // Skips the HTTP/2 handler, which would wait for the running calls.
            var _ = context.pipeline().firstContext().close();
        }
    }

    /** Returns the HTTP/1.1 response for a client of another protocol, in the port's format. */
    private byte[] refusalOf(GrpcListener listener) {
        var request =
                new CallRequest(
                        new CallRequest.Origin(listener.served(), listener.port(), "", proxies),
                        new DefaultHttp2Headers().method("GET").path("/"),
                        new CallInput(Duration.ZERO, _ -> {}));
        var response = new CallResponse(_ -> {});
        try {
            listener.served()
                    .sendError(
                            request,
                            response,
                            415,
                            ErrorCodes.UNSUPPORTED,
                            listener.wrongProtocol());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        byte[] body = ByteBufUtil.getBytes(response.lastPart().data());
        String head =
                "HTTP/1.1 415 \r\nContent-Type: application/json\r\nConnection: close\r\n"
                        + ("Content-Length: " + body.length + "\r\n\r\n");
        return ByteBufUtil.getBytes(
                Unpooled.wrappedBuffer(head.getBytes(StandardCharsets.US_ASCII), body));
    }

    /** Refuses new connections and calls, and reports when the running calls have ended. */
    void drain(Runnable onDrained) {
        accepting = false;
        ports.forEach(port -> port.close().awaitUninterruptibly());
        List<Channel> open = List.copyOf(connections);
        for (Channel connection : open)
            connection.pipeline().fireUserEventTriggered(GrpcConnection.Event.DRAIN);
        Thread.ofVirtual()
                .name("lynse-grpc-drain")
                .start(() -> {
                    open.forEach(each -> each.closeFuture().awaitUninterruptibly());
                    calls.close();
                    onDrained.run();
                });
    }

    @Override
    public void stop() {
        close();
    }

    /** Closes the remaining connections at once, which cancels their calls. */
    @Override
    public void close() {
        accepting = false;
        running = false;
        EventLoopGroup loops = eventLoops;
        if (loops != null) loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        calls.shutdown();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** A client that has waited for the REST port must find the gRPC port open. */
    @Override
    public int getPhase() {
        return WebServerApplicationContext.START_STOP_LIFECYCLE_PHASE - 1;
    }
}
