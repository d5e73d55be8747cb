package io.lynse.coordinator.shardclient;

import io.lynse.model.cluster.GrpcPort;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;

/**
 * The address of a shard node. The gRPC port is derived from the HTTP port by {@link GrpcPort}.
 *
 * @param secure whether both ports use TLS
 */
public record NodeAddress(String host, int httpPort, boolean secure) {

    public static final String EXPECTED = "expected http://HOST:PORT or https://HOST:PORT";

    /** Creates an address without TLS. */
    public NodeAddress(String host, int httpPort) {
        this(host, httpPort, false);
    }

    /**
     * Parses an HTTP or HTTPS address.
     *
     * @throws IllegalArgumentException with the expected format if the text is invalid
     */
    public static NodeAddress parse(String text) {
        URI uri;
        try {
            uri = new URI(text.strip());
        } catch (URISyntaxException malformed) {
            throw invalid(text, malformed.getReason());
        }
        boolean secure = "https".equalsIgnoreCase(uri.getScheme());
        if (!secure && !"http".equalsIgnoreCase(uri.getScheme())) throw invalid(text, null);
        if (uri.getHost() == null
                || uri.getUserInfo() != null
                || uri.getQuery() != null
                || uri.getFragment() != null) {
            throw invalid(text, null);
        }
        if (uri.getPath() != null && !uri.getPath().isEmpty() && !uri.getPath().equals("/")) {
            throw invalid(text, "a path is not allowed");
        }
        if (uri.getPort() < 1 || uri.getPort() > 65_535) {
            throw invalid(text, "the port is missing or out of range");
        }
        return new NodeAddress(uri.getHost(), uri.getPort(), secure);
    }

    /**
     * Returns the node for a gRPC address HOST:PORT. If two HTTP ports map to that gRPC port, the
     * lower one is used.
     */
    public static NodeAddress ofGrpc(String address, boolean secure) {
        int colon = address.lastIndexOf(':');
        try {
            return new NodeAddress(
                    address.substring(0, colon),
                    GrpcPort.httpPort(Integer.parseInt(address.substring(colon + 1))),
                    secure);
        } catch (IndexOutOfBoundsException | IllegalArgumentException malformed) {
            throw new IllegalArgumentException(
                    "'" + address + "' is not a valid gRPC address of a node", malformed);
        }
    }

    /** Returns the canonical form for comparisons, without a trailing slash. */
    public String uri() {
        return (secure ? "https://" : "http://") + host + ":" + httpPort;
    }

    public int grpcPort() {
        return GrpcPort.of(httpPort);
    }

    /** Returns the gRPC {@code host:port}, which is how metadata owners address each other. */
    public String grpcAddress() {
        return host + ":" + grpcPort();
    }

    @Override
    public String toString() {
        return uri();
    }

    private static IllegalArgumentException invalid(String text, @Nullable String reason) {
        return new IllegalArgumentException(
                "'"
                        + text
                        + "' is not a valid node address ("
                        + EXPECTED
                        + (reason == null ? "" : ": " + reason)
                        + ")");
    }
}
