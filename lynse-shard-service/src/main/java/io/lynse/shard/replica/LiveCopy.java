package io.lynse.shard.replica;

import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.Outcome;
import io.lynse.shard.replication.WriteId;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.log.DurabilityListener;
import io.lynse.storage.log.LogFailedException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds the node's current storage and forwards the events of its log to the core. Installing a snapshot replaces the storage. Queued events from the old storage are then dropped.
 * <p>Confined to the driver thread unless a method says otherwise.
 */
final class LiveCopy {

    /** The outcome that the protocol caches for an applied entry. The engine keeps the actual result. */
    private record Done(boolean isRemembered) implements Outcome {}

    private final MemberLoop loop;
    private long cuts; // an fsync from before a truncation does not cover the entries appended after it
    private volatile long cutsSeen; // the same count, published for the log's thread
    private Lsn first = Lsn.NONE;
    private volatile @Nullable OwnCopy copy; // null if the local data is lost
    private volatile Lsn committed = Lsn.NONE;

    /**
     * Creates the holder.
     *
     * @param found the recovered log, or null if the local data is lost
     */
    LiveCopy(MemberLoop loop, @Nullable ReplicatedLog found) {
        this.loop = loop;
        if (found != null) become(found);
    }

    /** Makes the given log the current one. */
    void become(ReplicatedLog log) {
        OwnCopy now = OwnCopy.of(log);
        copy = now;
        committed = log.appliedLsn();
        first = log.firstLsn();
        log.listen(new DurabilityListener() {
            @Override
            public void durable(Lsn upTo) {
                long seen = cutsSeen;
                loop.later(() -> {
                    if (now == copy && seen == cuts) loop.now(new Event.Forced(upTo));
                });
            }

            @Override
            public void failed(LogFailedException cause) {
                tell(now, new Event.DiskFailed(String.valueOf(cause.getMessage())));
            }
        });
        log.listenApplied((lsn, id, remembered) -> {
            WriteId known = id.equals(io.lynse.storage.entry.WriteId.NONE) ? null : new WriteId(id.high(), id.low());
            tell(now, new Event.Applied(lsn, known, new Done(remembered)));
        });
        log.listenSums((lsn, sum) -> tell(now, new Event.Summed(lsn, SumBytes.of(sum))));
    }

    /** Appends an entry at which all members compute a checksum of their rows. */
    void appendSum(Lsn lsn, Epoch epoch) {
        dropHalfEntry();
        log().appendSum(lsn, epoch);
    }

    /**
     * Notifies the core when a verification succeeds.
     *
     * @param sound completes when all local data has been verified and is intact
     */
    void verify(Lsn lsn, CompletableFuture<Void> sound) {
        OwnCopy read = require();
        sound.thenRun(() -> tell(read, new Event.Verified(lsn)));
    }

    private void tell(OwnCopy of, Event news) {
        loop.later(() -> {
            if (of == copy) loop.now(news);
        });
    }

    /** Detaches the current log before a snapshot replaces it. Its later events are ignored. */
    void end() {
        dropHalfEntry();
        copy = null;
    }

    /** Returns the current session, or null if the local data is lost. This method is thread-safe. */
    @Nullable OwnCopy now() {
        return copy;
    }

    /**
     * Returns the current session.
     *
     * @throws IllegalStateException if the local data is lost
     */
    OwnCopy require() {
        OwnCopy now = copy;
        if (now == null) throw new IllegalStateException("The local data of this node is lost and must be rebuilt");
        return now;
    }

    ReplicatedLog log() {
        return require().log();
    }

    boolean isOf(OwnWrite write) {
        OwnCopy now = copy;
        return now != null && write.isFor(now.log());
    }

    /** Returns the highest LSN known to be committed. This method is thread-safe. */
    Lsn committed() {
        return committed;
    }

    void commit(Lsn upTo) {
        log().commitUpTo(upTo);
        committed = upTo;
    }

    void truncate(Lsn from) {
        dropHalfEntry();
        log().truncateFrom(from);
        // Fsync notifications that are already queued may cover truncated entries, and must be ignored.
        cuts++;
        cutsSeen = cuts;
    }

    void dropHalfEntry() {
        OwnCopy now = copy;
        if (now != null) now.open().drop();
    }

    /** Returns the first LSN of the log if it has changed since the last call, or null otherwise. */
    @Nullable Lsn trimmed() {
        OwnCopy now = copy;
        if (now == null || now.log().firstLsn().equals(first)) return null;
        first = now.log().firstLsn();
        return first;
    }
}
