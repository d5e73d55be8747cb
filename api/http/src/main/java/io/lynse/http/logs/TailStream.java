package io.lynse.http.logs;

import io.lynse.http.codec.IncompleteRequestException;
import io.lynse.http.codec.JsonOut;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.TailSession;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Sends one live query as server-sent events. The next events are requested only after the previous
 * ones are written, so a slow reader falls behind but loses nothing. A failed write throws {@link
 * IncompleteRequestException}.
 */
public final class TailStream {

    /** The longest time until an idle stream notices a disconnect or a shutdown. */
    public static final Duration POLL_WAIT = Duration.ofMillis(500);

    public static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(15);
    public static final Duration DURATION_MAX = Duration.ofHours(24);

    private final TailSession session;
    private final OutputStream out;
    private final LongSupplier nanoClock;
    private final UnaryOperator<Map<String, Object>> toResult;
    private long results;

    /**
     * Creates a stream.
     *
     * @param toResult returns the data to send for a row; can throw to end the stream
     */
    TailStream(
            TailSession session,
            OutputStream out,
            LongSupplier nanoClock,
            UnaryOperator<Map<String, Object>> toResult) {
        this.session = session;
        this.out = out;
        this.nanoClock = nanoClock;
        this.toResult = toResult;
    }

    /** Sends the stored matches. */
    void catchUp(Deadline deadline) {
        session.catchUp(this::sendResult, deadline);
        send("catchup_done", Map.of("count", results));
        flush();
    }

    /** Sends live matches and heartbeats until the session ends. */
    void follow(BooleanSupplier disconnected, BooleanSupplier stopping) {
        Deadline end = Deadline.after(DURATION_MAX, nanoClock);
        Deadline heartbeat = Deadline.after(HEARTBEAT_INTERVAL, nanoClock);
        while (!disconnected.getAsBoolean()) {
            if (stopping.getAsBoolean() || end.passed()) {
                close(end.passed() ? "max_session_duration" : "server_shutdown");
                return;
            }
            if (!session.poll(this::sendResult, POLL_WAIT)) {
                close("query_complete");
                return;
            }
            if (heartbeat.passed()) {
                send("heartbeat", Map.of("ts", Instant.now()));
                heartbeat = Deadline.after(HEARTBEAT_INTERVAL, nanoClock);
            }
            flush();
        }
    }

    void fail(String message) {
        send("error", Map.of("error", message));
        flush();
    }

    private void close(String reason) {
        send("close", Map.of("reason", reason));
        flush();
    }

    private void sendResult(Map<String, Object> row) {
        send("result", toResult.apply(row));
        results++;
    }

    /** JSON escapes line breaks, so the data is always one line. */
    private void send(String name, Map<String, ?> data) {
        JsonOut message = new JsonOut(1024).raw("event: " + name + "\ndata: ");
        try {
            out.write(message.object(data).raw("\n\n").toBytes());
        } catch (IOException disconnected) {
            throw new IncompleteRequestException(disconnected);
        }
    }

    private void flush() {
        try {
            out.flush();
        } catch (IOException disconnected) {
            throw new IncompleteRequestException(disconnected);
        }
    }
}
