package io.lynse.shard.replica;

import io.lynse.metadata.MemberImage;
import io.lynse.model.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.storage.log.LogDamagedException;
import io.lynse.storage.log.LogFrame;
import io.lynse.storage.log.LogReader;
import io.lynse.storage.log.LogTrimmedException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages and log entries to one other member. A dedicated thread connects on demand, reads the log, and sends as fast as the connection allows. A slow member or disk therefore delays no other member.
 * <p>Messages are dropped when the queue is full. The protocol resends the ones that it needs.
 */
final class Outgoing implements AutoCloseable {

    /** The sender's access to the local node. */
    interface Node {
        LogReader read(Lsn from);

        /** Returns the highest LSN known to be committed. */
        Lsn committed();

        void refused(MemberImage by);

        /** Called when the entry to be sent has been trimmed from the log. */
        void trimmed();

        /** Called when the log cannot be read at the given LSN. */
        void damaged(Lsn at, String reason);
    }

    /**
     * A request to send the log from an LSN.
     *
     * @param number distinguishes repeated requests for the same range, each of which is sent again
     */
    private record Cargo(long number, Fence fence, long stream, Lsn from) {}

    private static final Logger log = LoggerFactory.getLogger(Outgoing.class);
    private static final int WAITING_MAX = 1024;
    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos(); // between connection attempts
    private static final int KNOCKS = 10; // a process that is being killed can still accept connections briefly
    private static final long PROVEN_NANOS = Duration.ofSeconds(1).toNanos(); // a peer that rejects the API key closes the connection sooner than this
    private static final long LATELY_NANOS = Duration.ofSeconds(3).toNanos(); // a sender with pending messages reconnects more often than this

    private final MemberImage to;
    private final Peers peers;
    private final Peers.Introduction introduction;
    private final Node node;
    private final LongSupplier nanos;
    private final Thread thread;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition work = lock.newCondition();
    private final ArrayDeque<ReplicationMessage> waiting = new ArrayDeque<>();
    private @Nullable Cargo cargo;
    private long cargoes;
    private long growth; // incremented whenever the log grows
    private long readAt = -1; // the value of that counter when the reader last reached the end of the log
    private Peers.@Nullable Line line;
    private long attempt;
    private long endedAttempt;
    private long openedAt;
    private long endedAt;
    private boolean reached; // the current connection has reached the member
    private int knocks; // reconnects left after a stable connection broke; a refused one shows that the member is down
    private String lastFailure = "";
    private boolean closed;

    private @Nullable LogReader reader; // the reader and its shipment are confined to the sender thread
    private @Nullable Cargo reading;

    /**
     * Creates the sender and starts its thread.
     *
     * @param nanos a monotonic clock such as {@link System#nanoTime}
     */
    Outgoing(MemberImage to, Peers peers, Peers.Introduction introduction, Node node, LongSupplier nanos) {
        this.to = to;
        this.peers = peers;
        this.introduction = introduction;
        this.node = node;
        this.nanos = nanos;
        this.openedAt = nanos.getAsLong() - PAUSE_NANOS;
        this.thread = Thread.ofPlatform().daemon().name("lynse-to-" + to.uri()).start(this::run);
    }

