package io.lynse.shard.app;

import io.lynse.config.command.ServeOptions;
import io.lynse.http.app.ServiceApplication;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A complete node in the test JVM on ephemeral ports, with an HTTP client for it. */
final class RunningNode implements AutoCloseable {

    final ConfigurableApplicationContext context;
    private final @Nullable String key;

    static RunningNode start(Path directory) {
        return start(directory, Map.of(), null);
    }

    /**
     * Starts a node with additional properties.
     *
     * @param key the API key to send with every request, or null
     */
    static RunningNode start(Path directory, Map<String, Object> overrides, @Nullable String key) {
        return new RunningNode(application(directory, overrides).run(), key);
    }

    static RunningNode startWithBean(Path directory, String name, Object bean) {
        SpringApplication application = application(directory, Map.of());
        application.addInitializers(
                context -> context.getBeanFactory().registerSingleton(name, bean));
        return new RunningNode(application.run(), null);
    }

    private static SpringApplication application(Path directory, Map<String, Object> overrides) {
        var properties =
                new HashMap<String, Object>(
                        Map.of(
                                "lynse.data-dir",
                                directory.toString(),
                                "server.port",
                                0,
                                "lynse.grpc.port",
                                0,
                                "lynse.warm-up",
                                false));
        properties.putAll(overrides);
        return ServiceApplication.of(new ServeOptions(), ShardNode.class, properties);
    }

    private RunningNode(ConfigurableApplicationContext context, @Nullable String key) {
        this.context = context;
        this.key = key;
    }

    int httpPort() {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    int grpcPort() {
        return context.getEnvironment().getRequiredProperty("lynse.grpc.local-port", Integer.class);
    }

    ApiResponse get(String path) {
        try {
            return api().get(path);
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    ApiResponse post(String path, String json) {
        try {
            return api().postJson(path, json);
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    private Api api() {
        return Api.at(httpPort()).withKey(key == null ? "" : key);
    }

    @Override
    public void close() {
        context.close();
    }
}
