package io.lynse.shard.replica;

import io.lynse.error.IoErrors;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.Outcome;
import io.lynse.shard.replication.RequestKey;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.log.DurabilityListener;
import io.lynse.storage.log.LogFailedException;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/**
 * Holds the node's current storage and forwards the events of its log to the core. Installing a
 * checkpoint transfer replaces the storage. Queued events from the old storage are then dropped.
 *
 * <p>Confined to the member loop unless a method says otherwise.
 */
final class CurrentStorage {

    /**
     * The outcome that the protocol caches for an applied entry. The engine keeps the actual
     * result.
     */
    private record AppliedOutcome(boolean isCacheable) implements Outcome {}

    private final MemberLoop loop;
    // An fsync from before a truncation does not cover the entries appended after it.
    private long truncations;
    private volatile long publishedTruncations; // the same count, published for the log's thread
    private Lsn first = Lsn.NONE;
    private volatile @Nullable LogSession session; // null if the local data is lost
    private volatile Lsn committed = Lsn.NONE;

    /**
     * Creates the holder.
     *
     * @param found the recovered log, or null if the local data is lost
     */
    CurrentStorage(MemberLoop loop, @Nullable ReplicatedLog found) {
        this.loop = loop;
        if (found != null) attach(found);
    }

    /** Makes the given log the current one. */
    void attach(ReplicatedLog log) {
        LogSession current = LogSession.of(log);
        session = current;
        committed = log.appliedLsn();
        first = log.firstLsn();
        log.addDurabilityListener(
                new DurabilityListener() {
                    @Override
                    public void durable(Lsn upTo) {
                        long seen = publishedTruncations;
                        loop.executeNonBlocking(() -> {
                            if (current == session && seen == truncations) {
                                loop.dispatch(new Event.Fsynced(upTo));
                            }
                        });
                    }

                    @Override
                    public void failed(LogFailedException cause) {
                        deliverIfCurrent(current, new Event.DiskFailed(IoErrors.describe(cause)));
                    }
                });
        log.setAppliedListener((lsn, id, cacheable) -> {
            RequestKey writeId =
                    id.equals(io.lynse.storage.entry.WriteId.NONE)
                            ? null
                            : new RequestKey(id.high(), id.low());
            var applied = new Event.Applied(lsn, writeId, new AppliedOutcome(cacheable));
            loop.executeNonBlocking(() -> dispatchIfCurrent(current, applied));
        });
        log.setChecksumListener((lsn, checksum) ->
                deliverIfCurrent(
                        current, new Event.ChecksumComputed(lsn, EncodedChecksum.of(checksum))));
    }

    /** Appends an entry at which all members compute a checksum of their rows. */
    void appendChecksum(Lsn lsn, Epoch epoch) {
        dropPartialEntry();
        log().appendChecksumEntry(lsn, epoch);
    }

    /**
     * Notifies the core when a verification succeeds.
     *
     * @param verification completes when all local data has been verified and is intact
     */
    void verify(Lsn lsn, CompletableFuture<Void> verification) {
        LogSession verified = require();
        verification.thenRun(() -> deliverIfCurrent(verified, new Event.Verified(lsn)));
    }

    private void deliverIfCurrent(LogSession source, Event event) {
        loop.execute(() -> dispatchIfCurrent(source, event));
    }

    private void dispatchIfCurrent(LogSession source, Event event) {
        if (source == session) loop.dispatch(event);
    }

    /**
     * Detaches the current log before a checkpoint transfer replaces it. Its later events are
     * ignored.
     */
    void detach() {
        dropPartialEntry();
        session = null;
    }

    /**
     * Returns the current session, or null if the local data is lost. This method is thread-safe.
     */
    @Nullable LogSession current() {
        return session;
    }

    /**
     * Returns the current session.
     *
     * @throws IllegalStateException if the local data is lost
     */
    LogSession require() {
        LogSession current = session;
        if (current == null) {
            throw new IllegalStateException(
                    "The local data of this node is lost and must be rebuilt");
        }
        return current;
    }

    ReplicatedLog log() {
        return require().log();
    }

    boolean owns(PendingWrite write) {
        LogSession current = session;
        return current != null && write.wasAdmittedBy(current.log());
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
        dropPartialEntry();
        log().truncateFrom(from);
        // Fsync notifications that are already queued may cover truncated entries, and must be
        // ignored.
        truncations++;
        publishedTruncations = truncations;
    }

    void dropPartialEntry() {
        LogSession current = session;
        if (current != null) current.partialEntry().drop();
    }

    /**
     * Returns the first LSN of the log if it has changed since the last call, or null otherwise.
     */
    @Nullable Lsn pollTrimmed() {
        LogSession current = session;
        if (current == null || current.log().firstLsn().equals(first)) return null;
        first = current.log().firstLsn();
        return first;
    }
}
