package io.lynse.net;

import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;

/**
 * The hosts that bypass the proxy: the entries of {@code NO_PROXY}, and the local machine. Programs
 * disagree about that variable's syntax, so an unknown entry is ignored.
 */
final class NoProxyList {

    private static final String LOCAL = "localhost,127.0.0.0/8,::1,0.0.0.0,";

    private final List<String> entries;

    NoProxyList(String value) {
        entries = List.of((LOCAL + value).toLowerCase(Locale.ROOT).split("[,|\\s]+"));
    }

    boolean contains(URI target) {
        if (target.getHost() == null) return entries.contains("*");
        String host = target.getHost().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        int defaultPort = "https".equalsIgnoreCase(target.getScheme()) ? 443 : 80;
        int port = target.getPort() < 0 ? defaultPort : target.getPort();
        return entries.stream().anyMatch(entry -> matches(withoutPort(entry, port), host));
    }

    /** An entry for another port keeps its suffix, and therefore matches no host. */
    private static String withoutPort(String entry, int port) {
        return entry.replaceFirst("^([^:]+|\\[.+]):" + port + "$", "$1");
    }

    private static boolean matches(String entry, String host) {
        if (entry.endsWith("*")) return host.startsWith(entry.substring(0, entry.length() - 1));
        if (host.matches("[\\d.]+|\\[.+]")) return isInRange(entry, host);
        String domain = entry.replaceAll("^\\*?\\.?|\\.$", "");
        return host.equals(domain) || host.endsWith("." + domain);
    }

    private static boolean isInRange(String range, String host) {
        try {
            return IpRange.parse(range).contains(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException notARange) {
            return false;
        }
    }
}
