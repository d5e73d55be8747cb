package io.lynse.http.ingest;

import io.lynse.backend.LogBackend;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.extract.EpochTimes;
import io.lynse.events.model.Ingest;
import io.lynse.events.model.IngestPart;
import io.lynse.events.model.IngestReport;
import io.lynse.events.model.Rotation;
import io.lynse.http.auth.Caller;
import io.lynse.http.codec.BinaryRequest;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrorCodes;
import io.lynse.http.error.LogErrors;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.limit.ParsePacer;
import io.lynse.http.routetable.IdempotencyHeader;
import io.lynse.ingest.BodyScanner;
import io.lynse.ingest.EventCollector;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.GroupOffset;
import io.lynse.ingest.IngestLimits;
import io.lynse.ingest.IngestMeters;
import io.lynse.ingest.RateAdmission;
import io.lynse.ingest.RetryKeys;
import io.lynse.ingest.StreamBuckets;
import io.lynse.maintenance.retention.ActiveLogSettings;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * One ingest request. A route reads the body and adds its events, and then commits them. Nothing is
 * sent to a shard before the commit, so a request that fails earlier stores nothing. Not
 * thread-safe.
 */
public final class IngestRequest extends EventCollector {
    private static final String REFUSED_HEADER = "X-Lynse-Refused";
    private static final String WITHOUT_TIMESTAMP_HEADER = "X-Lynse-Without-Timestamp";

    /** Marks a generated key, so that a retry is routed like its first attempt. */
    private static final String ROTATABLE_KEY_PREFIX = "rotatable-";

    private final HttpServletRequest http;
    private final HttpServletResponse response;
    private final Consumer<String> streamRecorder = Caller.streamRecorder();
    private final LogBackend backend;
    private final ActiveLogSettings settings;
    private final RetryKeys retryKeys;
    private final StreamBuckets buckets;
    private final Predicate<String> writable;
    private final Deadline deadline;
    private final @Nullable IdempotencyKey key;
    private final IngestBody body;
    private final ParsePacer pacer;
    private long decompressedBytes;
    private @Nullable LineEvents lines;

    IngestRequest(
            HttpServletRequest http,
            HttpServletResponse response,
            LogBackend backend,
            ActiveLogSettings settings,
            RetryKeys retryKeys,
            StreamBuckets buckets,
            Predicate<String> writable,
            IngestMeters meters,
            Deadline deadline)
            throws IOException {
        super(backend, settings, meters, BodyFilter.memory(http), IngestOptions.zone(http));
        this.http = http;
        this.response = response;
        this.backend = backend;
        this.settings = settings;
        this.retryKeys = retryKeys;
        this.buckets = buckets;
        this.writable = writable;
        this.deadline = deadline;
        key = IdempotencyHeader.key(http, response);
        body = new IngestBody(http, key != null);
        pacer = ParsePacer.of(http);
        pacer.setDeadline(deadline);
    }

    /** Returns the pacer for work that adds no event, such as skipping unknown members. */
    public ParsePacer pacer() {
        return pacer;
    }

    /** Records the size of a body that the protocol has decompressed itself. */
    public void setDecompressedBytes(long bytes) {
        decompressedBytes = bytes;
    }

    @Override
    protected void afterEvent(long addedBytes) {
        if (encodedBytes() > expandedBytesMax()) throw SizeRejections.eventsTooLarge();
        super.afterEvent(addedBytes);
        pacer.advance(ParsePacer.EVENT_BYTES + addedBytes);
    }

    /** Refuses the request if its response, which has one item for each event, is too large. */
    public void checkResponseBytes(long bytes) {
        if (bytes > expandedBytesMax()) throw SizeRejections.responseTooLarge();
    }

    private long expandedBytesMax() {
        return IngestLimits.expandedBytesMax(Math.max(body.receivedBytes(), decompressedBytes));
    }

    /** Returns the body's bytes. They must be read here, so that a retry is recognized. */
    public InputStream body() {
        return body;
    }

    /** Opens the body as text. */
    public BodyScanner scanText() throws IOException {
        return new BodyScanner(BodyDecoder.toUtf8(body, http.getContentType()), memory());
    }

    /** Reads the whole body onto the heap. A text body is converted to UTF-8, but not repaired. */
    public byte[] readAll(boolean text) throws IOException {
        InputStream in = text ? BodyDecoder.toUtf8(body, http.getContentType()) : body;
        ByteBuffer block = BinaryRequest.readAll(in, -1, memory());
        memory().countHeap(block.remaining());
        byte[] bytes = new byte[block.remaining()];
        block.get(bytes);
        memory().free(block);
        return bytes;
    }

    /** Adds the events of a body that consists of lines. */
    public void addLines(EventOrigin origin) throws IOException {
        lines = new LineEvents(this, origin, http);
        lines.read(scanText(), response);
    }

    /** Is like {@link #addLines}, but a line of a JSON body can have several records. */
    void addLinesOrRecords(EventOrigin origin) throws IOException {
        InputStream text = BodyDecoder.toUtf8(body, http.getContentType());
        if (BodyDecoder.mediaType(http.getContentType()).equals("application/json"))
            text = new RecordLines(text);
        lines = new LineEvents(this, origin, http);
        lines.read(new BodyScanner(text, memory()), response);
    }

