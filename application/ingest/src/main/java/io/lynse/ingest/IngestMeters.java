package io.lynse.ingest;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import java.util.Locale;

/** The ingest counters of one protocol. */
public record IngestMeters(
        Counter stored,
        Counter duplicates,
        Counter failed,
        Counter bytes,
        Counter withoutTimestamp,
        Counter withoutHost) {

    public static IngestMeters register(MeterRegistry registry, IngestProtocol protocol) {
        return new IngestMeters(
                counter(registry, protocol, "events", "events that were stored"),
                counter(
                        registry,
                        protocol,
                        "duplicate.events",
                        "events dropped as repeats of a stored Loki entry or document id"),
                counter(registry, protocol, "failed.events", "events refused in a valid request"),
                counter(registry, protocol, "bytes", "raw bytes of the events that were stored"),
                counter(
                        registry,
                        protocol,
                        "events.without.timestamp",
                        "stored events that were given the receive time"),
                counter(registry, protocol, "events.without.host", "stored events without a host"));
    }

    private static Counter counter(
            MeterRegistry registry, IngestProtocol protocol, String name, String description) {
        return Counter.builder("lynse.logs.ingest." + name)
                .tag("protocol", protocol.name().toLowerCase(Locale.ROOT))
                .description(description)
                .register(registry);
    }
}
