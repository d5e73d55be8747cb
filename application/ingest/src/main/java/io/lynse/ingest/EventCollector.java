package io.lynse.ingest;

import io.lynse.backend.LogBackend;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.extract.EpochTimes;
import io.lynse.events.extract.LineParser;
import io.lynse.events.model.EventId;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestPart;
import io.lynse.events.model.IngestReport;
import io.lynse.events.model.IngestRouting;
import io.lynse.events.model.LogEvent;
import io.lynse.maintenance.retention.ActiveLogSettings;
import io.lynse.memory.RequestMemory;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.logs.LabelRouting;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.RequestDigest;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Routes and encodes events, and counts their outcomes. A subclass decides when the events are
 * stored and how a failure is retried. Not thread-safe.
 */
public abstract class EventCollector {
    private static final TextSlice DEFAULT_SOURCE = TextSlice.of("http");
    private static final TextSlice DEFAULT_SOURCE_TYPE = TextSlice.of("raw");
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Stands for the partition of the event's field {@code host}. */
    private static final int BY_HOST_FIELD = -1;

    /** A field and its longest name, which the reused event keeps after its part has ended. */
    private static final int HEAP_PER_FIELD = 400;

    private final LogBackend backend;
    private final ActiveLogSettings settings;
    private final int partitionCount;
    private final GroupOffset shortSlices;
    private final GroupOffset longSlices;
    private final LabelRouting labelRouting;
    private final GroupCounts groupCounts;
    private final boolean allowsLabelSets;
    private long newestIdNanos = Long.MIN_VALUE;
    private boolean hasLabelRouted;
    private boolean hasUsedLongSlices;
    private final IngestMeters meters;
    private final RequestMemory memory;
    private final PartMemory partMemory;
    private final LineParser parser;
    private final LogEvent event = new LogEvent();
    private final List<PartBuilder> shards = new ArrayList<>();
    private IdKind idKind = IdKind.GIVEN;
    private GroupOffset offset = GroupOffset.ROTATABLE;
    private long encodedBytes;
    private int chargedFields;
    private int accepted;
    private int failed;
    private int withoutTimestamp;
    private int firstFailedEvent = Integer.MAX_VALUE;
    private @Nullable String firstFailure;
    private long arrivalMillis = System.currentTimeMillis();