    /**
     * Stores the events. When this returns, they are durable and visible to queries, except those
     * that a group has refused, which then count as failed.
     *
     * @throws LynseException if a group has failed, or has refused every event
     */
    public void commit() {
        boolean hadEvents = accepted() > 0;
        LynseError failure = commitEach(false).failure();
        if (failure != null) throw new LynseException(failure);
        if (hadEvents && accepted() == 0)
            throw LogErrors.validation(String.valueOf(firstFailure()));
    }

    /**
     * Refuses a committed request if it has events and all of them have failed. Many shippers read
     * only the status.
     */
    public void requireAnyStored() {
        if (accepted() > 0 || failed() == 0) return;
        response.setIntHeader(REFUSED_HEADER, failed());
        // After a 422, syslog-ng drops the batch. After a 400, it would repeat the batch forever.
        String agent = http.getHeader("User-Agent");
        throw new HttpRejection(
                agent != null && agent.startsWith("syslog-ng") ? 422 : 400,
                LogErrorCodes.VALIDATION_ERROR,
                "Nothing was stored. Events refused: %d. First refused %s"
                        .formatted(failed(), firstFailure()));
    }

    /**
     * Stores the events, for a protocol that reports an outcome for each.
     *
     * @param partial whether to store events even if another group of the request is known to be
     *     down
     * @throws LynseException if the request failed before anything was sent
     * @throws HttpRejection with status 429 if a stream is throttled, unless the commit is partial
     */
    public IngestReport commitEach(boolean partial) {
        pacer.setDeadline(null);
        List<IngestPart> parts = finishParts();
        var rates = new RateAdmission(buckets, settings.current(), parts, writable);
        IngestReport report =
                key != null
                        ? rates.storeWhole(
                                new Ingest(
                                        parts,
                                        settings.arrivalMillis(),
                                        key,
                                        digestWithRouting(body.finishDigest()),
                                        false,
                                        isRotatable(),
                                        routing()),
                                this::store)
                        : storeWithoutKey(parts, partial, rates);
        countOutcomes(parts, report);
        IngestReport.Throttled throttled = report.throttled();
        if (throttled != null && !partial && report.failure() == null)
            throw new HttpRejection(
                    429, ErrorCodes.QUOTA_EXCEEDED, throttled.reason(), throttled.retryAfter());
        if (lines != null) passOffsets(lines, parts, report.rotation());
        response.setIntHeader(WITHOUT_TIMESTAMP_HEADER, withoutTimestamp());
        return report;
    }

    private boolean isRotatable() {
        return offset() instanceof GroupOffset.Rotatable;
    }

    /** Adds the offsets of the log's next request to the line context. */
    private void passOffsets(LineEvents lines, List<IngestPart> parts, int rotation) {
        GroupOffset.Continued used =
                offset() instanceof GroupOffset.Continued continued
                        ? continued
                        : new GroupOffset.Continued(EpochTimes.NONE, rotation, rotation);
        GroupOffset.Continued next =
                used.next(lines.endNanos(), Rotation.spreads(parts, routing()), routing().groups());
        if (next.others() != 0 && !backend.maySpread())
            next = new GroupOffset.Continued(next.lastNanos(), next.last(), 0);
        // An older node rejects a context with offsets.
        if ((next.last() != 0 || next.others() != 0) && backend.allNodesRotate())
            lines.addToContext(next, response);
    }

    private IdempotencyKey generateKey() {
        String prefix = isRotatable() && backend.maySpread() ? ROTATABLE_KEY_PREFIX : "";
        return new IdempotencyKey(prefix + UUID.randomUUID());
    }

    private IngestReport storeWithoutKey(
            List<IngestPart> parts, boolean partial, RateAdmission rates) {
        // With other home groups or another split, a write id would stand for other events.
        long fingerprint = body.fingerprint() + routing().counts().initial();
        for (IngestPart part : parts)
            fingerprint = 31 * (31 * fingerprint + part.shard()) + part.events();
        RetryKeys.Attempt earlier = retryKeys.take(fingerprint, System.nanoTime());
        RetryKeys.Attempt attempt =
                earlier != null
                        ? earlier
                        : new RetryKeys.Attempt(generateKey(), routing().groups());
        var ingest =
                new Ingest(
                        parts,
                        settings.arrivalMillis(),
                        attempt.key(),
                        0,
                        partial,
                        attempt.key().text().startsWith(ROTATABLE_KEY_PREFIX),
                        routing().withGroups(attempt.groups()));
        boolean storedInPart = earlier != null;
        try {
            IngestReport report;
            if (earlier != null) {
                // The rates have admitted the earlier attempt.
                report = store(ingest);
            } else if (partial) {
                report = rates.storeAdmittedStreams(ingest, this::store);
            } else {
                report = rates.storeWhole(ingest, this::store);
            }
            LynseError failure = report.failure();
            storedInPart =
                    failure != null
                            && report.throttled() == null
                            && (storedInPart || failure instanceof LynseError.OutcomeUnknown);
            return report;
        } finally {
            if (storedInPart) retryKeys.put(fingerprint, attempt, System.nanoTime());
        }
    }

    private IngestReport store(Ingest ingest) {
        return store(ingest, deadline);
    }

    @Override
    protected IngestReport store(Ingest ingest, Deadline deadline) {
        for (IngestPart part : ingest.parts())
            part.streams().forEach(events -> streamRecorder.accept(events.stream()));
        return super.store(ingest, deadline);
    }
}
