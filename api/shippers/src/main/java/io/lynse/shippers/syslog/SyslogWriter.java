package io.lynse.shippers.syslog;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.http.ingest.WriteGate;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.ListenerBatch;
import io.lynse.ingest.TextSlice;
import io.lynse.model.request.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Stores the queued messages. One batch is in flight at a time, which keeps the order of each
 * sender. A batch is retried until it is stored, so an outage or the stream's ingest rate fills the
 * queue and blocks the connections.
 */
final class SyslogWriter {
    private static final Logger log = LoggerFactory.getLogger(SyslogWriter.class);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration BACKOFF = Duration.ofMillis(250);

    /** Ends a batch early, because the field names of nested JSON can far exceed the message. */
    private static final int BATCH_ENCODED_BYTES = 4 << 20;

    private final MessageQueue queue;
    private final Supplier<ListenerBatch> batches;
    private final List<WriteGate> gates;
    private final EventOrigin origin;
    private final Incidents incidents;
    private final Thread thread =
            Thread.ofPlatform().name("lynse-syslog-writer").daemon().unstarted(this::run);
    private volatile boolean stopping;
    private volatile boolean expired;
    private volatile int inFlight;

    /** The messages that have left the queue, and are in no batch yet. */
    private final Queue<MessageQueue.Message> taken = new ConcurrentLinkedQueue<>();

    SyslogWriter(
            MessageQueue queue,
            Supplier<ListenerBatch> batches,
            List<WriteGate> gates,
            String stream,
            Incidents incidents) {
        this.queue = queue;
        this.batches = batches;
        this.gates = gates;
        this.incidents = incidents;
        origin = new EventOrigin(stream, null, null, null);
    }

    void start() {
        thread.start();
    }

    /** Returns the number of received messages that are not acknowledged by their shard group. */
    int pendingMessages() {
        return queue.size() + taken.size() + inFlight;
    }

    /**
     * Stores the remaining messages. The thread is not interrupted, because it can be in file I/O.
     */
    void stop(Duration timeout) throws InterruptedException {
        stopping = true;
        if (thread.join(timeout)) return;
        expired = true;
        log.atError()
                .addKeyValue("messages", pendingMessages())
                .log(
                        "received syslog messages are lost, because they were not stored before the"
                                + " shutdown timeout");
    }

    private void run() {
        try {
            while (!expired && !(stopping && queue.size() == 0)) {
                taken.addAll(queue.takeBatch());
                while (!expired && !taken.isEmpty()) storeBatch();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void storeBatch() throws InterruptedException {
        ListenerBatch batch = null;
        while (!expired && (batch == null ? !taken.isEmpty() : inFlight > 0)) {
            try {
                requireOpenGates();
                if (batch == null) batch = parseBatch();
                if (stopping) batch.ignoreRate();
                batch.commit(Deadline.after(ATTEMPT_TIMEOUT));
                if (batch.failed() > 0)
                    incidents.record(
                            Incidents.Kind.REFUSED,
                            batch.failed(),
                            String.valueOf(batch.firstFailure()));
                inFlight = 0;
            } catch (RuntimeException failed) {
                if (batch != null) inFlight = batch.pendingEvents();
                if (batch != null && isPermanent(failed)) {
                    incidents.record(Incidents.Kind.REFUSED, inFlight, failed.toString());
                    inFlight = 0;
                } else {
                    incidents.record(Incidents.Kind.UNAVAILABLE, 1, failed.toString());
                    Thread.sleep(BACKOFF);
                }
            }
        }
    }

    private void requireOpenGates() {
        for (WriteGate gate : gates) {
            Optional<String> refusal = gate.refusal();
            if (refusal.isPresent())
                throw new LynseException(new LynseError.Unavailable(refusal.get(), BACKOFF));
        }
    }

    /** A retry of such a batch would block all later messages forever. */
    private static boolean isPermanent(RuntimeException failure) {
        return failure instanceof LynseException known
                && (known.error() instanceof LynseError.InvalidArgument
                        || known.error() instanceof LynseError.PayloadTooLarge);
    }

    private ListenerBatch parseBatch() {
        ListenerBatch batch = batches.get();
        while (!taken.isEmpty() && batch.encodedBytes() < BATCH_ENCODED_BYTES) {
            MessageQueue.Message message = taken.remove();
            inFlight++;
            try {
                add(message, batch);
            } catch (RuntimeException unexpected) {
                batch.fail(
                        "parsing a message from "
                                + message.peer()
                                + " failed with "
                                + unexpected.getClass().getName());
            }
        }
        return batch;
    }

    private void add(MessageQueue.Message message, ListenerBatch batch) {
        String text = message.frame().text();
        if (text.isEmpty()) return;
        LogEvent event = batch.start(TextSlice.of(text));
        long timeNanos = SyslogEvents.parse(event, message.peer(), batch.parser());
        if (message.frame().truncated()) {
            event.set("truncated", FieldType.BOOLEAN, "true");
            incidents.record(Incidents.Kind.TRUNCATED, 1, message.peer());
        }
        batch.setArrivalMillis(message.arrivalMillis());
        batch.add(timeNanos, origin);
    }
}