    void send(ReplicationMessage message) {
        lock.lock();
        try {
            if (waiting.size() >= WAITING_MAX) return;
            waiting.add(message);
            work.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Sends the log from the given LSN, including entries appended later. Replaces the previous shipment. */
    void ship(Fence fence, long stream, Lsn from) {
        lock.lock();
        try {
            cargo = new Cargo(++cargoes, fence, stream, from);
            readAt = -1;
            work.signal();
        } finally {
            lock.unlock();
        }
    }

    void stopShipping() {
        lock.lock();
        try {
            cargo = null;
            work.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Notifies the sender that the log has grown. */
    void grown() {
        lock.lock();
        try {
            growth++;
            if (cargo != null) work.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Returns why the member was recently unreachable. Returns an empty string if the connection works or there was nothing to send. */
    String trouble() {
        lock.lock();
        try {
            long now = nanos.getAsLong();
            boolean works = line != null && reached && now - openedAt >= PROVEN_NANOS;
            boolean hadNothingToSay = line == null && now - endedAt >= LATELY_NANOS;
            return works || hadNothingToSay ? "" : lastFailure;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            work.signal();
        } finally {
            lock.unlock();
        }
    }

    void join() throws InterruptedException {
        thread.join(Duration.ofSeconds(5));
    }

    private void run() {
        try {
            while (step()) {}
        } finally {
            stopReading();
        }
    }

    private boolean step() {
        ReplicationMessage message;
        Peers.Line open;
        Cargo shipped;
        long grown;
        boolean isIdle;
        lock.lock();
        try {
            while (!closed && !hasWork() && !readsForNobody()) await();
            open = line;
            if (closed) {
                if (open != null) open.close();
                return false;
            }
            isIdle = readsForNobody();
            message = isIdle ? null : waiting.poll();
            shipped = cargo;
            grown = growth;
        } finally {
            lock.unlock();
        }
        if (isIdle) stopReading();
        if (isIdle || open == null) return true;
        if (message != null) open.tell(MessageWire.message(message));
        else if (shipped != null) ship(shipped, grown, open);
        return true;
    }

    /** Connects if necessary, and returns whether anything can be sent. A shipment alone opens no connection, because its stream starts with messages. The caller holds the lock. */
    private boolean hasWork() {
        if (line == null && wantsLine() && nanos.getAsLong() - openedAt >= PAUSE_NANOS) open();
        return line != null && line.isReady() && (!waiting.isEmpty() || cargo != null && readAt < growth);
    }

    private boolean wantsLine() {
        return knocks > 0 || !waiting.isEmpty();
    }

    /** Returns whether the log reader is open without a shipment. An open file keeps its disk space even after the log deletes it. The caller holds the lock. */
    private boolean readsForNobody() {
        return cargo == null && reader != null;
    }

    private void await() {
        try {
            if (line == null && wantsLine()) work.awaitNanos(Math.max(1, PAUSE_NANOS - (nanos.getAsLong() - openedAt)));
            else work.await();
        } catch (InterruptedException stray) {
            // Interrupts are not used to stop this thread.
        }
    }

    private void open() {
        openedAt = nanos.getAsLong();
        reached = false;
        if (knocks > 0) knocks--;
        long number = ++attempt;
        Peers.Line opened = peers.open(introduction, to, new Peers.Events() {
            @Override
            public void ready() {
                Outgoing.this.ready(number);
            }

            @Override
            public void ended(boolean refused, String reason) {
                Outgoing.this.ended(number, refused, reason);
            }
        });
        line = endedAttempt == number ? null : opened;
    }

    private void ready(long number) {
        lock.lock();
        try {
            if (number == attempt) reached = true;
            work.signal();
        } finally {
            lock.unlock();
        }
    }

    private void ended(long number, boolean refused, String reason) {
        boolean news;
        lock.lock();
        try {
            if (closed || number != attempt) return;
            endedAttempt = number;
            endedAt = nanos.getAsLong();
            if (refused) knocks = 0;
            else if (reached && endedAt - openedAt >= PROVEN_NANOS) knocks = KNOCKS;
            line = null;
            waiting.clear(); // queued messages would be outdated by the time of the next connection
            news = !reason.equals(lastFailure);
            lastFailure = reason;
            work.signal();
        } finally {
            lock.unlock();
        }
        if (news) log.atInfo().addKeyValue("member", to).addKeyValue("reason", reason).log("connection to member closed");
        if (refused) node.refused(to);
    }

    private void ship(Cargo shipped, long grown, Peers.Line open) {
        try {
            if (!shipped.equals(reading) || reader == null) {
                stopReading();
                reader = node.read(shipped.from());
                reading = shipped;
            }
            LogFrame frame = reader.nextFrame();
            Lsn committed = node.committed();
            // If the shipment was cancelled, the frame may belong to a new primary's log, which has replaced this node's entries.
            if (!isWanted(shipped)) return;
            if (frame != null) open.tell(MessageWire.message(message(shipped, frame, committed)));
            else atEnd(shipped, grown);
        } catch (LogTrimmedException gone) {
            over(shipped);
            node.trimmed();
        } catch (LogDamagedException | UncheckedIOException unreadable) {
            Lsn at = reader == null ? shipped.from() : reader.nextLsn();
            over(shipped);
            node.damaged(at, String.valueOf(unreadable.getMessage()));
        } catch (IllegalStateException truncated) {
            over(shipped); // this node is no longer the primary
        }
    }

    private boolean isWanted(Cargo shipped) {
        lock.lock();
        try {
            return shipped.equals(cargo);
        } finally {
            lock.unlock();
        }
    }

    private static ReplicationMessage.Frame message(Cargo shipped, LogFrame frame, Lsn committed) {
        // The write id is omitted, because the engine detects duplicates when it applies the entry.
        return new ReplicationMessage.Frame(
                shipped.fence(), shipped.stream(), frame.lsn(), frame.epoch(), frame.index(), frame.last(), null,
                new EntryPart(frame.type(), frame.version(), frame.entryBytes(), frame.payload()), committed);
    }

    private void atEnd(Cargo shipped, long grown) {
        lock.lock();
        try {
            if (shipped.equals(cargo)) readAt = grown;
        } finally {
            lock.unlock();
        }
    }

    private void over(Cargo shipped) {
        stopReading();
        lock.lock();
        try {
            if (shipped.equals(cargo)) cargo = null;
        } finally {
            lock.unlock();
        }
    }

    private void stopReading() {
        if (reader != null) reader.close();
        reader = null;
        reading = null;
    }
}
