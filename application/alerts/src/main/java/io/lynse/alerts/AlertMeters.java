package io.lynse.alerts;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import java.util.function.Supplier;

/** The counters of alert rules. Read keys see them, so no label names a rule. */
final class AlertMeters {
    final Counter evaluations;
    final Counter failures;
    final Counter skippedWindows;
    final Counter dropped;
    private final MeterRegistry registry;

    AlertMeters(MeterRegistry registry) {
        this.registry = registry;
        evaluations = counter("evaluations", "Windows that alert rules evaluated");
        failures = counter("evaluation.failures", "Failed attempts to evaluate an alert rule");
        skippedWindows = counter("windows.skipped", "Windows that alert rules never evaluated");
        dropped = counter("notifications.dropped", "Notifications dropped without delivery");
        for (Destination.Kind kind : Destination.Kind.values()) {
            // A series that starts at zero shows its first increase.
            deliveries(kind, true).increment(0);
            deliveries(kind, false).increment(0);
        }
    }

    Counter deliveries(Destination.Kind kind, boolean accepted) {
        return counter(
                "deliveries",
                "Requests to the destinations of alerts",
                "destination",
                kind.toString(),
                "outcome",
                accepted ? "accepted" : "failed");
    }

    void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder("lynse.alert." + name, value).description(description).register(registry);
    }

    private Counter counter(String name, String description, String... tags) {
        return Counter.builder("lynse.alert." + name)
                .description(description)
                .tags(tags)
                .register(registry);
    }
}
