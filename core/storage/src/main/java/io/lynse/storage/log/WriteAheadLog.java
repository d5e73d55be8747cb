package io.lynse.storage.log;

import io.lynse.error.IoErrors;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The write-ahead log of one node. Thread-safe, including for virtual threads.
 *
 * <h2>Design</h2>
 *
 * {@link #append} assigns the LSN and encodes the entry as frames in memory, under one lock. A
 * dedicated {@link LogThread} performs all writes. When a caller waits in {@link #sync} or enough
 * bytes are pending, the thread takes all pending frames, writes them with one call per segment,
 * fsyncs once, and completes every waiter that is covered. Entries appended in the meantime form
 * the next group. More writers therefore produce larger groups, and no caller waits for more than
 * two fsyncs. Callers never write on their own thread, because interrupting a thread closes the
 * {@code FileChannel} that it is using.
 *
 * <h2>Guarantees</h2>
 *
 * <ul>
 *   <li>An entry that {@code sync} has confirmed survives any crash unchanged, or {@link #open}
 *       fails with {@link LogCorruptedException}.
 *   <li>Of the unconfirmed entries, at most a prefix survives. Recovery never returns a partial
 *       entry or an entry after a gap.
 *   <li>A failed write or fsync is not retried. The state of the disk is unknown, so the log stops
 *       permanently. The only exceptions are a write to a full disk (see {@link GroupCommitWriter})
 *       and a lack of file descriptors (see {@link RetryingDisk}).
 * </ul>
 *
 * {@link SegmentHeader}, {@link FrameHeader} and {@link TruncationIntent} describe the file
 * formats, and {@link SegmentFiles} the file names. {@link LogRecovery} explains how a torn tail is
 * distinguished from corruption.
 *
 * <h2>Costs</h2>
 *
 * Each frame of up to 1 MiB has 64 bytes of overhead. Each byte is copied once and checksummed once
 * with CRC32C. Each group needs one write and one fsync.
 */
public final class WriteAheadLog implements AutoCloseable {

    /** A replica receives a large entry in parts, which must not block a checkpoint. */
    private static final Duration APPEND_LOCK_WAIT = Duration.ofSeconds(1);

    private final ReentrantLock lock = new ReentrantLock();
    private final RetryingDisk disk;
    private final LogState state;
    private final LogThread thread;
    private final LogTruncator truncator;
    private final AppendLock appendLock;
    private final ReadableLog readable;
    private final Retention retention;

    private WriteAheadLog(
            RetryingDisk disk, LogSettings settings, SegmentFiles files, LogState state) {
        this.disk = disk;
        this.state = state;
        Condition appendLockReleased = lock.newCondition();
        Condition space = lock.newCondition();
        thread = new LogThread(settings, files, state, lock, appendLockReleased, space);
        readable = new ReadableLog(disk, state, lock);
        truncator = new LogTruncator(readable, disk, files, state, thread, lock);
        appendLock =
                new AppendLock(settings, state, lock, appendLockReleased, space, thread, truncator);
        retention = new Retention(state, thread, truncator, lock);
    }

    /**
     * Opens the log, or creates an empty one. A torn tail is truncated.
     *
     * @param directory the log directory, which is created if necessary. It must contain only the
     *     log, and the caller must have locked it.
     * @throws LogCorruptedException if durable entries cannot be read. It names the file, offset
     *     and LSN.
     * @throws UncheckedIOException on an I/O error
     */
    public static WriteAheadLog open(Path directory, LogSettings settings) {
        return open(directory, settings, Lsn.NONE.next());
    }

    /**
     * Opens the log, tolerating corruption in entries that are no longer needed.
     *
     * @param needed the first entry that the caller needs. A corrupt segment before it is deleted,
     *     along with all earlier segments.
     */
    public static WriteAheadLog open(Path directory, LogSettings settings, Lsn needed) {
        try {
            Executor background =
                    task -> Thread.ofPlatform().daemon().name("lynse-log-fill").start(task);
            return open(
                    DirectoryDisk.at(directory),
                    settings,
                    background,
                    new SecureRandom()::nextLong,
                    needed);
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot open the log in " + directory + ": " + IoErrors.describe(failure),
                    failure);
        }
    }

    /**
     * Repairs a copy that was taken while the log was being written. It keeps the entries from
     * {@code from} up to the first gap.
     *
     * @param from the first required entry
     * @param upTo the last required entry
     * @return the last entry of the repaired log
     * @throws LogCorruptedException if a required entry cannot be read
     */
    public static Lsn repairCopy(Path directory, LogSettings settings, Lsn from, Lsn upTo) {
        try {
            DirectoryDisk disk = DirectoryDisk.at(directory);
            return CopiedLog.repair(
                    disk,
                    new SegmentFiles(disk, settings.segmentBytes(), Runnable::run),
                    from,
                    upTo);
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot open the log in " + directory + ": " + IoErrors.describe(failure),
                    failure);
        }
    }

    /**
     * Turns {@linkplain #segmentPrefixes segment prefixes} into a valid log by durably padding each
     * file with zeros to its full length.
     *
     * @throws LogCorruptedException if a file is not a valid segment prefix
     */
    public static void completeCopy(Path directory) {
        try {
            DirectoryDisk disk = DirectoryDisk.at(directory);
            CopiedLog.complete(
                    disk,
                    new SegmentFiles(disk, LogSettings.DEFAULT.segmentBytes(), Runnable::run));
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot complete the log in " + directory + ": " + IoErrors.describe(failure),
                    failure);
        }
    }

    /**
     * @param background preallocates segment files
     * @param segmentIds a source of random segment ids
     * @param needed the first entry that must be intact
     */
    static WriteAheadLog open(
            LogDisk disk,
            LogSettings settings,
            Executor background,
            LongSupplier segmentIds,
            Lsn needed)
            throws IOException {
        var retrying = new RetryingDisk(disk);
        var files = new SegmentFiles(retrying, settings.segmentBytes(), background);
        var state = new LogState(LogRecovery.run(disk, files, needed), settings, files, segmentIds);
        if (state.active().file == null) files.create(state.active());
        var log = new WriteAheadLog(retrying, settings, files, state);
        retrying.setRetrying(true);
        log.thread.start();
        log.retention.setRequiredFrom(needed);
        return log;
    }

    /**
     * Appends an entry and returns its LSN. The payload is copied without changing its position, so
     * the caller may reuse the buffer. The entry is readable immediately, and is durable when
     * {@link #sync} completes. Blocks while too many bytes are waiting to be written.
     *
     * @param epoch the epoch, which must not be lower than that of the last entry
     * @param type the entry type, at least 1
     * @param version the payload format version, from 0 to 65535
     * @param payload the bytes from position to limit, which may be empty
     * @throws LogFailedException if an earlier write or fsync has failed
     * @throws IllegalStateException if the log is closed
     */
    public Lsn append(Epoch epoch, int type, int version, ByteBuffer payload) {
        try (EntryAppender entry = begin(epoch, type, version, payload.remaining())) {
            return entry.add(payload);
        }
    }

    /**
     * Like {@link #append}, but never waits for another thread.
     *
     * @param lsn the LSN that the entry must get
     * @return false if nothing was appended, because the append would block or get another LSN
     */
    public boolean tryAppend(Lsn lsn, Epoch epoch, int type, int version, ByteBuffer payload) {
        if (!lock.tryLock()) return false;
        try {
            if (lsn.value() != state.lastLsn() + 1 || !appendLock.hasRoomFor(payload.remaining()))
                return false;
            append(epoch, type, version, payload);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Starts an entry that arrives in parts. Other appends block until it is completed or aborted.
     *
     * @param payloadBytes the size of the whole payload
     */
    public EntryAppender begin(Epoch epoch, int type, int version, long payloadBytes) {
        return appendLock.begin(epoch, type, version, payloadBytes);
    }

    /**
     * Returns a future that completes with the durable LSN when all entries up to {@code upTo} are
     * durable.
     *
     * <p>Futures complete in LSN order on the log thread. Dependent actions therefore run in order,
     * but they delay the next group commit. They should hand off long work and must never wait for
     * the log.
     *
     * <p>If the log fails at any time after the append, the future fails with {@link
     * LogFailedException}. The entry may still be on disk, so the caller must treat its outcome as
     * unknown.
     *
     * @param upTo an LSN no higher than {@link #lastLsn}
     */
    public CompletableFuture<Lsn> sync(Lsn upTo) {
        lock.lock();
        try {
            if (upTo.value() > state.lastLsn()) {
                throw new IllegalArgumentException(
                        "entry " + upTo + " is not in the log, which ends at " + state.lastLsn());
            }
            if (upTo.value() <= state.durable()) {
                return CompletableFuture.completedFuture(new Lsn(state.durable()));
            }
            return thread.sync(upTo.value());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Requests an fsync of all appended entries, like {@link #sync}, but reports completion only to
     * the listeners.
     */
    public void requestSync() {
        lock.lock();
        try {
            thread.requestSync();
        } finally {
            lock.unlock();
        }
    }

    /** Registers a listener for every later fsync and for a failure of the log. */
    public void addListener(DurabilityListener listener) {
        thread.addListener(listener);
    }

    /** Returns the epoch of the last entry, or {@link Epoch#NONE} if there is none. */
    public Epoch lastEpoch() {
        lock.lock();
        try {
            return new Epoch(state.epochs.last());
        } finally {
            lock.unlock();
        }
    }

    /** Returns the LSN of the first retained entry, or the next LSN if the log is empty. */
    public Lsn firstLsn() {
        return readUnderLock(state::firstLsn);
    }

    /**
     * Returns the LSN of the last appended entry, durable or not, or {@link Lsn#NONE} if there is
     * none.
     */
    public Lsn lastLsn() {
        return readUnderLock(state::lastLsn);
    }

    /** Returns the LSN up to which all entries are durable. */
    public Lsn durableLsn() {
        return readUnderLock(state::durable);
    }

    /**
     * Opens a reader whose first entry is {@code from}.
     *
     * @param from an LSN from 1 to one above {@link #lastLsn}
     * @throws LogTrimmedException if the entry has been trimmed
     */
    public LogReader read(Lsn from) {
        if (from.value() < 1) {
            throw new IllegalArgumentException("the LSN to read from must be at least 1");
        }
        return new LogReader(readable, from.value());
    }

    /**
     * Durably removes the entries from {@code lsn} on. Pending syncs for those entries fail. After
     * a crash during the call, either all of them remain or the next startup removes them.
     *
     * @param lsn an LSN from {@link #firstLsn} to one above {@link #lastLsn}, which removes nothing
     */
    public void truncateFrom(Lsn lsn) {
        appendLock.runExclusively(() -> {
            if (lsn.value() < state.firstLsn() || lsn.value() > state.lastLsn() + 1) {
                throw new IllegalArgumentException(
                        "cannot truncate from "
                                + lsn
                                + ": the log contains entries "
                                + state.firstLsn()
                                + " to "
                                + state.lastLsn());
            }
            if (lsn.value() <= state.lastLsn()) {
                thread.run(() -> truncator.truncateFrom(lsn.value()));
            }
        });
    }

    /**
     * Durably empties the log, so that it continues after entry {@code last} of epoch {@code
     * epoch}. Used after a rebuild from a checkpoint. After a crash during the call, either the log
     * is unchanged or the next startup empties it.
     */
    public void resetAfter(Lsn last, Epoch epoch) {
        appendLock.runExclusively(
                () -> thread.run(() -> truncator.resetAfter(last.value(), epoch.value())));
    }

    /**
     * Returns the segment prefixes that contain a range of entries. {@link #completeCopy} turns
     * them into a log on another node. They are immutable while the entries are pinned with {@link
     * Retention#pin}.
     *
     * @param from the first entry, at most one above {@code upTo}
     * @param upTo the last entry. It must be durable and committed, so that it is never truncated.
     * @throws LogTrimmedException if the entries have been trimmed
     */
    public List<SegmentPrefix> segmentPrefixes(Lsn from, Lsn upTo) {
        try (var reader = new LogReader(readable, upTo.value() + 1)) {
            return readable.segmentPrefixes(from.value(), upTo.value(), reader.position());
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot read the log: " + IoErrors.describe(failure), failure);
        }
    }

    /**
     * Starts a new segment unless the current one began after the given entry, so that a trim can
     * delete the entry. Does nothing while a large entry is being appended.
     */
    public void rollAfter(Lsn lsn) {
        if (readUnderLock(() -> state.active().header.firstLsn()).compareTo(lsn) > 0) return;
        appendLock.tryRunExclusively(
                APPEND_LOCK_WAIT,
                () -> {
                    state.roll();
                    thread.run(() -> {});
                });
    }

    /**
     * Lets a quiet log continue in small segments, so that a trim can delete the large one.
     * Segments grow again if one fills before the next call. Does nothing while a large entry is
     * being appended.
     *
     * @return the size of the large segment that was ended, or 0 if there was none
     */
    public int shrink() {
        lock.lock();
        try {
            Segment before = state.active();
            before.wasQuiet = true;
            boolean shrunk =
                    state.canShrink()
                            && appendLock.tryRunExclusively(
                                    Duration.ZERO,
                                    () -> {
                                        state.shrink();
                                        thread.run(() -> {});
                                    });
            return shrunk ? before.header.capacity() : 0;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Removes the remains of trimmed entries from recycled files.
     *
     * @return whether no file has any part of an entry up to {@code lsn} afterwards
     */
    public boolean eraseTrimmed(Lsn lsn) {
        Lsn first = readUnderLock(() -> state.segments().getFirst().header.firstLsn());
        return first.compareTo(lsn) > 0
                && appendLock.tryRunExclusively(
                        APPEND_LOCK_WAIT, () -> thread.run(truncator::eraseUnusedSpace));
    }

    /** Returns the object that tracks retention claims and trims the log. */
    public Retention retention() {
        return retention;
    }

    /**
     * Returns the last LSN of each epoch in ascending order. It covers the retained entries and the
     * entry just before them.
     */
    public List<EpochEnd> epochs() {
        lock.lock();
        try {
            return state.epochs.toList();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns whether writes are stalled because the disk is full. They resume automatically when
     * space is freed.
     */
    public boolean isStalled() {
        return thread.isStalled();
    }

    /**
     * Creates sparse segments while the condition is true, so that the log takes only the space of
     * its entries.
     */
    public void skipPreallocationWhile(BooleanSupplier diskFull) {
        thread.skipPreallocationWhile(diskFull);
    }

    /**
     * Returns how long the current disk operation has been running, including any wait for free
     * space, or zero if there is none.
     */
    public Duration currentIoDuration() {
        return thread.currentIoDuration();
    }

    /** Makes a full disk fail the log instead of stalling it. Call before closing. */
    public void stopWaitingForDiskSpace() {
        lock.lock();
        try {
            thread.stopWaitingForDiskSpace();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Makes all appended entries durable and closes the files. Incomplete entries are discarded.
     */
    @Override
    public void close() {
        stopWaitingForDescriptors();
        thread.close();
    }

    /** Makes a lack of file descriptors fail like any other I/O error from now on. */
    public void stopWaitingForDescriptors() {
        disk.setRetrying(false);
    }

    /** Records the durable LSN on disk immediately, instead of after the idle delay. */
    void writeMarker() {
        appendLock.runExclusively(() -> thread.run(thread::flushWithMarker));
    }

    private Lsn readUnderLock(LongSupplier value) {
        lock.lock();
        try {
            return new Lsn(value.getAsLong());
        } finally {
            lock.unlock();
        }
    }
}
