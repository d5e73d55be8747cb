package io.lynse.net;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The parsed value of a proxy variable. Errors never quote it, because it can hold a password. */
record ProxyUrl(InetSocketAddress address, @Nullable PasswordAuthentication credentials) {

    /**
     * The credentials end at the last {@code @}, because a user name can be an email address.
     * Unlike {@code URI}, the pattern accepts underscores, which container names often have.
     */
    private static final Pattern SYNTAX =
            Pattern.compile(
                    "(?:(?<scheme>[a-zA-Z][a-zA-Z0-9]*)://"
                            + "(?:(?<user>[^:/?#]*)(?::(?<password>[^/?#]*))?@)?)?"
                            + "(?<host>[\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(?<port>\\d{1,5}))?/?");

    @SuppressWarnings("UnusedException") // the cause can quote the password
    static ProxyUrl parse(String variable, String value) {
        Matcher url = SYNTAX.matcher(value);
        if (!url.matches()) throw malformed(variable);
        String scheme = Objects.requireNonNullElse(url.group("scheme"), "http");
        if (!scheme.equalsIgnoreCase("http")) {
            throw new IllegalArgumentException(
                    variable
                            + " must begin with http://, because SOCKS and TLS connections to a"
                            + " proxy are not supported. To bypass the proxy, set NO_PROXY.");
        }
        String user = url.group("user");
        String password = Objects.requireNonNullElse(url.group("password"), "");
        int port = Integer.parseInt(Objects.requireNonNullElse(url.group("port"), "80"));
        try {
            return new ProxyUrl(
                    InetSocketAddress.createUnresolved(url.group("host"), port),
                    user == null
                            ? null
                            : new PasswordAuthentication(
                                    decode(user), decode(password).toCharArray()));
        } catch (IllegalArgumentException invalidPortOrEscape) {
            throw malformed(variable);
        }
    }

    Proxy toProxy() {
        return new Proxy(Proxy.Type.HTTP, address);
    }

    private static String decode(String text) {
        return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static IllegalArgumentException malformed(String variable) {
        return new IllegalArgumentException(
                variable
                        + " must have the form http://[USER:PASSWORD@]HOST:PORT. Percent-encode"
                        + " special characters in the credentials.");
    }
}
