package io.lynse.config.definition;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A network address.
 *
 * @param host a name, an IPv4 address, or an IPv6 address without brackets
 */
public record HostPort(String host, int port) {

    /** The default of the cluster port. */
    public static final int CLUSTER_PORT = 9400;

    private static final int NO_DEFAULT = -1;
    private static final Pattern ADDRESS =
            Pattern.compile(
                    "(?:\\[([0-9A-Fa-f:.]+)]|([A-Za-z0-9_][A-Za-z0-9_.-]*))(?::(\\d{1,9}))?");

    /** Parses {@code HOST:PORT}. As in Go, {@code :PORT} means all interfaces. */
    public static HostPort parseListen(String text) {
        return parse(text.startsWith(":") ? "0.0.0.0" + text : text, NO_DEFAULT);
    }

    /**
     * Parses {@code HOST:PORT} or {@code HOST}.
     *
     * @throws IllegalArgumentException if the text is not an address
     */
    public static HostPort parse(String text, int defaultPort) {
        Matcher address = ADDRESS.matcher(text);
        if (!address.matches() || (address.group(3) == null && defaultPort == NO_DEFAULT)) {
            throw new IllegalArgumentException(
                    "'"
                            + text
                            + "' is not an address; write HOST:PORT without a scheme, and put an"
                            + " IPv6 address in brackets");
        }
        int port = address.group(3) == null ? defaultPort : Integer.parseInt(address.group(3));
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException(
                    "'" + text + "' has an invalid port; use 1 to 65535");
        }
        return new HostPort(address.group(address.group(1) != null ? 1 : 2), port);
    }

    @Override
    public String toString() {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
