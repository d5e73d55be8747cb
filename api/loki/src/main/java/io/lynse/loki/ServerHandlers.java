package io.lynse.loki;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.http.app.HealthChecks;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.model.version.ProductVersion;
import io.lynse.query.logql.LogQl;

import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the server: its readiness, its version and its limits. */
@RestController
final class ServerHandlers {
    /** Clients select features by Loki's version. */
    private static final String LOKI_VERSION = "3.0.0";

    private final HealthChecks health;

    ServerHandlers(HealthChecks health) {
        this.health = health;
    }

    /** The route needs no key, so the response omits the details of {@code /readyz}. */
    @GetMapping("/ready")
    @RoutePolicy(
            access = Access.PUBLIC,
            traits = {Trait.EVERY_NODE, Trait.DURING_RESTORE, Trait.ALL_METHODS})
    void ready(HttpServletResponse response) throws IOException {
        boolean ready = health.isReady();
        response.setStatus(ready ? 200 : 503);
        response.setContentType("text/plain; charset=utf-8");
        response.getOutputStream()
                .write((ready ? "ready\n" : "not ready; see /readyz\n").getBytes(UTF_8));
    }

    @GetMapping("/loki/api/v1/status/buildinfo")
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void buildInfo(HttpServletResponse response) throws IOException {
        Map<String, Object> info =
                LokiResponses.object(
                        "version", LOKI_VERSION, "revision", "lynse-" + ProductVersion.number());
        for (String name : List.of("branch", "buildDate", "buildUser", "goVersion"))
            info.put(name, "");
        LokiResponses.send(response, info);
    }

    /**
     * Reports constants only, and no configuration. Retention differs between streams, so it is
     * omitted, and Logs Drilldown offers every time range.
     */
    @GetMapping("/loki/api/v1/drilldown-limits")
    @RoutePolicy(access = Access.READ, traits = Trait.SCOPED)
    void limits(HttpServletResponse response) throws IOException {
        var limits = new LinkedHashMap<String, Object>();
        limits.put("discover_log_levels", true);
        limits.put("max_entries_limit_per_query", LokiRequest.LIMIT_MAX);
        limits.put("max_query_series", LogQl.SERIES_MAX);
        limits.put("metric_aggregation_enabled", false);
        limits.put("volume_enabled", true);
        limits.put("volume_max_series", LokiRequest.LIMIT_MAX);
        Map<String, Object> body =
                LokiResponses.object("limits", limits, "pattern_ingester_enabled", true);
        body.put("version", LOKI_VERSION);
        LokiResponses.send(response, body);
    }
}
