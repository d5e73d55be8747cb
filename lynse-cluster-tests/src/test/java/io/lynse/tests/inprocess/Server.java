package io.lynse.tests.inprocess;

import io.lynse.coordinator.app.CoordinatorNode;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.http.app.ServeOptions;
import io.lynse.http.auth.ApiKeys;
import io.lynse.shard.app.ShardNode;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.context.WebApplicationContext;
import org.springframework.web.servlet.mvc.method.RequestMappingInfoHandlerMapping;

/** A shard node or coordinator of the current build, running in this JVM. */
public record Server(ConfigurableApplicationContext context, Api api) implements AutoCloseable {

    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final String LOOPBACK = "127.0.0.1";
    private static final Pattern LABEL = Pattern.compile("[{,](\\w+)=\"");

    public static Server node(Path directory) {
        return node(directory, LOOPBACK, FreePorts.find(1).getFirst());
    }

    public static Server node(Path directory, String host, int port) {
        Map<String, Object> settings = Map.of("lynse.data-dir", directory.toString(),
                "server.address", host, "server.port", port, "lynse.warm-up", false);
        return new Server(new ServeOptions().application(ShardNode.class, settings).run(), api(host, port));
    }

    public static Server coordinator(Path clusterJson, Path cache) {
        int port = FreePorts.find(1).getFirst();
        Api api = api(LOOPBACK, port);
        ClusterConfig config = ClusterConfigFile.read(clusterJson);
        var settings = new CoordinatorSettings(
                config, cache, ApiKeys.NONE, api.base(), api.base(), Duration.ofSeconds(5), config.owners(), TIMEOUT);
        var application = new ServeOptions().application(CoordinatorNode.class, Map.of("server.port", port));
        return new Server(CoordinatorNode.start(application, settings), api);
    }

    private static Api api(String host, int port) {
        return new Api("http://" + host + ":" + port, "").withTimeout(TIMEOUT);
    }

    /** Returns the sum of all series of a metric. */
    public long metric(String name) throws IOException {
        List<String> series = series().stream().filter(line -> nameOf(line).equals(name)).toList();
        if (series.isEmpty()) throw new AssertionError("/metrics has no " + name);
        return (long) series.stream().mapToDouble(line -> Double.parseDouble(line.replaceAll(".* ", ""))).sum();
    }

    /** Returns {@code name} for each of the product's metrics, and {@code name{label}} for each of their labels. */
    public Set<String> metricNames() throws IOException {
        var names = new TreeSet<String>();
        for (String line : series()) {
            names.add(nameOf(line));
            LABEL.matcher(line).results().forEach(label -> names.add(nameOf(line) + "{" + label.group(1) + "}"));
        }
        return names;
    }

    private List<String> series() throws IOException {
        return api.get("/metrics").orFail("/metrics").text().lines().filter(line -> line.startsWith("lynse")).toList();
    }

    private static String nameOf(String series) {
        return series.replaceAll("[{ ].*", "");
    }

    /** Returns {@code METHOD /path} for each route. The servlets beside the dispatcher accept only POST. */
    public Set<String> routes() {
        var routes = new TreeSet<String>();
        for (var mapping : context.getBeansOfType(RequestMappingInfoHandlerMapping.class).values()) {
            for (var route : mapping.getHandlerMethods().keySet()) {
                for (var method : route.getMethodsCondition().getMethods()) {
                    route.getPatternValues().forEach(path -> routes.add(method + " " + path));
                }
            }
        }
        if (context instanceof WebApplicationContext web && web.getServletContext() != null) {
            web.getServletContext().getServletRegistrations().values().stream()
                    .flatMap(servlet -> servlet.getMappings().stream())
                    .filter(path -> !path.equals("/"))
                    .forEach(path -> routes.add("POST " + path));
        }
        return routes;
    }

    @Override
    public void close() {
        context.close();
    }
}
