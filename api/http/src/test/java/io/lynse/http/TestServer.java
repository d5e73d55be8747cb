package io.lynse.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.Backend;
import io.lynse.backend.InMemoryDatabases;
import io.lynse.backend.LogBackend;
import io.lynse.http.app.BootFeatures;
import io.lynse.http.app.HttpApi;
import io.lynse.http.app.ServiceInfo;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Serves the HTTP API from a real Tomcat on a free loopback port, usually backed by {@link
 * InMemoryDatabases}.
 */
public final class TestServer implements AutoCloseable {

    private final ConfigurableApplicationContext context;
    private final HttpClient client = HttpClient.newHttpClient();
    private final URI base;

    @Configuration(proxyBeanMethods = false)
    @Import({BootFeatures.class, HttpApi.class})
    static class App {}

    /**
     * Starts the server.
     *
     * @param settings Spring properties that are added to the defaults
     */
    public TestServer(InMemoryDatabases databases, Map<String, Object> settings) {
        this(databases.backend(), databases.cluster(), settings);
    }

    /**
     * Starts a server that also has log streams.
     *
     * @param protocols the Spring configurations of other protocols to serve
     */
    public TestServer(
            InMemoryDatabases databases,
            LogBackend logs,
            Map<String, Object> settings,
            Class<?>... protocols) {
        this(databases.backend(), logs, databases.cluster(), settings, protocols);
    }

    /**
     * @param coordinator whether the server presents itself as a coordinator instead of a
     *     standalone node
     */
    public TestServer(Backend backend, boolean coordinator, Map<String, Object> settings) {
        this(backend, null, coordinator, settings);
    }

    private TestServer(
            Backend backend,
            @Nullable LogBackend logs,
            boolean coordinator,
            Map<String, Object> settings,
            Class<?>... protocols) {
        ServiceInfo serviceInfo =
                coordinator
                        ? new ReadyCoordinatorInfo()
                        : ServiceInfo.node(Path.of("/data"), () -> true, Map::of);
        var properties = new LinkedHashMap<String, Object>();
        properties.put("server.address", "127.0.0.1");
        properties.put("server.port", 0);
        properties.put("logging.level.root", "warn");
        properties.putAll(settings);
        SpringApplication application = HttpApi.application(App.class, properties);
        application.addPrimarySources(List.of(protocols));
        application.addInitializers(starting -> {
            starting.getBeanFactory().registerSingleton("backend", backend);
            starting.getBeanFactory().registerSingleton("face", serviceInfo);
            if (logs != null) starting.getBeanFactory().registerSingleton("logs", logs);
        });
        context = application.run();
        base =
                URI.create(
                        "http://127.0.0.1:"
                                + context.getEnvironment()
                                        .getRequiredProperty("local.server.port"));
    }

    public <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    public WebServer webServer() {
        return Objects.requireNonNull(((WebServerApplicationContext) context).getWebServer());
    }

    public URI uri(String path) {
        return base.resolve(path);
    }

    public HttpResponse<byte[]> get(String path) {
        return send(HttpRequest.newBuilder(uri(path)).GET().build());
    }

    public HttpResponse<byte[]> json(String path, String body) {
        return send(
                HttpRequest.newBuilder(uri(path))
                        .header("content-type", "application/json")
                        .POST(BodyPublishers.ofString(body))
                        .build());
    }

    public HttpResponse<byte[]> binary(String path, byte[] body) {
        return send(
                HttpRequest.newBuilder(uri(path))
                        .header("content-type", "application/octet-stream")
                        .POST(BodyPublishers.ofByteArray(body))
                        .build());
    }

    /** Posts JSON, asserts success and returns the {@code params} of the response. */
    public JsonNode params(String path, String body) {
        return params(json(path, body));
    }

    public static JsonNode params(HttpResponse<byte[]> response) {
        JsonNode body = body(response);
        assertThat(response.statusCode()).as("%s", body).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type")).hasValue("application/json");
        assertThat(body.get("status").asString()).isEqualTo("success");
        return body.get("params");
    }

    public static JsonNode body(HttpResponse<byte[]> response) {
        return JsonMapper.shared().readTree(response.body());
    }

    public static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    public HttpResponse<byte[]> send(HttpRequest request) {
        try {
            return client.send(request, BodyHandlers.ofByteArray());
        } catch (IOException failed) {
            throw new AssertionError("no response to " + request, failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    @Override
    public void close() {
        client.close();
        context.close();
    }
}
