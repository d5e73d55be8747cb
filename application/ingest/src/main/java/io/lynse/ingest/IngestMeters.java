package io.lynse.ingest;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import java.util.Locale;

/** The ingest counters of one protocol. */
public record IngestMeters(
        Counter stored,
        Counter duplicates,
        Counter failed,
        Counter throttled,
        Counter bytes,
        Counter withoutTimestamp,
        Counter withoutHost) {

    public static IngestMeters register(MeterRegistry registry, IngestProtocol protocol) {
        return new IngestMeters(
                counter(registry, protocol, "events"),
                counter(registry, protocol, "duplicate.events"),
                counter(registry, protocol, "failed.events"),
                counter(registry, protocol, "throttled.events"),
                counter(registry, protocol, "bytes"),
                counter(registry, protocol, "events.without.timestamp"),
                counter(registry, protocol, "events.without.host"));
    }

    private static Counter counter(MeterRegistry registry, IngestProtocol protocol, String name) {
        return Counter.builder("lynse.logs.ingest." + name)
                .tag("protocol", protocol.name().toLowerCase(Locale.ROOT))
                .register(registry);
    }
}
