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
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Applies the ingest rates to one attempt of a request. Each stream is admitted or throttled as a
 * whole, and pays only for the events that the attempt has stored. Not thread-safe.
 */
public final class RateAdmission {
    /** The events of one stream in the request. */
    private static final class Share {
        final int position;
        final boolean writable;
        final @Nullable IngestRate rate;
        long bytes;
        long chargedBytes;
        IngestReport.@Nullable Throttled throttled;
        boolean storedEarlier;

        Share(int position, boolean writable, @Nullable IngestRate rate) {
            this.position = position;
            this.writable = writable;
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
                                    shares.size(),
                                    allowed,
                                    allowed
                                            ? settings.ingestRateFor(events.stream()).orElse(null)
                                            : null);
                    shares.put(events.stream(), share);
                }
                share.bytes += events.batch().remaining();
            }
        }
    }

    /** Returns whether the rates can admit one stream of the request and throttle another. */
    public boolean canSplit() {
        return shares.size() > 1 && shares.values().stream().anyMatch(share -> share.rate != null);
    }

    /** Stores the admitted streams of a first attempt. */
    public IngestReport store(Ingest ingest, Function<Ingest, IngestReport> store) {
        return store(ingest, new BitSet(), store);
    }

    /**
     * Stores the admitted streams that no earlier attempt has stored.
     *
     * @param storedStreams the positions of the request's streams that are completely stored. This
     *     method adds those that it stores.
     */
    public IngestReport store(
            Ingest ingest, BitSet storedStreams, Function<Ingest, IngestReport> store) {
        shares.forEach((stream, share) -> admit(stream, share, storedStreams));
        try {
            IngestReport report =
                    shares.values().stream()
                                    .anyMatch(
                                            share -> share.storedEarlier || share.throttled != null)
                            ? IngestReport.storeUndecided(
                                    ingest,
                                    this::outcomeWithoutWrite,
                                    rest -> store.apply(subset(ingest, rest)))
                            : store.apply(ingest);
            settle(ingest.parts(), report, storedStreams);
            return report;
        } finally {
            shares.forEach(
                    (stream, share) -> {
                        if (share.chargedBytes > 0) buckets.refund(stream, share.chargedBytes);
                    });
        }
    }

    private void admit(String stream, Share share, BitSet storedStreams) {
        share.storedEarlier = share.writable && storedStreams.get(share.position);
        if (share.rate == null || share.storedEarlier) return;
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

    private IngestReport.@Nullable Outcome outcomeWithoutWrite(IngestPart.StreamEvents events) {
        Share share = shareOf(events);
        if (!share.storedEarlier) return share.throttled;
        var all = new BitSet();
        all.set(0, events.count());
        return new IngestReport.Stored(new SkippedEvents(all, new BitSet()));
    }

    /**
     * A subset gets a key of its own. Under the request's key, its cached result would acknowledge
     * the other streams to a retry.
     */
    private static Ingest subset(Ingest whole, List<IngestPart> parts) {
        var key = new IdempotencyKey(UUID.randomUUID().toString());
        return new Ingest(parts, whole.arrivalMillis(), key, 0, whole.partial());
    }

    /** Leaves in each share the charge for the events that were not newly stored. */
    private void settle(List<IngestPart> parts, IngestReport report, BitSet storedStreams) {
        var complete = new BitSet();
        complete.set(0, shares.size());
        for (IngestPart part : parts) {
            for (int i = 0; i < part.streams().size(); i++) {
                IngestPart.StreamEvents events = part.streams().get(i);
                Share share = shareOf(events);
                if (report.outcome(new IngestPart.BatchId(part.shard(), part.number(), i))
                        instanceof IngestReport.Stored(SkippedEvents skipped)) {
                    long added = events.count() - skipped.repeated().cardinality();
                    share.chargedBytes -= events.batch().remaining() * added / events.count();
                } else {
                    complete.clear(share.position);
                }
            }
        }
        storedStreams.or(complete);
    }

    private Share shareOf(IngestPart.StreamEvents events) {
        return Objects.requireNonNull(shares.get(events.stream()));
    }
}
