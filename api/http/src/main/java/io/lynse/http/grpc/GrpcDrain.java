package io.lynse.http.grpc;

import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Drains the gRPC ports together with Tomcat's. If the phase times out, {@link GrpcServer} cancels
 * the remaining calls in a later one, while the engine is still open.
 *
 * <p>This phase starts after Tomcat's, so its start opens the optional ports.
 */
public final class GrpcDrain implements SmartLifecycle {
    private final GrpcServer server;
    private volatile boolean running;

    public GrpcDrain(GrpcServer server) {
        this.server = server;
    }

    @Override
    public void start() {
        server.openOptionalPorts();
        running = true;
    }

    @Override
    public void stop() {
        stop(() -> {});
    }

    @Override
    public void stop(Runnable onDrained) {
        running = false;
        server.drain(onDrained);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE;
    }
}
