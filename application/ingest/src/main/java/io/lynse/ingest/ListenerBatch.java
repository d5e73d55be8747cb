package io.lynse.ingest;

import io.lynse.backend.LogBackend;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestPart;
import io.lynse.events.model.IngestReport;
import io.lynse.maintenance.retention.ActiveLogSettings;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;

import org.jspecify.annotations.Nullable;

import java.time.ZoneId;
import java.util.List;
import java.util.UUID;

/**
 * Events from a protocol that has no responses, so the server retries instead of the sender. All
 * attempts use the same write ids, and an attempt omits the parts that are already acknowledged.
 * The caller limits the size of a batch. Not thread-safe.
 */
public final class ListenerBatch extends EventCollector {
    private final IdempotencyKey key = new IdempotencyKey(UUID.randomUUID().toString());
    private final ActiveLogSettings settings;
    private final StreamBuckets buckets;
    private final IngestMeters meters;
    private @Nullable List<IngestPart> pending;
    private boolean admitted;

    public ListenerBatch(
            LogBackend backend,
            ActiveLogSettings settings,
            StreamBuckets buckets,
            IngestMeters meters,
            ZoneId zone) {
        super(backend, settings, meters, RequestMemory.unbounded(), zone);
        this.settings = settings;
        this.buckets = buckets;
        this.meters = meters;
        // A sender's messages form one sequence, so equal times must keep their order across
        // batches.
        setOffset(
                backend.maySpread()
                        ? new GroupOffset.TimeSlices(Long.MIN_VALUE)
                        : GroupOffset.NONE);
    }

    /** Lets the next commit exceed the ingest rate, because the process is about to stop. */
    public void ignoreRate() {
        admitted = true;
    }

    /**
     * Stores the pending events, which must belong to one stream. No event may be added after the
     * first call.
     *
     * @throws LynseException if some events are still pending; the call can then be repeated
     */
    public void commit(Deadline deadline) {
        List<IngestPart> parts = pending != null ? pending : finishParts();
        var ingest = new Ingest(parts, settings.arrivalMillis(), key, 0, true, false, routing());
        IngestReport report =
                admitted
                        ? store(ingest, deadline)
                        : new RateAdmission(buckets, settings.current(), parts, _ -> true)
                                .storeWhole(ingest, whole -> store(whole, deadline));
        IngestReport.Throttled throttled = report.throttled();
        if (throttled != null) {
            if (pending == null) meters.throttled().increment(accepted());
            pending = parts;
            throw new LynseException(
                    new LynseError.Overloaded(throttled.reason(), throttled.retryAfter()));
        }
        admitted = true;
        countOutcomes(
                parts.stream().filter(part -> errorOf(part, report) == null).toList(), report);
        pending = parts.stream().filter(part -> errorOf(part, report) != null).toList();
        LynseError error = pending.isEmpty() ? null : errorOf(pending.getFirst(), report);
        if (error != null) throw new LynseException(error);
    }

    /** Returns the number of events that no group has acknowledged or refused. */
    public int pendingEvents() {
        return pending == null ? accepted() : pending.stream().mapToInt(IngestPart::events).sum();
    }

    private static @Nullable LynseError errorOf(IngestPart part, IngestReport report) {
        for (int i = 0; i < part.streams().size(); i++) {
            var batch = new IngestPart.BatchId(part.shard(), part.number(), i);
            if (report.outcome(batch) instanceof IngestReport.Failed(LynseError error))
                return error;
        }
        return null;
    }
}
