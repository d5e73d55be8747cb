package io.lynse.http.auth;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.ToLongFunction;

/**
 * The usage of each key on this process, and its metrics. Only authenticated keys have an entry, so
 * a client cannot add series. Thread-safe.
 */
public final class UsageRegistry {

    /** Further keys share one set of series. Their quotas remain separate. */
    static final int LABELLED_KEYS_MAX = 500;

    private final MeterRegistry meters;
    private final Map<String, KeyUsage> usageByKey = new ConcurrentHashMap<>();
    private final Collection<KeyUsage> unlabelled = new ConcurrentLinkedQueue<>();

    public UsageRegistry(MeterRegistry meters) {
        this.meters = meters;
        export("(other)", unlabelled);
    }

    /** Returns the usage of a key, and starts its series on the first call. */
    public KeyUsage of(String keyName) {
        KeyUsage usage = usageByKey.get(keyName);
        return usage != null ? usage : add(keyName);
    }

    /** Returns the keys that have been used since the process started, by name. */
    public Map<String, KeyUsage> used() {
        return Map.copyOf(usageByKey);
    }

    private synchronized KeyUsage add(String keyName) {
        var usage = new KeyUsage(keyName, System::nanoTime);
        KeyUsage earlier = usageByKey.putIfAbsent(keyName, usage);
        if (earlier != null) return earlier;
        if (usageByKey.size() <= LABELLED_KEYS_MAX) export(keyName, List.of(usage));
        else unlabelled.add(usage);
        return usage;
    }

    private void export(String label, Collection<KeyUsage> keys) {
        Tags tags = Tags.of("key", label);
        exportCounter("lynse.key.requests", tags, keys, KeyUsage::requests);
        exportCounter("lynse.key.ingest.bytes", tags, keys, KeyUsage::ingestBytes);
        for (KeyQuota.Kind kind : KeyQuota.Kind.values()) {
            exportCounter(
                    "lynse.key.refused.requests",
                    tags.and("quota", kind.label()),
                    keys,
                    usage -> usage.refusals(kind));
        }
        Gauge.builder("lynse.key.active.queries", () -> sum(keys, KeyUsage::activeQueries))
                .tags(tags)
                .register(meters);
    }

    private void exportCounter(
            String name, Tags tags, Collection<KeyUsage> keys, ToLongFunction<KeyUsage> count) {
        // Micrometer references the second argument weakly, so the function must hold the keys.
        FunctionCounter.builder(name, this, _ -> sum(keys, count)).tags(tags).register(meters);
    }

    private static double sum(Collection<KeyUsage> keys, ToLongFunction<KeyUsage> count) {
        return (double) keys.stream().mapToLong(count).sum();
    }
}
