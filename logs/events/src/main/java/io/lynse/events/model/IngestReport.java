package io.lynse.events.model;

import io.lynse.error.LynseError;
import io.lynse.events.model.IngestPart.BatchId;
import io.lynse.model.logs.SkippedEvents;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** What happened to the events of one ingest request. Thread-safe. */
public final class IngestReport {
    /** What happened to the events of one stream in one part. */
    public sealed interface Outcome {}

    /** The events are durable, or were already stored under their ids. */
    public record Stored(SkippedEvents skipped) implements Outcome {}

    /** The events are not stored, and a retry would not store them. */
    public record Refused(String reason) implements Outcome {}

    /** The group did not acknowledge the events. */
    public record Failed(LynseError error) implements Outcome {}

    /** The events are not stored, because their stream has exceeded its ingest rate. */
    public record Throttled(String reason, Duration retryAfter) implements Outcome {}

    private final Ingest ingest;
    private final Map<BatchId, Outcome> outcomes = new HashMap<>();
    private final List<LynseError> causes = new ArrayList<>();
    private long storedEvents;
    private int rotation;

    public IngestReport(Ingest ingest) {
        this.ingest = ingest;
    }

    /** Returns the report of a request that was stored whole. */
    public static IngestReport allStored(Ingest ingest) {
        var report = new IngestReport(ingest);
        for (IngestPart part : ingest.parts()) {
            for (int i = 0; i < part.streams().size(); i++)
                report.record(part, i, new Stored(SkippedEvents.NONE));
        }
        return report;
    }

    /** Returns the {@link Rotation} with which the parts were sent. */
    public synchronized int rotation() {
        return rotation;
    }

    public synchronized void setRotation(int rotation) {
        this.rotation = rotation;
    }

    synchronized void record(IngestPart part, int index, Outcome outcome) {
        outcomes.put(new BatchId(part.shard(), part.number(), index), outcome);
        if (outcome instanceof Stored) storedEvents += part.streams().get(index).count();
    }

    /** Records an error for all events of the parts that have no outcome yet. */
    public synchronized void failRemaining(List<IngestPart> parts, LynseError error) {
        causes.add(error);
        for (IngestPart part : parts) {
            for (int i = 0; i < part.streams().size(); i++)
                outcomes.putIfAbsent(
                        new BatchId(part.shard(), part.number(), i), new Failed(error));
        }
    }

    public synchronized Outcome outcome(BatchId batch) {
        return Objects.requireNonNull(outcomes.get(batch), "the batch has no outcome");
    }

    /** Returns the throttled outcome with the longest wait, or null if there is none. */
    public synchronized @Nullable Throttled throttled() {
        return outcomes.values().stream()
                .filter(Throttled.class::isInstance)
                .map(Throttled.class::cast)
                .max(Comparator.comparing(Throttled::retryAfter))
                .orElse(null);
    }

    /**
     * Returns the error of the whole request, or null if no shard group has failed. If nothing was
     * stored, it is the first cause. Otherwise it says what was stored.
     */
    public synchronized @Nullable LynseError failure() {
        if (causes.isEmpty()) return null;
        Optional<LynseError> inDoubt =
                causes.stream().filter(LynseError.OutcomeUnknown.class::isInstance).findFirst();
        LynseError cause = inDoubt.orElse(causes.getFirst());
        if (storedEvents == 0 && inDoubt.isEmpty()) return cause;
        String progress =
                "%d of %d events were stored%s"
                        .formatted(
                                storedEvents,
                                ingest.parts().stream().mapToLong(IngestPart::events).sum(),
                                inDoubt.isPresent() ? ", and more may have been" : "");
        return switch (cause) {
            // A retry would fail again, so the error must remain a client error.
            case LynseError.InvalidArgument(String field, String reason, _) ->
                    LynseError.invalid(field, progress + ": " + reason);
            case LynseError.Conflict _, LynseError.KeyReused _ ->
                    new LynseError.Conflict(progress + ": " + cause.message());
            default ->
                    new LynseError.OutcomeUnknown(
                            "%s: %s. %s to store the rest."
                                    .formatted(
                                            progress,
                                            cause.message(),
                                            ingest.hasClientKey()
                                                    ? "Retry with the same Idempotency-Key"
                                                    : "Send the same request to the same node"
                                                            + " within 15 minutes"),
                            cause.code());
        };
    }

    /**
     * Stores the batches of some streams, and reports the other batches as refused.
     *
     * @param refusal returns why a stream is refused, or null to store its batches
     * @param store stores the remaining parts
     */
    public static IngestReport storeAllowed(
            Ingest ingest,
            Function<String, @Nullable String> refusal,
            Function<List<IngestPart>, IngestReport> store) {
        return storeUndecided(
                ingest,
                events -> {
                    String reason = refusal.apply(events.stream());
                    return reason == null ? null : new Refused(reason);
                },
                store);
    }

    /**
     * Stores the batches whose outcome is not decided yet.
     *
     * @param decided returns the outcome of a batch, or null to store the batch
     * @param store stores the remaining parts
     */
    public static IngestReport storeUndecided(
            Ingest ingest,
            Function<IngestPart.StreamEvents, @Nullable Outcome> decided,
            Function<List<IngestPart>, IngestReport> store) {
        var report = new IngestReport(ingest);
        var allowed = new ArrayList<IngestPart>();
        var originalIds = new HashMap<BatchId, BatchId>();
        for (IngestPart part : ingest.parts()) {
            var kept = new ArrayList<IngestPart.StreamEvents>();
            for (int i = 0; i < part.streams().size(); i++) {
                Outcome outcome = decided.apply(part.streams().get(i));
                if (outcome != null) {
                    report.record(part, i, outcome);
                    continue;
                }
                originalIds.put(
                        new BatchId(part.shard(), part.number(), kept.size()),
                        new BatchId(part.shard(), part.number(), i));
                kept.add(part.streams().get(i));
            }
            if (!kept.isEmpty())
                allowed.add(new IngestPart(part.shard(), part.number(), kept, part.idKind()));
        }
        if (allowed.isEmpty()) return report;
        IngestReport stored = store.apply(allowed);
        synchronized (stored) {
            originalIds.forEach(
                    (id, original) -> report.outcomes.put(original, stored.outcome(id)));
            report.causes.addAll(stored.causes);
            report.storedEvents += stored.storedEvents;
            report.rotation = stored.rotation;
        }
        return report;
    }
}
