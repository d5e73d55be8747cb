package io.lynse.tests.linearizability;

import io.lynse.testkit.process.FreePorts;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The owners' network, on one machine and without root privileges. There is one proxy for each pair
 * of caller and owner. As in production, every owner has one address: the name {@code owner-N} and
 * a port. Each caller resolves that name to its own loopback address, where its proxy listens. Each
 * pair can therefore be partitioned separately, and in only one direction.
 *
 * <p>Linux provides the loopback addresses other than 127.0.0.1 by default.
 */
final class ProxyNetwork implements AutoCloseable {

    private static final int GRPC_PORT_OFFSET = 10_000;

    private record Pair(int caller, int owner) {}

    private final List<Integer> httpPorts;
    private final Map<Pair, ProxyLink> links = new HashMap<>();

    /**
     * Starts the proxies. Callers are numbered from 0, with the owners first.
     *
     * @param others the number of callers that are not owners
     */
    ProxyNetwork(int owners, int others) throws IOException {
        httpPorts = FreePorts.find(owners);
        for (int caller = 0; caller < owners + others; caller++) {
            for (int owner = 0; owner < owners; owner++) {
                if (caller != owner) {
                    links.put(
                            new Pair(caller, owner),
                            new ProxyLink(proxyAddress(caller, owner), address(owner)));
                }
            }
        }
    }

    static String name(int owner) {
        return "owner-" + owner;
    }

    static int owner(String name) {
        return Integer.parseInt(name.substring("owner-".length()));
    }

    /** Returns the HTTP port, from which the gRPC port is derived. Nothing listens on it. */
    int httpPort(int owner) {
        return httpPorts.get(owner);
    }

    /** Returns the address on which the owner itself listens. */
    InetSocketAddress address(int owner) {
        return new InetSocketAddress("127.0.0.1", httpPort(owner) + GRPC_PORT_OFFSET);
    }

    /** Returns the address of the proxy through which a caller reaches an owner. */
    InetSocketAddress proxyAddress(int caller, int owner) {
        return new InetSocketAddress(
                "127.0." + (caller + 1) + "." + (owner + 1), httpPort(owner) + GRPC_PORT_OFFSET);
    }

    /** Returns the host names as one owner resolves them, in {@code /etc/hosts} format. */
    String hosts(int caller) {
        return IntStream.range(0, httpPorts.size())
                .mapToObj(owner ->
                        (owner == caller ? address(owner) : proxyAddress(caller, owner))
                                        .getAddress()
                                        .getHostAddress()
                                + " "
                                + name(owner)
                                + "\n")
                .collect(Collectors.joining("", "127.0.0.1 localhost\n", ""));
    }

    ProxyLink link(int caller, int owner) {
        return Objects.requireNonNull(
                links.get(new Pair(caller, owner)), () -> caller + " to " + owner);
    }

    /** Returns the links from all callers to an owner. */
    List<ProxyLink> to(int owner) {
        var found = new ArrayList<ProxyLink>();
        links.forEach((pair, link) -> {
            if (pair.owner() == owner) found.add(link);
        });
        return found;
    }

    /** Returns the links from the other owners to this owner. */
    List<ProxyLink> fromOwnersTo(int owner) {
        return IntStream.range(0, httpPorts.size())
                .filter(caller -> caller != owner)
                .mapToObj(caller -> link(caller, owner))
                .toList();
    }

    /** Returns the links from this owner to the other owners. */
    List<ProxyLink> toOwnersFrom(int owner) {
        return IntStream.range(0, httpPorts.size())
                .filter(other -> other != owner)
                .mapToObj(other -> link(owner, other))
                .toList();
    }

    @Override
    public void close() {
        links.values().forEach(ProxyLink::close);
    }
}
