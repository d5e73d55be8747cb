package io.lynse.qdrant.server;

import io.lynse.config.settings.HttpApiSettings;
import io.lynse.config.settings.QdrantSettings;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.grpc.GrpcListener;
import io.lynse.http.routetable.SeparatePort;
import io.lynse.http.tomcat.SeparateConnector;
import io.lynse.qdrant.rest.RestEndpoint;
import io.lynse.qdrant.service.RequestStatistics;
import io.lynse.tls.Tls;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Opens the configured ports. As the last filter, it serves all their requests, so that none
 * reaches a servlet of the HTTP port.
 */
final class QdrantServer
        implements WebServerFactoryCustomizer<TomcatServletWebServerFactory>,
                SmartInitializingSingleton,
                SeparatePort.Mount,
                Filter {
    private final List<QdrantPort> ports = new ArrayList<>();
    private final RequestStatistics statistics;
    private @Nullable RestMount mount;
    private @Nullable SeparateConnector connector;
    private @Nullable GrpcListener grpcListener;

    /**
     * Creates the server.
     *
     * @param dispatcher called only after all beans exist, because the web server is created first
     * @param endpoints likewise
     */
    QdrantServer(
            QdrantSettings settings,
            HttpApiSettings http,
            Tls tls,
            Supplier<Dispatcher> dispatcher,
            Supplier<List<RestEndpoint.Source>> endpoints,
            RequestStatistics statistics) {
        this.statistics = statistics;
        Integer httpPort = settings.httpPort();
        if (httpPort != null) {
            var rest = new RestPort(dispatcher, endpoints, settings.corsOrigins());
            ports.add(rest);
            mount = new RestMount(rest);
            connector = new SeparateConnector(rest, httpPort, "--qdrant-http-port", tls);
            // Clients send these characters of a name or a payload path without percent-encoding.
            connector.setProperty("relaxedPathChars", "[]^{}`");
        }
        Integer grpcPort = settings.grpcPort();
        if (grpcPort != null) {
            var grpc = new GrpcPort(dispatcher, http.payloadLimit().toBytes());
            ports.add(grpc);
            grpcListener =
                    new GrpcListener(
                            grpc,
                            null,
                            grpcPort,
                            /* isOptional= */ false,
                            GrpcPort.WRONG_PROTOCOL,
                            reason -> {
                                throw new IllegalStateException(
                                        SeparateConnector.describeBindFailure(
                                                grpcPort, reason, "--qdrant-grpc-port"));
                            });
        }
    }

    @Override
    public @Nullable SeparatePort portOf(String requestPath) {
        return RestMount.covers(requestPath) ? mount : null;
    }

    @Override
    public void customize(TomcatServletWebServerFactory factory) {
        if (connector != null) factory.addAdditionalConnectors(connector);
    }

    @Nullable GrpcListener grpcListener() {
        return grpcListener;
    }

    /** Builds the route tables before the ports open. */
    @Override
    public void afterSingletonsInstantiated() {
        ports.forEach(QdrantPort::table);
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (!(SeparatePort.of(request) instanceof QdrantPort port)) {
            chain.doFilter(request, response);
            return;
        }
        var in = (HttpServletRequest) request;
        var out = (HttpServletResponse) response;
        long start = System.nanoTime();
        try {
            port.serve(in, out);
        } catch (IOException | RuntimeException failure) {
            HttpErrors.write(in, out, failure);
        } finally {
            RequestLabels labels = RequestLabels.of(in);
            if (labels != null)
                statistics.record(labels.series(in, out), System.nanoTime() - start, Instant.now());
        }
    }
}
