package io.lynse.http.running;

import io.lynse.http.auth.Allowance;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyQuota;
import io.lynse.http.auth.KeyUsage;
import io.lynse.http.auth.UsageRegistry;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.quota.StorageQuotas;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;

import jakarta.servlet.http.HttpServletRequest;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/** Reports the usage and the quotas of the keys that the {@link Viewer} sees, for each process. */
@RestController
public final class UsageController {

    public static final String PATH = "/api/v1/cluster/usage";

    private static final Comparator<Map<String, Object>> BY_KEY_AND_NODE =
            Comparator.comparing(row -> row.get("key") + " " + row.get("node"));

    private final UsageRegistry registry;
    private final StorageQuotas storage;
    private final Supplier<QueryPeers> peers;

    UsageController(UsageRegistry registry, StorageQuotas storage, Supplier<QueryPeers> peers) {
        this.storage = storage;
        this.registry = registry;
        this.peers = peers;
    }

    @GetMapping(PATH)
    @RoutePolicy(
            access = Access.ANY,
            traits = {Trait.SCOPED, Trait.LOAD_CONTROL})
    Map<String, Object> usage(HttpServletRequest request) {
        if (Caller.isGateway())
            throw new HttpRejection(
                    403,
                    ErrorCodes.FORBIDDEN,
                    "The usage of a gateway's key covers all its tenants. Use an operator's key.");
        Viewer viewer = Viewer.resolve(request);
        QueryPeers.Replies<Map<String, Object>> others =
                peers.get().select(request.getQueryString()).usage(viewer);
        // Two addresses can lead to one process.
        var rows = new TreeSet<>(BY_KEY_AND_NODE);
        rows.addAll(others.values());
        Function<Allowance, StorageQuotas.Report> reporter = storage.reporter();
        for (var used : registry.used().entrySet()) {
            if (viewer.sees(used.getKey()))
                rows.add(toJson(used.getKey(), used.getValue(), reporter));
        }
        return Map.of(
                "data",
                Map.of("usage", List.copyOf(rows), "unreachable_nodes", others.unreachable()));
    }

    private Map<String, Object> toJson(
            String key, KeyUsage usage, Function<Allowance, StorageQuotas.Report> reporter) {
        KeyQuota quota = usage.latestQuota();
        var limits = new LinkedHashMap<String, Long>();
        var refused = new LinkedHashMap<String, Long>();
        for (KeyQuota.Kind kind : KeyQuota.Kind.values()) {
            if (quota.limits().containsKey(kind)) limits.put(kind.label(), quota.limit(kind));
            refused.put(kind.label(), usage.refusals(kind));
        }
        var json = new LinkedHashMap<String, Object>();
        json.put("key", key);
        json.put("node", peers.get().self());
        json.put("requests", usage.requests());
        json.put("ingest_bytes", usage.ingestBytes());
        json.put("active_queries", usage.activeQueries());
        json.put("quotas", limits);
        json.put("refused", refused);
        if (usage.allowance() instanceof Allowance allowance) {
            StorageQuotas.Report report =
                    reporter.apply(new Allowance(key, allowance.scope(), quota));
            var used = new LinkedHashMap<String, Long>();
            report.amounts().forEach((kind, amount) -> used.put(kind.label(), amount));
            json.put("used", used);
            json.put("used_is_estimate", !report.isComplete());
            if (report.age() instanceof Duration age) json.put("used_age_seconds", age.toSeconds());
        }
        return json;
    }
}
