package io.lynse.net;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * Selects the proxy for a service outside the cluster. Loopback and the hosts in {@code NO_PROXY}
 * have none. For other hosts, the JVM's properties take precedence over {@code HTTPS_PROXY} and
 * {@code HTTP_PROXY}. Thread-safe.
 */
public final class OutboundProxies extends ProxySelector {

    private final Map<String, Map.Entry<String, String>> variablesByScheme = new HashMap<>();
    private final NoProxyList exclusions;
    private final Properties properties;
    private final ProxySelector jvmSelector;

    OutboundProxies(
            Map<String, String> environment, Properties properties, ProxySelector jvmSelector) {
        this.properties = properties;
        this.jvmSelector = jvmSelector;
        exclusions =
                new NoProxyList(
                        findVariable(environment, "no_proxy").map(Map.Entry::getValue).orElse(""));
        for (String scheme : List.of("http", "https")) {
            findVariable(environment, scheme + "_proxy")
                    .filter(_ -> !hasJvmProxy(scheme))
                    .ifPresent(variable -> variablesByScheme.put(scheme, variable));
        }
    }

    /** Reads the variables and properties of this process. */
    public static OutboundProxies fromEnvironment() {
        return new OutboundProxies(System.getenv(), System.getProperties(), getDefault());
    }

    private static Optional<Map.Entry<String, String>> findVariable(
            Map<String, String> environment, String lowerCaseName) {
        return Stream.of(lowerCaseName, lowerCaseName.toUpperCase(Locale.ROOT))
                .map(name -> Map.entry(name, environment.getOrDefault(name, "").strip()))
                .filter(variable -> !variable.getValue().isEmpty())
                .findFirst();
    }

    /** Returns whether a variable or a property sets a proxy for {@code http} or {@code https}. */
    public boolean hasProxy(String scheme) {
        return variablesByScheme.containsKey(scheme) || hasJvmProxy(scheme);
    }

    private boolean hasJvmProxy(String scheme) {
        return !properties.getProperty(scheme + ".proxyHost", "").isEmpty();
    }

    /**
     * Returns the proxy for the target, without a DNS lookup.
     *
     * @throws IllegalArgumentException if the URL of that proxy is malformed or not supported
     */
    @Override
    public List<Proxy> select(URI target) {
        if (exclusions.contains(target)) return List.of(Proxy.NO_PROXY);
        ProxyUrl url = parseVariable(schemeOf(target));
        return url == null ? jvmSelector.select(target) : List.of(url.toProxy());
    }

    /** Returns the {@code Proxy-Authorization} header, if the target's proxy has credentials. */
    public Optional<String> authorization(URI target) {
        if (select(target).getFirst().type() != Proxy.Type.HTTP) return Optional.empty();
        return Optional.ofNullable(credentials(schemeOf(target)))
                .map(user -> user.getUserName() + ":" + new String(user.getPassword()))
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .map(bytes -> "Basic " + Base64.getEncoder().encodeToString(bytes));
    }

    /** Returns the credentials of the proxy for {@code http} or {@code https}, if it has any. */
    public @Nullable PasswordAuthentication credentials(String scheme) {
        ProxyUrl url = parseVariable(scheme);
        if (url != null) return url.credentials();
        String user = properties.getProperty(scheme + ".proxyUser");
        String password = properties.getProperty(scheme + ".proxyPassword", "");
        return user == null ? null : new PasswordAuthentication(user, password.toCharArray());
    }

    /** A variable is parsed only on use, because it may be meant for other programs. */
    private @Nullable ProxyUrl parseVariable(String scheme) {
        Map.Entry<String, String> variable = variablesByScheme.get(scheme);
        return variable == null ? null : ProxyUrl.parse(variable.getKey(), variable.getValue());
    }

    private static String schemeOf(URI target) {
        return target.getScheme().toLowerCase(Locale.ROOT);
    }

    @Override
    public void connectFailed(URI target, SocketAddress proxy, IOException failure) {
        // There is no alternative proxy, and the client reports the failure.
    }
}
