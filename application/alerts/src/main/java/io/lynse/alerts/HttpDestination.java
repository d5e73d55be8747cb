package io.lynse.alerts;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.config.settings.AlertSettings;
import io.lynse.net.HttpClients;
import io.lynse.net.OutboundProxies;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

import javax.net.ssl.SSLException;

/** Posts notifications to a URL from the server's configuration. */
final class HttpDestination implements Destination, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String ALERTS_PATH = "/api/v2/alerts";

    private final Kind kind;
    private final HttpRequest.Builder template;
    private final HttpClient http;

    static List<HttpDestination> of(AlertSettings settings) {
        var all = new ArrayList<HttpDestination>();
        if (settings.alertmanagerUrl() != null)
            all.add(
                    new HttpDestination(
                            Kind.ALERTMANAGER,
                            URI.create(settings.alertmanagerUrl()),
                            settings.alertmanagerToken()));
        if (settings.webhookUrl() != null)
            all.add(
                    new HttpDestination(
                            Kind.WEBHOOK,
                            URI.create(settings.webhookUrl()),
                            settings.webhookToken()));
        return all;
    }

    private HttpDestination(Kind kind, URI url, @Nullable String token) {
        this.kind = kind;
        String path = url.getRawPath();
        if (kind == Kind.ALERTMANAGER)
            path = path.replaceFirst("(" + ALERTS_PATH + ")?/*$", ALERTS_PATH);
        String address = url.getRawAuthority().replaceFirst(".*@", "");
        String query = url.getRawQuery() == null ? "" : "?" + url.getRawQuery();
        template =
                HttpRequest.newBuilder(URI.create(url.getScheme() + "://" + address + path + query))
                        .timeout(TIMEOUT)
                        .header("Content-Type", "application/json");
        var proxies = OutboundProxies.fromEnvironment();
        proxies.authorization(url)
                .ifPresent(value -> template.header("Proxy-Authorization", value));
        http = HttpClients.builder().proxy(proxies).connectTimeout(TIMEOUT).build();
        String user = url.getUserInfo();
        if (token != null) {
            template.header("Authorization", "Bearer " + token);
        } else if (user != null) {
            byte[] credentials = (user.contains(":") ? user : user + ":").getBytes(UTF_8);
            template.header(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials));
        }
    }

    @Override
    public Kind kind() {
        return kind;
    }

    @Override
    @SuppressWarnings("UnusedException") // the cause can contain the address
    public void send(List<Notification> batch, long nowMillis)
            throws IOException, InterruptedException {
        byte[] body = NotificationJson.encode(kind, batch, nowMillis);
        HttpResponse<InputStream> response;
        try {
            response =
                    http.send(
                            template.copy()
                                    .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                                    .build(),
                            HttpResponse.BodyHandlers.ofInputStream());
            // The body is not read, because the timeout does not cover it.
            // If a proxy refuses a tunnel with status 407, there is no body.
            if (response.body() != null) response.body().close();
        } catch (IOException | IllegalArgumentException failed) {
            throw new IOException(
                    switch (failed) {
                        case HttpTimeoutException _ ->
                                "no response within " + TIMEOUT.toSeconds() + " s";
                        case SSLException _ ->
                                "TLS failed; check the certificate and the JVM trust store";
                        case ConnectException _ ->
                                "the connection was refused, or the host is unknown";
                        default -> "the connection ended without a valid response";
                    });
        }
        int status = response.statusCode();
        if (status == 407)
            throw new IOException(
                    "HTTP status 407; check the credentials in HTTPS_PROXY or HTTP_PROXY");
        if (status / 100 != 2)
            throw new IOException(
                    "HTTP status "
                            + status
                            + (status / 100 == 3 ? "; redirects are not followed" : ""));
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
