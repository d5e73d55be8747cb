package io.lynse.http.tomcat;

import io.lynse.http.grpc.GrpcServer;
import io.lynse.http.origin.AllowedOrigins;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.net.ConnectionLimits;

import org.apache.catalina.Valve;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardHost;
import org.apache.catalina.valves.ErrorReportValve;
import org.apache.coyote.AbstractProtocol;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;

import java.time.Duration;
import java.util.List;

/**
 * Installs {@link ApiProtocol}, {@link DrainValve} and {@link JsonErrorValve}, and limits the
 * connections.
 */
public final class TomcatCustomizer
        implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {

    private final MemoryBudget queryBudget;
    private final Duration drainTimeout;
    private final AllowedOrigins origins;
    private final GrpcServer grpc;

    /**
     * Long queries have their own budget because they are read before the API key is checked.
     * Clients without a key therefore cannot use up the memory of other requests.
     *
     * @param queryHeapBytes heap for all long query strings together; raised if the longest query
     *     would not fit
     * @param drainTimeout how long a stopping server serves requests on connections that are
     *     already open
     */
    public TomcatCustomizer(
            long queryHeapBytes, Duration drainTimeout, AllowedOrigins origins, GrpcServer grpc) {
        if (drainTimeout.isNegative()) {
            throw new IllegalArgumentException(
                    "lynse.http.drain-timeout must not be negative: " + drainTimeout);
        }
        long longestQuery = (long) LongQuery.HEAP_FACTOR * LongQuery.BYTES_MAX;
        this.queryBudget =
                new MemoryBudget(
                        "for long URLs",
                        MemoryPool.ofThisProcess()
                                .open(MemoryUse.LONG_URLS, Math.max(queryHeapBytes, longestQuery)));
        this.drainTimeout = drainTimeout;
        this.origins = origins;
        this.grpc = grpc;
    }

    MemoryBudget queryBudget() {
        return queryBudget;
    }

    @Override
    public void customize(TomcatServletWebServerFactory factory) {
        factory.setProtocol(ApiProtocol.class.getName());
        factory.addConnectorCustomizers(connector ->
                ((ApiProtocol) connector.getProtocolHandler())
                        .configure(queryBudget, drainTimeout));
        // Connector customizers run after every additional connector has been added.
        factory.addConnectorCustomizers(main ->
                grpc.limitConnections(
                        limitConnections(
                                main,
                                factory.getAdditionalConnectors(),
                                grpc.listeners().size(),
                                ConnectionLimits.ofThisProcess())));
        factory.addEngineValves(new DrainValve());
        factory.addContextCustomizers(
                context -> replaceErrorValve((StandardHost) context.getParent()));
    }

    /**
     * At its limit, a port leaves new connections in the backlog, where they use no descriptor.
     *
     * @return the limit of each gRPC port
     */
    static int limitConnections(
            Connector main, List<Connector> others, int grpcPorts, ConnectionLimits limits) {
        int additionalPorts = others.size() + grpcPorts;
        lowerLimit(main, limits.httpPort(additionalPorts));
        for (Connector other : others) lowerLimit(other, limits.additionalPort(additionalPorts));
        return limits.additionalPort(additionalPorts);
    }

    private static void lowerLimit(Connector connector, int connections) {
        var protocol = (AbstractProtocol<?>) connector.getProtocolHandler();
        protocol.setMaxConnections(Math.min(protocol.getMaxConnections(), connections));
    }

    private void replaceErrorValve(StandardHost host) {
        for (Valve valve : host.getPipeline().getValves()) {
            if (valve instanceof ErrorReportValve) host.getPipeline().removeValve(valve);
        }
        host.getPipeline().addValve(new JsonErrorValve(origins));
        // Otherwise the host adds the HTML valve.
        host.setErrorReportValveClass(JsonErrorValve.class.getName());
    }
}