    protected EventCollector(
            LogBackend backend,
            ActiveLogSettings settings,
            IngestMeters meters,
            RequestMemory memory,
            ZoneId zone) {
        this.backend = backend;
        this.settings = settings;
        this.meters = meters;
        this.memory = memory;
        LogSettings current = settings.current();
        partitionCount = current.partitionCount();
        // The slices continue during an outage, because its retries must find their earlier ids.
        boolean sliced = current.slicedFromMillis() != 0 && backend.hasRoomToSpread();
        long slicedFromNanos = TimeUnit.MILLISECONDS.toNanos(current.slicedFromMillis());
        shortSlices = sliced ? new GroupOffset.TimeSlices(slicedFromNanos) : GroupOffset.NONE;
        longSlices = sliced ? new GroupOffset.LongSlices(slicedFromNanos) : GroupOffset.NONE;
        labelRouting = backend.labelRouting();
        allowsLabelSets = backend.allowsLabelSets();
        parser = new LineParser(arrivalMillis * NANOS_PER_MILLI, zone);
        groupCounts = backend.groupCounts();
        if (groupCounts.current() == 0) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "the cluster has no shard groups yet", Duration.ofSeconds(1)));
        }
        partMemory = new PartMemory(memory);
    }

    public RequestMemory memory() {
        return memory;
    }

    public LineParser parser() {
        return parser;
    }

    /** Sets the time of the following events that have none. The default is the creation time. */
    public void setArrivalMillis(long arrivalMillis) {
        this.arrivalMillis = arrivalMillis;
    }

    /** Sets the kind of all ids that are added. The default is {@link IdKind#GIVEN}. */
    public void setIdKind(IdKind idKind) {
        this.idKind = idKind;
    }

    /** Sets the offset of the events without an id. It must be set before the first event. */
    public void setOffset(GroupOffset offset) {
        this.offset = offset;
    }

    protected GroupOffset offset() {
        return offset;
    }

    /** Starts an event with the given raw line. The caller sets its fields, and then adds it. */
    public LogEvent start(TextSlice raw) {
        return event.reset(raw.bytes(), raw.offset(), raw.length());
    }

    /** Calls {@link LogEvent#startLabelSet} on the current event, if the backend allows that. */
    public void startLabelSet() {
        if (allowsLabelSets) event.startLabelSet();
    }

    /**
     * Adds the event that was started last.
     *
     * @param timeNanos the event's time, or {@link EpochTimes#NONE} for the receive time
     */
    public void add(long timeNanos, EventOrigin origin) {
        addToBatch(timeNanos, origin, null, BY_HOST_FIELD, shortSlices);
    }

    /** The place of an event, under which an {@link IngestReport} lists its outcome. */
    public record EventPlace(IngestPart.BatchId batch, int position) {}

    /**
     * Like {@link #add(long, EventOrigin)}. The event is not stored if a recent one had the same
     * id.
     */
    public EventPlace add(long timeNanos, EventOrigin origin, @Nullable EventId id) {
        PendingBatch batch = addToBatch(timeNanos, origin, id, BY_HOST_FIELD, shortSlices);
        return new EventPlace(batch.id, batch.events - 1);
    }

    /** Returns which Loki entries are routed by their labels. It is the same for all events. */
    public LabelRouting labelRouting() {
        return labelRouting;
    }

    /** The partition that a label set selects, and whether the labels name a host. */
    public record LabelPartition(int number, boolean hasHost) {}

    public LabelPartition partitionOf(@Nullable TextSlice host) {
        return new LabelPartition(HostPartition.of(host, partitionCount), host != null);
    }

    /**
     * Like {@link #add(long, EventOrigin, EventId)}, but the event's fields do not select its
     * group.
     *
     * @param partition a result of {@link #partitionOf}
     */
    public void addToPartition(
            LabelPartition partition, long timeNanos, EventOrigin origin, @Nullable EventId id) {
        // All senders without a host share a partition, so one group must not get them for long.
        boolean usesLongSlices =
                id != null && partition.hasHost() && labelRouting.usesLongSlices(timeNanos);
        hasLabelRouted = true;
        hasUsedLongSlices |= usesLongSlices;
        addToBatch(
                timeNanos,
                origin,
                id,
                partition.number(),
                usesLongSlices ? longSlices : shortSlices);
    }

    /**
     * Adds the routing to the digest of a request, if an attempt before a finalization could have
     * had other parts. With another routing, a write id would stand for other events.
     */
    protected long digestWithRouting(long digest) {
        LabelRouting always = LabelRouting.ALWAYS;
        if (hasUsedLongSlices && labelRouting.longSlicesFromNanos() != always.longSlicesFromNanos())
            return RequestDigest.ofPart(digest, new int[] {1});
        if (hasLabelRouted && labelRouting.fromNanos() != always.fromNanos())
            return RequestDigest.ofPart(digest, new int[0]);
        return digest;
    }

    private PendingBatch addToBatch(
            long timeNanos,
            EventOrigin origin,
            @Nullable EventId id,
            int partition,
            GroupOffset slices) {
        event.setTime(timeNanos == EpochTimes.NONE ? arrivalMillis * NANOS_PER_MILLI : timeNanos);
        setBuiltIn(LogEvent.HOST, origin.host(), null);
        setBuiltIn(LogEvent.SOURCE, origin.source(), DEFAULT_SOURCE);
        setBuiltIn(LogEvent.SOURCE_TYPE, origin.sourceType(), DEFAULT_SOURCE_TYPE);

        int home = partition == BY_HOST_FIELD ? HostPartition.of(event, partitionCount) : partition;
        PartBuilder parts =
                builderOf(shardOfEvent(home, timeNanos != EpochTimes.NONE, id != null, slices));
        long bytesBefore = parts.totalBytes();
        PendingBatch batch = parts.add(origin.stream(), event, id, accepted + failed + 1);
        long addedBytes = parts.totalBytes() - bytesBefore;
        encodedBytes += addedBytes;
        batch.add(event, timeNanos != EpochTimes.NONE, id != null, memory);
        accepted++;
        afterEvent(addedBytes);
        return batch;
    }

    private int shardOfEvent(int partition, boolean ownTime, boolean hasId, GroupOffset slices) {
        long time = event.timeNanos();
        // A content id includes the time. A given id can return with another time.
        if (hasId && idKind == IdKind.CONTENT) {
            newestIdNanos = Math.max(newestIdNanos, time);
            return Math.floorMod(partition + slices.of(time, ownTime), groupCounts.at(time));
        }
        GroupOffset rule = hasId ? GroupOffset.NONE : offset;
        long moved = rule.of(time, ownTime);
        int home = partition % groupCounts.initial();
        // The backend reduces the sum to a group, so a retry has the same parts after a growth.
        if (rule instanceof GroupOffset.Continued && groupCounts.grows())
            return home + Math.floorMod(moved, GroupCounts.GROWN_MAX);
        return Math.floorMod(home + moved, groupCounts.current());
    }

    private PartBuilder builderOf(int shard) {
        while (shards.size() <= shard)
            shards.add(new PartBuilder(shards.size(), memory, partMemory));
        return shards.get(shard);
    }

    /** Is called after each event, with its encoded size. The size of a refused event is 0. */
    protected void afterEvent(long addedBytes) {
        int fields = event.fieldCapacity() + parser.fieldCapacity();
        if (fields > chargedFields) {
            memory.countHeap((long) HEAP_PER_FIELD * (fields - chargedFields));
            chargedFields = fields;
        }
    }

    /** Returns the encoded size of the events, each with its own copy of shared fields. */
    public long encodedBytes() {
        return encodedBytes;
    }

    private void setBuiltIn(String name, @Nullable TextSlice given, @Nullable TextSlice fallback) {
        TextSlice value = given != null ? given : event.find(name) == null ? fallback : null;
        if (value != null)
            event.set(name, FieldType.STRING, value.bytes(), value.offset(), value.length());
    }

    /** Counts an event that is refused. */
    public void fail(String reason) {
        fail(accepted + failed + 1, 1, reason);
        afterEvent(0);
    }

    private void fail(int firstEvent, int events, String reason) {
        failed += events;
        if (firstEvent >= firstFailedEvent) return;
        firstFailedEvent = firstEvent;
        firstFailure = "event " + firstEvent + ": " + reason;
    }

    public int accepted() {
        return accepted;
    }

    public int failed() {
        return failed;
    }

    /** Returns the number of accepted events that got the arrival time, after the commit. */
    public int withoutTimestamp() {
        return withoutTimestamp;
    }

    /** Returns the position of the first refused event, counted from 0, if there is one. */
    public int firstFailurePosition() {
        return firstFailedEvent - 1;
    }

    /** Returns why the first refused event was refused, or null if there is none. */
    public @Nullable String firstFailure() {
        return firstFailure;
    }

    /** Returns the routing of a first attempt. All events must have been added. */
    protected IngestRouting routing() {
        return new IngestRouting(groupCounts, groupCounts.current(), newestIdNanos);
    }

    protected List<IngestPart> finishParts() {
        var parts = new ArrayList<IngestPart>();
        for (PartBuilder shard : shards) parts.addAll(shard.finish(idKind));
        return parts;
    }

    protected IngestReport store(Ingest ingest, Deadline deadline) {
        if (ingest.parts().isEmpty()) return new IngestReport(ingest);
        IngestReport report = backend.ingest(ingest, memory, deadline);
        settings.onEventsStored();
        return report;
    }

    /** Counts the final outcomes of some parts. Each part must be counted only once. */
    protected void countOutcomes(List<IngestPart> parts, IngestReport report) {
        for (IngestPart part : parts) {
            for (PendingBatch batch : shards.get(part.shard()).batches()) {
                if (batch.id.part() == part.number()) count(batch, report.outcome(batch.id));
            }
        }
        if (report.failure() == null && report.throttled() == null)
            meters.failed().increment(failed);
    }

    private void count(PendingBatch batch, IngestReport.Outcome outcome) {
        switch (outcome) {
            case IngestReport.Stored(var skipped) -> {
                // The response counts duplicates as accepted, because they are acknowledged.
                withoutTimestamp += batch.withoutTimestamp();
                PendingBatch.Totals stored = batch.totalsWithout(skipped.repeated());
                meters.stored().increment(stored.events());
                meters.duplicates().increment(batch.events - stored.events());
                meters.bytes().increment((double) stored.rawBytes());
                meters.withoutTimestamp().increment(stored.withoutTimestamp());
                meters.withoutHost().increment(stored.withoutHost());
            }
            case IngestReport.Refused(String reason) -> {
                accepted -= batch.events;
                fail(batch.firstEvent, batch.events, reason);
            }
            case IngestReport.Throttled _ -> {
                accepted -= batch.events;
                meters.throttled().increment(batch.events);
            }
            case IngestReport.Failed _ -> accepted -= batch.events;
        }
    }
}
