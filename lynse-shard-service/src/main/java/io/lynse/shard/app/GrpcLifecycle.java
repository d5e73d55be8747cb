package io.lynse.shard.app;

import io.lynse.config.settings.GrpcSettings;
import io.lynse.http.app.RequestBudgets;
import io.lynse.model.cluster.GrpcPort;
import io.lynse.model.version.ProductVersion;
import io.lynse.shard.grpc.GrpcServer;
import io.lynse.shard.grpc.transport.Credentials;
import io.lynse.shard.member.MemberResources;
import io.lynse.shard.member.MemberRuntime;
import io.lynse.shard.metadata.MetadataOwner;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Starts the gRPC listener after the web server, because the gRPC port is derived from the HTTP
 * port, and stops it while the web server drains. Calls that are bridged through the HTTP port have
 * the same lifetime.
 *
 * <p>A restarted member of a shard group listens earlier. Its group lacks a copy until the member
 * has rejoined, and replication does not need the HTTP API.
 */
final class GrpcLifecycle implements SmartLifecycle, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(GrpcLifecycle.class);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

    private final MemberRuntime member;
    private final MemberResources resources;
    private final MetadataOwner owner;
    private final RequestBudgets budgets;
    private final GrpcSettings settings;
    private final Credentials credentials;
    private final WebServerApplicationContext web;
    private final AtomicBoolean stopped = new AtomicBoolean();
    private volatile boolean running;
    private volatile @Nullable GrpcServer server;

    GrpcLifecycle(
            MemberRuntime member,
            MemberResources resources,
            MetadataOwner owner,
            RequestBudgets budgets,
            GrpcSettings settings,
            Credentials credentials,
            WebServerApplicationContext web) {
        this.member = member;
        this.resources = resources;
        this.owner = owner;
        this.budgets = budgets;
        this.settings = settings;
        this.credentials = credentials;
        this.web = web;
    }

    /** Starts the listener if this node belongs to a group, and its ports are known already. */
    void rejoin() {
        int httpPort = web.getEnvironment().getProperty("server.port", Integer.class, 0);
        if (httpPort > 0 && member.membership().state().persistent().assignment() != null)
            serve(httpPort);
    }

    @Override
    public void start() {
        var http = Objects.requireNonNull(web.getWebServer(), "the web server starts first");
        if (server == null) serve(http.getPort());
        running = true;
    }

    /** Returns the server, or null if it has not started yet. */
    @Nullable GrpcServer server() {
        return server;
    }

    long staleCalls() {
        GrpcServer started = server;
        return started == null ? 0 : started.staleCalls();
    }

    private void serve(int httpPort) {
        int port = settings.port() >= 0 ? settings.port() : GrpcPort.of(httpPort);
        String host = web.getEnvironment().getProperty("server.address", "127.0.0.1");
        try {
            GrpcServer started =
                    GrpcServer.start(
                            member.engine(),
                            member.streams(),
                            member.membership(),
                            member.driver(),
                            member.uploader(),
                            owner,
                            budgets,
                            settings,
                            resources.settings.catchUp(),
                            resources.transferRate,
                            credentials,
                            ProductVersion.number(),
                            new InetSocketAddress(host, port));
            server = started;
            if (!settings.enabled()) return;
            publishPort(started.port());
            log.atInfo().addKeyValue("port", started.port()).log("grpc listening");
        } catch (IOException bindFailure) {
            throw new ShardStartupException(
                    "cannot listen on gRPC port "
                            + port
                            + " (HTTP port + 10000, or - 10000 above 55535): "
                            + rootCauseMessage(bindFailure)
                            + "; stop the process that uses it, or choose another --port",
                    bindFailure);
        }
    }

    private static String rootCauseMessage(IOException bindFailure) {
        Throwable rootCause = bindFailure;
        while (rootCause.getCause() != null) rootCause = rootCause.getCause();
        return String.valueOf(rootCause.getMessage());
    }

    /** Publishes the bound port for callers that started the node on an ephemeral port. */
    private void publishPort(int port) {
        if (web.getEnvironment() instanceof ConfigurableEnvironment environment) {
            environment
                    .getPropertySources()
                    .addFirst(
                            new MapPropertySource(
                                    "grpc port", Map.of("lynse.grpc.local-port", port)));
        }
    }

    @Override
    public void stop() {
        running = false;
        GrpcServer started = server;
        if (started != null && !stopped.getAndSet(true)) started.stop(SHUTDOWN_TIMEOUT);
    }

    /** Stops an early listener if the start has failed, because Spring then skips {@link #stop}. */
    @Override
    public void close() {
        stop();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /**
     * Returns a phase that starts after the web server has bound its port (one phase before its
     * graceful shutdown) and stops before the web server closes.
     */
    @Override
    public int getPhase() {
        return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE;
    }
}
