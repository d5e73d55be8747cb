package io.lynse.shippers.otlp;

import io.lynse.tls.Tls;

import jakarta.servlet.ServletRequest;

import org.apache.catalina.connector.Connector;
import org.apache.tomcat.util.threads.VirtualThreadExecutor;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;

/**
 * Opens the optional second port, which serves only OTLP/HTTP. It uses TLS if the HTTP port does.
 */
public final class OtlpListener
        implements WebServerFactoryCustomizer<TomcatServletWebServerFactory> {
    private static final int PORT_MAX = 65_535;

    private final @Nullable Connector connector;

    /**
     * Creates the listener.
     *
     * @param address {@code host:port}, {@code :port} for all interfaces, or null for no listener
     */
    public OtlpListener(@Nullable String address, Tls tls) {
        connector = address == null ? null : connector(address);
        if (connector != null) tls.secure(connector);
    }

    private static Connector connector(String address) {
        int colon = address.lastIndexOf(':');
        String port = address.substring(colon + 1);
        if (colon < 0 || !port.matches("[0-9]{1,5}") || Integer.parseInt(port) > PORT_MAX) {
            throw new IllegalArgumentException(
                    "the OTLP listen address must be host:port, such as 0.0.0.0:4318: " + address);
        }
        var connector = new Connector();
        connector.setPort(Integer.parseInt(port));
        connector.setThrowOnFailure(true);
        connector.setProperty("continueResponseTiming", "onRead"); // as on the HTTP port
        String host = address.substring(0, colon);
        // If the host is ignored, Tomcat listens on all interfaces.
        if (!host.isEmpty() && !connector.setProperty("address", host)) {
            throw new IllegalArgumentException(
                    "the host of the OTLP listen address cannot be resolved: " + address);
        }
        connector.getProtocolHandler().setExecutor(new VirtualThreadExecutor("lynse-otlp-"));
        return connector;
    }

    @Override
    public void customize(TomcatServletWebServerFactory factory) {
        if (connector != null) factory.addAdditionalConnectors(connector);
    }

    /** Returns whether the request arrived on this listener. */
    public boolean received(ServletRequest request) {
        return connector != null && request.getLocalPort() == connector.getLocalPort();
    }
}
