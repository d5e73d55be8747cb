package io.lynse.http.app;

import io.lynse.config.settings.LogApiSettings;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.console.ConsoleFilter;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.version.ProductVersion;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;

import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Serves the identity of the service and its health summary. Neither needs an API key. */
@Controller
final class ServiceController {

    /** The start of the header that {@code HttpURLConnection} sends in Java 17 and earlier. */
    private static final String JAVA_DEFAULT_ACCEPT = "text/html,image/gif,image/jpeg,";

    private final ServiceInfo serviceInfo;
    private final HealthChecks checks;
    private final LogApiSettings logSettings;

    ServiceController(ServiceInfo serviceInfo, HealthChecks checks, LogApiSettings logSettings) {
        this.checks = checks;
        this.logSettings = logSettings;
        this.serviceInfo = serviceInfo;
    }

    /**
     * Redirects a browser to the console. Other clients get the members and the header by which
     * Elasticsearch clients recognize a server.
     */
    @GetMapping("/")
    @RoutePolicy(
            access = Access.PUBLIC,
            traits = {Trait.EVERY_NODE, Trait.DURING_RESTORE, Trait.ALL_METHODS})
    void root(HttpServletRequest request, HttpServletResponse response) throws IOException {
        response.addHeader("Vary", "Accept");
        if (isBrowser(request.getHeader("Accept"))) {
            ConsoleFilter.redirectToConsole(response);
            return;
        }
        var body =
                new TreeMap<>(
                        serviceInfo.identity().rootMembers(logSettings.elasticsearchVersion()));
        body.putAll(serviceInfo.root());
        response.setHeader(ClusterIdentity.PRODUCT_HEADER, ClusterIdentity.PRODUCT);
        send(response, body);
    }

    /** Adds LynxDB's {@code data} member to the liveness response. The status is always 200. */
    @GetMapping("/health")
    @RoutePolicy(
            access = Access.PUBLIC,
            traits = {Trait.EVERY_NODE, Trait.DURING_RESTORE, Trait.ALL_METHODS})
    void health(HttpServletResponse response) throws IOException {
        boolean degraded = serviceInfo.isDegraded() || checks.failureOutsideService().isPresent();
        var data = new TreeMap<String, Object>();
        data.put("status", degraded ? "degraded" : "healthy");
        data.put("degraded", degraded);
        data.put("version", ProductVersion.number());
        var body = new TreeMap<>(serviceInfo.health());
        body.put("data", data);
        send(response, body);
    }

    /** A browser lists HTML first, without a weight. */
    private static boolean isBrowser(@Nullable String accept) {
        if (accept == null) return false;
        String types = accept.toLowerCase(Locale.ROOT).replace(" ", "") + ",";
        return types.startsWith("text/html,")
                && !types.contains("json")
                && !types.startsWith(JAVA_DEFAULT_ACCEPT);
    }

    private static void send(HttpServletResponse response, Map<String, Object> body)
            throws IOException {
        JsonOut json = new JsonOut(128).object(new TreeMap<>(body));
        response.setContentType("application/json");
        json.finish(response);
    }
}
