package io.lynse.ingest;

import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestPart;
import io.lynse.events.model.IngestReport;
import io.lynse.model.logs.IngestRate;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.model.request.IdempotencyKey;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Applies the ingest rates to one attempt of a request. A stream pays only for the events that the
 * attempt has stored. Not thread-safe.
 */
public final class RateAdmission {
    /** The events of one stream in the request. */
    private static final class Share {
        final @Nullable IngestRate rate;
        long bytes;
        long chargedBytes;
        IngestReport.@Nullable Throttled throttled;

        Share(@Nullable IngestRate rate) {
            this.rate = rate;
        }
    }

    private final StreamBuckets buckets;
    private final Map<String, Share> shares = new LinkedHashMap<>();

    /**
     * Prepares the admission of a request's parts.
     *
     * @param writable accepts the caller's streams. No other stream is charged or throttled.
     */
    public RateAdmission(
            StreamBuckets buckets,
            LogSettings settings,
            List<IngestPart> parts,
            Predicate<String> writable) {
        this.buckets = buckets;
        for (IngestPart part : parts) {
            for (IngestPart.StreamEvents events : part.streams()) {
                Share share = shares.get(events.stream());
                if (share == null) {
                    boolean allowed = writable.test(events.stream());
                    share =
                            new Share(
                                    allowed
                                            ? settings.ingestRateFor(events.stream()).orElse(null)
                                            : null);
                    shares.put(events.stream(), share);
                }
                share.bytes += events.expandedBytes();
            }
        }
    }

    /**
     * Stores all events, or none if any stream is throttled. A sender that repeats the whole
     * request would otherwise store the other streams twice.
     */
    public IngestReport storeWhole(Ingest ingest, Function<Ingest, IngestReport> store) {
        return charged(
                ingest,
                throttled ->
                        throttled == null
                                ? store.apply(ingest)
                                : IngestReport.storeUndecided(
                                        ingest,
                                        _ -> throttled,
                                        rest -> store.apply(subset(ingest, rest))));
    }

    /** Stores the streams that are within their rates, for a sender that retries single events. */
    public IngestReport storeAdmittedStreams(Ingest ingest, Function<Ingest, IngestReport> store) {
        return charged(
                ingest,
                throttled ->
                        throttled == null
                                ? store.apply(ingest)
                                : IngestReport.storeUndecided(
                                        ingest,
                                        events -> shareOf(events).throttled,
                                        rest -> store.apply(subset(ingest, rest))));
    }

    /**
     * Charges each stream, and refunds what the write has not stored.
     *
     * @param write receives the refusal of the first throttled stream, or null
     */
    private IngestReport charged(
            Ingest ingest, Function<IngestReport.@Nullable Throttled, IngestReport> write) {
        IngestReport.Throttled first = null;
        for (Map.Entry<String, Share> each : shares.entrySet()) {
            admit(each.getKey(), each.getValue());
            if (first == null) first = each.getValue().throttled;
        }
        try {
            IngestReport report = write.apply(first);
            settle(ingest.parts(), report);
            return report;
        } finally {
            shares.forEach((stream, share) -> {
                if (share.chargedBytes > 0) buckets.refund(stream, share.chargedBytes);
            });
        }
    }

    private void admit(String stream, Share share) {
        if (share.rate == null) return;
        long limit = share.rate.bytesPerSecond();
        Duration delay = buckets.tryCharge(stream, share.bytes, limit);
        if (delay.isZero()) {
            share.chargedBytes = share.bytes;
            return;
        }
        share.throttled =
                new IngestReport.Throttled(
                        "The stream '%s' has reached its quota ingest_bytes_per_second=%s on this node, so its events were not stored. Retry later, or raise the rate with lynse retention set-rate."
                                .formatted(stream, limit),
                        delay);
    }

    /**
     * A subset gets a key of its own. Under the request's key, its cached result would acknowledge
     * the other streams to a retry.
     */
    private static Ingest subset(Ingest whole, List<IngestPart> parts) {
        var key = new IdempotencyKey(UUID.randomUUID().toString());
        return new Ingest(
                parts, whole.arrivalMillis(), key, 0, whole.partial(), false, whole.routing());
    }

    /** Leaves in each share the charge for the events that were not newly stored. */
    private void settle(List<IngestPart> parts, IngestReport report) {
        for (IngestPart part : parts) {
            for (int i = 0; i < part.streams().size(); i++) {
                IngestPart.StreamEvents events = part.streams().get(i);
                Share share = shareOf(events);
                if (report.outcome(new IngestPart.BatchId(part.shard(), part.number(), i))
                        instanceof IngestReport.Stored(SkippedEvents skipped)) {
                    long added = events.count() - skipped.repeated().cardinality();
                    share.chargedBytes -= events.expandedBytes() * added / events.count();
                }
            }
        }
    }

    private Share shareOf(IngestPart.StreamEvents events) {
        return Objects.requireNonNull(shares.get(events.stream()));
    }
}
