package io.lynse.http.app;

import io.lynse.config.settings.LogApiSettings;
import io.lynse.files.FileDescriptors;
import io.lynse.http.app.ServiceInfo.Readiness;
import io.lynse.http.auth.Caller;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.ProductVersion;

import jakarta.servlet.http.HttpServletResponse;

import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;

import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/** Serves the paths that need no API key: service identity, liveness and readiness. */
@Controller
final class ServiceController {

    private final ServiceInfo serviceInfo;
    private final LogApiSettings logSettings;

    ServiceController(ServiceInfo serviceInfo, LogApiSettings logSettings) {
        this.logSettings = logSettings;
        this.serviceInfo = serviceInfo;
    }

    /** Adds the members and the header by which Elasticsearch clients recognize a server. */
    @GetMapping("/")
    @RoutePolicy(
            access = Access.PUBLIC,
            traits = {Trait.EVERY_NODE, Trait.DURING_RESTORE, Trait.ALL_METHODS})
    void root(HttpServletResponse response) throws IOException {
        var body =
                new TreeMap<>(
                        serviceInfo.identity().rootMembers(logSettings.elasticsearchVersion()));
        body.putAll(serviceInfo.root());
        response.setHeader(ClusterIdentity.PRODUCT_HEADER, ClusterIdentity.PRODUCT);
        send(response, 200, body);
    }

    /** Adds LynxDB's {@code data} member to the liveness response. The status is always 200. */
    @GetMapping("/health")
    @RoutePolicy(
            access = Access.PUBLIC,
            traits = {Trait.EVERY_NODE, Trait.DURING_RESTORE, Trait.ALL_METHODS})
    void health(HttpServletResponse response) throws IOException {
        boolean degraded = serviceInfo.isDegraded() || FileDescriptors.areExhausted();
        var data = new TreeMap<String, Object>();
        data.put("status", degraded ? "degraded" : "healthy");
        data.put("degraded", degraded);
        data.put("version", ProductVersion.number());
        var body = new TreeMap<>(serviceInfo.health());
        body.put("data", data);
        send(response, 200, body);
    }

    @GetMapping("/healthz")
    @RoutePolicy(
            access = Access.PUBLIC,
            traits = {Trait.EVERY_NODE, Trait.DURING_RESTORE, Trait.ALL_METHODS})
    void liveness(HttpServletResponse response) throws IOException {
        send(response, 200, serviceInfo.health());
    }

    @GetMapping("/readyz")
    @RoutePolicy(
            access = Access.PUBLIC,
            traits = {Trait.EVERY_NODE, Trait.DURING_RESTORE, Trait.ALL_METHODS})
    void ready(HttpServletResponse response) throws IOException {
        Readiness readiness =
                FileDescriptors.areExhausted()
                        ? new Readiness(
                                false,
                                Map.of("status", "not_ready", "trouble", "too many open files"))
                        : serviceInfo.readiness();
        var body = new TreeMap<>(readiness.body());
        if (Caller.scope().isLimited()) {
            // These details can name the collections of any database.
            body.remove("unavailable_collections");
            body.remove("trouble");
        }
        send(response, readiness.ready() ? 200 : 503, body);
    }

    private static void send(HttpServletResponse response, int status, Map<String, Object> body)
            throws IOException {
        JsonOut json = new JsonOut(128).object(new TreeMap<>(body));
        response.setStatus(status);
        response.setContentType("application/json");
        json.finish(response);
    }
}
