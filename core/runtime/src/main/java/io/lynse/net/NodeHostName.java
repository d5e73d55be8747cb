package io.lynse.net;

import io.lynse.error.LynseError;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.regex.Pattern;

/**
 * The DNS name under which the cluster knows this node. Kubernetes can give a pod the IP address of
 * a deleted pod while DNS still returns that address for the deleted pod's name. Without this
 * check, an empty node would join the cluster in the deleted pod's place.
 *
 * @param name the name, or empty to accept calls for any name
 */
public record NodeHostName(String name) {

    private static final Pattern PORT = Pattern.compile("\\.?(:\\d+)?$");
    private static final Pattern IPV4 = Pattern.compile("[\\d.]+");
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    public static final NodeHostName ANY = new NodeHostName("");

    public NodeHostName {
        name = hostOf(name.strip());
    }

    /**
     * Returns the error for a call to another node's name, or null if this node may serve the call.
     * IP addresses and names without a domain, such as {@code localhost}, are accepted.
     *
     * @param authority the {@code HOST[:PORT]} that the caller requested
     */
    public @Nullable LynseError rejectionOf(@Nullable String authority) {
        if (name.isEmpty() || authority == null) return null;
        String host = hostOf(authority);
        if (host.equalsIgnoreCase(name)
                || !host.contains(".")
                || host.startsWith("[")
                || IPV4.matcher(host).matches()) {
            return null;
        }
        return new LynseError.Unavailable(
                "a call for %s reached %s; the DNS record is outdated, or lynse.host-name is wrong"
                        .formatted(host, name),
                RETRY_AFTER);
    }

    private static String hostOf(String authority) {
        return PORT.matcher(authority).replaceFirst("");
    }
}
