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
 * What goes to one other member: messages, and the log. A thread of its own connects when there is something to say, reads the log and
 * sends what the connection takes, so that a slow member or disk holds up nobody else. What finds no room is lost; the protocol sends
 * what matters again.
 */
final class Outgoing implements AutoCloseable {

    /** What an outgoing needs of the node. */
    interface Node {
        LogReader read(Lsn from);

        /** How far the log is committed, as far as is known. */
        Lsn committed();

        void refused(MemberImage by);

        /** What was to be read is no longer in the log. */
        void trimmed();

        /** The log cannot be read at that entry. */
        void damaged(Lsn at, String reason);
    }

    /** @param number the same part may be asked for again, and then goes out again */
    private record Cargo(long number, Fence fence, long stream, Lsn from) {}

    private static final Logger log = LoggerFactory.getLogger(Outgoing.class);
    private static final int WAITING_MAX = 1024;
    private static final long PAUSE_NANOS = Duration.ofMillis(100).toNanos(); // between two attempts to connect
    private static final int KNOCKS = 10; // a process that is killed may still be connected to for a moment, and that breaks, too
    private static final long PROVEN_NANOS = Duration.ofSeconds(1).toNanos(); // who refuses a key ends the connection sooner
    private static final long LATELY_NANOS = Duration.ofSeconds(3).toNanos(); // whoever has something to say tries more often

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
    private long growth; // of the log, counted
    private long readAt = -1; // the growth after which the log had no more
    private Peers.@Nullable Line line;
    private long attempt;
    private long endedAttempt;
    private long openedAt;
    private long endedAt;
    private boolean reached; // the other member, by this line
    private int knocks; // attempts left after a line that worked broke: where nobody listens any more, another member may have to lead
    private String lastFailure = "";
    private boolean closed;

    private @Nullable LogReader reader; // of the thread alone, as is what it reads for
    private @Nullable Cargo reading;

    /** @param nanos a clock like {@link System#nanoTime} */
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

    /** Sends the log from there on, and goes on as it grows. Replaces what was shipped before. */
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

    /** There is more in the log. */
    void grown() {
        lock.lock();
        try {
            growth++;
            if (cargo != null) work.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Why nothing got through lately; empty: it did, or there was nothing to say. */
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

    /** With the lock. The log alone is no reason to open a line, as its stream begins with messages. */
    private boolean hasWork() {
        if (line == null && wantsLine() && nanos.getAsLong() - openedAt >= PAUSE_NANOS) open();
        return line != null && line.isReady() && (!waiting.isEmpty() || cargo != null && readAt < growth);
    }

    private boolean wantsLine() {
        return knocks > 0 || !waiting.isEmpty();
    }

    /** With the lock. An open file keeps its room on the disk when the log lets go of it. */
    private boolean readsForNobody() {
        return cargo == null && reader != null;
    }

    private void await() {
        try {
            if (line == null && wantsLine()) work.awaitNanos(Math.max(1, PAUSE_NANOS - (nanos.getAsLong() - openedAt)));
            else work.await();
        } catch (InterruptedException stray) {
            // Nobody has a reason to interrupt this thread.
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
            waiting.clear(); // what waited for this connection is late by the time of the next
            news = !reason.equals(lastFailure);
            lastFailure = reason;
            work.signal();
        } finally {
            lock.unlock();
        }
        if (news) log.atInfo().addKeyValue("member", to).addKeyValue("reason", reason).log("connection to a member ended");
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
            // Else it may be of the log of another primary by now, which replaced this node's own.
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
            over(shipped); // this node leads no more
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
        // Without its write id: a repeat of it is decided when it is applied, also where nobody knew that it was one.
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
