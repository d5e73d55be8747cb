package io.lynse.net;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.List;
import java.util.regex.Pattern;

/** The reverse proxies that may report a client's address in {@code X-Forwarded-For}. */
public final class TrustedProxies {
    /** Some load balancers append the client's port. */
    private static final Pattern WITH_PORT = Pattern.compile("^([^:]+|\\[.+]):\\d+$");

    private final List<IpRange> ranges;

    /**
     * Parses the addresses and CIDR ranges of the proxies.
     *
     * @throws IllegalArgumentException if an entry is malformed
     */
    public TrustedProxies(List<String> entries) {
        ranges = entries.stream().map(IpRange::parse).toList();
    }

    /**
     * Returns the nearest address that is not a trusted proxy. Each proxy appends its own peer, so
     * the client controls all earlier entries. A malformed entry yields the proxy that reported it.
     *
     * @param peer the address of the connection
     * @param forwardedFor all {@code X-Forwarded-For} headers, joined by commas
     */
    public String findClient(String peer, String forwardedFor) {
        InetAddress client = parse(peer);
        if (client == null) return peer;
        int end = forwardedFor.length();
        while (end > 0 && trusts(client)) {
            int comma = forwardedFor.lastIndexOf(',', end - 1);
            InetAddress reported = parse(forwardedFor.substring(comma + 1, end));
            if (reported == null) break;
            client = reported;
            end = comma;
        }
        return client.getHostAddress();
    }

    private boolean trusts(InetAddress address) {
        return ranges.stream().anyMatch(range -> range.contains(address));
    }

    private static @Nullable InetAddress parse(String entry) {
        try {
            return InetAddress.ofLiteral(WITH_PORT.matcher(entry.strip()).replaceFirst("$1"));
        } catch (IllegalArgumentException notAnAddress) {
            return null;
        }
    }
}
