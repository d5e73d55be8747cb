package io.lynse.net;

import java.net.http.HttpClient;

import javax.net.ssl.SSLContext;

/**
 * Configures HTTP clients. A client uses HTTP/1.1, because an attempt to upgrade to HTTP/2 adds
 * overhead, and some servers drop the body of such a request. It follows no redirect, so
 * credentials reach only the configured address. It uses no proxy, unless the caller sets one, such
 * as {@link OutboundProxies}.
 */
public final class HttpClients {

    private HttpClients() {}

    /** Returns a builder that verifies servers with the JVM's trust store. */
    public static HttpClient.Builder builder() {
        return HttpClient.newBuilder()
                .proxy(HttpClient.Builder.NO_PROXY)
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER);
    }

    /** Like {@link #builder()}, but uses the given TLS context. */
    public static HttpClient.Builder builder(SSLContext tls) {
        return builder().sslContext(tls);
    }
}
