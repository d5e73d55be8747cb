package io.lynse.http.ingest;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.backend.LogBackend;
import io.lynse.http.codec.BinaryRequest;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.route.IdempotencyHeader;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Deadline;
import io.lynse.model.IdempotencyKey;
import io.lynse.query.event.FieldType;
import io.lynse.query.event.IngestPart;
import io.lynse.query.event.LogEvent;
import io.lynse.query.extract.EpochTimes;
import io.lynse.query.extract.LineParser;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One ingest request. A route reads the body and adds its events, and then commits them. Nothing is
 * sent to a shard before the commit, so a request that fails earlier stores nothing. Not
 * thread-safe.
 */
public final class IngestRequest {
    private static final String WITHOUT_TIMESTAMP_HEADER = "X-Lynse-Without-Timestamp";
    private static final TextSlice DEFAULT_SOURCE = TextSlice.of("http");
    private static final TextSlice DEFAULT_SOURCE_TYPE = TextSlice.of("raw");
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int EVENTS_PER_YIELD = 4096;

    private final HttpServletRequest http;
    private final HttpServletResponse response;
    private final LogBackend backend;
    private final int partitionCount;
    private final IngestMeters meters;
    private final Deadline deadline;
    private final RequestMemory memory;
    private final @Nullable IdempotencyKey key;
    private final IngestBody body;
    private final long arrivalMillis = System.currentTimeMillis();
    private final LineParser parser;
    private final LogEvent event = new LogEvent();
    private final List<PartBuilder> shards = new ArrayList<>();
    private int accepted;
    private int failed;
    private int withoutTimestamp;
    private int withoutHost;
    private long rawBytes;
    private @Nullable String firstFailure;

    IngestRequest(
            HttpServletRequest http,
            HttpServletResponse response,
            LogBackend backend,
            int partitionCount,
            IngestMeters meters,
            Deadline deadline)
            throws IOException {
        this.http = http;
        this.response = response;
        this.backend = backend;
        this.partitionCount = partitionCount;
        this.meters = meters;
        this.deadline = deadline;
        parser = new LineParser(arrivalMillis * NANOS_PER_MILLI, IngestOptions.zone(http));
        memory = BodyFilter.memory(http);
        key = IdempotencyHeader.key(http);
        body = new IngestBody(http, key != null);
        int shardCount = backend.shards().size();
        if (shardCount == 0) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "the cluster has no shard groups yet", Duration.ofSeconds(1)));
        }
        for (int shard = 0; shard < shardCount; shard++) shards.add(new PartBuilder(shard, memory));
    }

    public RequestMemory memory() {
        return memory;
    }

    public LineParser parser() {
        return parser;
    }

    /** Opens the body as text. */
    public BodyScanner scanText() throws IOException {
        return new BodyScanner(BodyDecoder.toUtf8(body, http.getContentType()), memory);
    }

    /** Reads the whole body onto the heap. A text body is converted to UTF-8, but not repaired. */
    public byte[] readAll(boolean text) throws IOException {
        InputStream in = text ? BodyDecoder.toUtf8(body, http.getContentType()) : body;
        ByteBuffer block = BinaryRequest.readAll(in, -1, memory);
        memory.countHeap(block.remaining());
        byte[] bytes = new byte[block.remaining()];
        block.get(bytes);
        memory.free(block);
        return bytes;
    }

    /** Adds the events of a body that consists of lines. */
    public void addLines(EventOrigin origin) throws IOException {
        new LineEvents(this, origin, http).read(scanText(), response);
    }

    /** Starts an event with the given raw line. The caller sets its fields, and then adds it. */
    public LogEvent start(TextSlice raw) {
        return event.reset(raw.bytes(), raw.offset(), raw.length());
    }

    /**
     * Adds the event that was started last.
     *
     * @param timeNanos the event's time, or {@link EpochTimes#NONE} for the receive time
     */
    @SuppressWarnings("ThreadPriorityCheck")
    public void add(long timeNanos, EventOrigin origin) {
        if (timeNanos == EpochTimes.NONE) withoutTimestamp++;
        event.setTime(timeNanos == EpochTimes.NONE ? arrivalMillis * NANOS_PER_MILLI : timeNanos);
        setBuiltIn(LogEvent.HOST, origin.host(), null);
        setBuiltIn(LogEvent.SOURCE, origin.source(), DEFAULT_SOURCE);
        setBuiltIn(LogEvent.SOURCE_TYPE, origin.sourceType(), DEFAULT_SOURCE_TYPE);
        if (event.find(LogEvent.HOST) == null) withoutHost++;
        int shard = HostPartition.of(event, partitionCount) % shards.size();
        shards.get(shard).add(origin.stream(), event);
        accepted++;
        rawBytes += event.rawLength();
        // Virtual threads are not time-sliced, so a large body would delay all other requests.
        if (accepted % EVENTS_PER_YIELD == 0) Thread.yield();
    }

    private void setBuiltIn(String name, @Nullable TextSlice given, @Nullable TextSlice fallback) {
        TextSlice value = given != null ? given : event.find(name) == null ? fallback : null;
        if (value != null)
            event.set(name, FieldType.STRING, value.bytes(), value.offset(), value.length());
    }

    /** Counts an event that is refused. */
    public void fail(String reason) {
        if (firstFailure == null) firstFailure = "event " + (accepted + 1) + ": " + reason;
        failed++;
    }

    public int accepted() {
        return accepted;
    }

    public int failed() {
        return failed;
    }

    /** Returns the number of accepted events that got the arrival time. */
    public int withoutTimestamp() {
        return withoutTimestamp;
    }

    /** Returns why the first refused event was refused, or null if there is none. */
    public @Nullable String firstFailure() {
        return firstFailure;
    }

    /** Stores the events. When this returns, they are durable and visible to queries. */
    public void commit() {
        var parts = new ArrayList<IngestPart>();
        for (PartBuilder shard : shards) parts.addAll(shard.finish());
        if (!parts.isEmpty()) {
            var ingest = new LogBackend.Ingest(parts, arrivalMillis, key, body.finishDigest());
            backend.ingest(ingest, memory, deadline);
        }
        response.setIntHeader(WITHOUT_TIMESTAMP_HEADER, withoutTimestamp);
        meters.accepted().increment(accepted);
        meters.failed().increment(failed);
        meters.bytes().increment((double) rawBytes);
        meters.withoutTimestamp().increment(withoutTimestamp);
        meters.withoutHost().increment(withoutHost);
    }
}
