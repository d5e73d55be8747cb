package io.lynse.coordinator.shardclient;

import io.lynse.model.cluster.GrpcPort;
import io.lynse.model.cluster.HostedUri;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;

/**
 * The address of a shard node, a host or a hosted member.
 *
 * <p>A shard node's address names its HTTP port, and {@link GrpcPort} derives the gRPC port. A
 * hosted address (see {@link HostedUri}) names the gRPC port and has no HTTP port.
 *
 * @param port the port in the URI
 * @param secure whether connections use TLS
 * @param member the name of a hosted member; empty for a host; null for a shard node
 */
public record NodeAddress(String host, int port, boolean secure, @Nullable String member) {

    public static final String EXPECTED = "expected http://HOST:PORT or https://HOST:PORT";

    /** Creates the address of a shard node. */
    public NodeAddress(String host, int httpPort, boolean secure) {
        this(host, httpPort, secure, null);
    }

    /** Creates the address of a shard node without TLS. */
    public NodeAddress(String host, int httpPort) {
        this(host, httpPort, false);
    }

    /** Returns the address of a host or a hosted member. */
    public static NodeAddress of(HostedUri uri) {
        return new NodeAddress(uri.host(), uri.port(), uri.secure(), uri.member());
    }

    /**
     * Parses the address of a shard node, a host or a hosted member.
     *
     * @throws IllegalArgumentException with the expected format if the text is invalid
     */
    public static NodeAddress parse(String text) {
        return HostedUri.parse(text.strip()).map(NodeAddress::of).orElseGet(() -> parseHttp(text));
    }

    /**
     * Parses the address of a shard node, which must use HTTP or HTTPS.
     *
     * @throws IllegalArgumentException with the expected format if the text is invalid
     */
    public static NodeAddress parseHttp(String text) {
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
     * Returns the shard node for a gRPC address HOST:PORT. If two HTTP ports map to that gRPC port,
     * the lower one is used.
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

    /** Returns the host for a gRPC address HOST:PORT. */
    public static NodeAddress ofHost(String address, boolean secure) {
        return parse((secure ? "grpcs://" : "grpc://") + address);
    }

    /**
     * Returns the shard node or host at another gRPC address of the same cluster. A cluster does
     * not mix address schemes.
     */
    public NodeAddress peerAt(String grpcAddress) {
        return isHosted() ? ofHost(grpcAddress, secure) : ofGrpc(grpcAddress, secure);
    }

    /** Returns whether this is the address of a host or a hosted member. */
    public boolean isHosted() {
        return member != null;
    }

    /** Returns the address of the process: a hosted member's host, otherwise this address. */
    public NodeAddress process() {
        return isHosted() ? new NodeAddress(host, port, secure, "") : this;
    }

    /** Returns the canonical form for comparisons, without a trailing slash. */
    public String uri() {
        if (member != null) return new HostedUri(secure, host, port, member).toString();
        return (secure ? "https://" : "http://") + host + ":" + port;
    }

    /**
     * Returns the HTTP port of a shard node.
     *
     * @throws IllegalStateException if the address is hosted
     */
    public int httpPort() {
        if (isHosted()) throw new IllegalStateException(this + " has no HTTP port");
        return port;
    }

    public int grpcPort() {
        return isHosted() ? port : GrpcPort.of(port);
    }

    /** Returns the gRPC {@code host:port}, which is how metadata owners address each other. */
    public String grpcAddress() {
        return isHosted()
                ? new HostedUri(secure, host, port, "").address()
                : host + ":" + grpcPort();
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
