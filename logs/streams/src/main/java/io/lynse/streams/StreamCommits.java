package io.lynse.streams;

import io.lynse.files.Shortage;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.dataset.CollectionUnavailableException;
import io.lynse.storage.dataset.CommitPin;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.Erasure;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StreamTable;
import io.lynse.streams.block.StreamView;
import io.lynse.streams.commit.BlockFile;
import io.lynse.streams.commit.SavedIds;
import io.lynse.streams.commit.StreamCommit;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.flush.StreamFlusher;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The commits of the log streams, as checkpoints and recovery use them. Storage calls the methods
 * that change a commit under its checkpoint lock.
 *
 * <p>A failure here never fails the checkpoint, so vector collections still commit. The flushed LSN
 * then does not advance, and the log keeps the entries.
 */
final class StreamCommits implements DatasetFiles {
    private static final Logger log = LoggerFactory.getLogger(StreamCommits.class);

    /** The cost of creating and fsyncing a segment file, as an equivalent of written bytes. */
    static final long SEGMENT_COST_BYTES = 16 << 10;

    /** Above this number of memtables, a stop can leave them to the replay of the log. */
    static final int FINAL_MEMTABLES_MAX = 1000;

    /** The blocks that one entry expired, by their first sequence numbers. */
    private record Expiry(Lsn lsn, Set<Long> blocks) {}

    /**
     * @param revision the {@link StreamTable#revision} that the commit contains
     */
    private record Revision(StreamCommit commit, long revision) {
        boolean follows(Revision previous) {
            StreamManifest before = previous.commit.manifest();
            return commit.manifest().lsn().compareTo(before.lsn()) >= 0
                    && commit.manifest().lastSequence() >= before.lastSequence();
        }
    }

    private final StreamDirectory directory;
    private final StreamTable table;
    private final StreamFlusher flusher;
    private final StreamAvailability availability;
    private final Consumer<Throwable> onFailure;
    private final Lsn appliedAtOpen;
    private final ObsoleteFiles obsoleteFiles;
    private final Queue<Expiry> expiries = new ConcurrentLinkedQueue<>();

    private volatile @Nullable Revision last;
    private @Nullable Revision prepared;
    // The catalog includes the prepared commit, but a shortage prevented finishing it.
    private boolean unfinished;
    private volatile boolean rewriteManifest;
    // The value of rewriteManifest when the prepared commit began. A scrub can run at any time.
    private boolean rewriting;
    private volatile Lsn lastRelease = Lsn.NONE; // The last entry that made files unnecessary.
    // The local files of the blocks that have become remote since the last commit began.
    private final AtomicLong replacedBytes = new AtomicLong();
    private volatile boolean postponed;
    private volatile boolean stopping;
    private Lsn flushed;

    /**
     * @param found the commit on disk, or null if there is none
     * @param flushed the flushed LSN in the catalog file
     * @param onFailure makes the streams unavailable
     */
    StreamCommits(
            StreamDirectory directory,
            StreamTable table,
            StreamFlusher flusher,
            StreamAvailability availability,
            Consumer<Throwable> onFailure,
            @Nullable StreamCommit found,
            Lsn flushed) {
        this.directory = directory;
        this.table = table;
        this.flusher = flusher;
        this.availability = availability;
        this.onFailure = onFailure;
        this.flushed = flushed;
        obsoleteFiles = new ObsoleteFiles(directory, table);
        last = found == null ? null : new Revision(found, table.revision());
        appliedAtOpen = max(flushed, table.changedLsn());
    }

    /** Returns the generation of the last commit, or 0 if there is none. */
    long generation() {
        Revision current = last;
        return current == null ? 0 : current.commit.manifest().generation();
    }

    /**
     * Returns whether the last checkpoint left changes uncommitted because of a {@link Shortage}.
     */
    boolean isPostponed() {
        return postponed;
    }

    @Override
    public void prepareCommits(Lsn applied) {
        if (unfinished) finishCommits();
        if (unfinished) return;
        if (prepared != null) prepared.commit.close(); // the previous checkpoint failed
        prepared = null;
        Revision current = last;
        rewriting = rewriteManifest;
        if (availability.unavailableReason() != null || (stopping && prefersReplay())) {
            postponed = true;
        } else if (rewriting || table.revision() != (current == null ? 0 : current.revision)) {
            replacedBytes.set(0);
            postponed = !flusher.flushAll(this::prepare);
        } else {
            postponed = false;
        }
    }

    /** Notes that the next checkpoint is the final one. */
    void onStopping() {
        stopping = true;
    }

    /**
     * Returns whether a stop should skip the commit. A stop has a timeout, and a replay fills the
     * memtables again without an fsync. A replay does repeat the flushes since the last commit, and
     * it neither replaces a corrupt manifest nor removes deleted events from the disk.
     */
    private boolean prefersReplay() {
        int memtables = table.totals().memtables();
        return memtables > FINAL_MEMTABLES_MAX
                && memtables > flusher.flushesSinceCommit()
                && !rewriting
                && table.erasureLsn().compareTo(committedLsn(StoredCollection.RESERVED_ID)) <= 0;
    }

    private void prepare(StreamView view, List<StreamManifest.ListedStream> streams)
            throws IOException {
        // Read after the flush, so that it covers every listed segment.
        boolean blockSummaries = table.usesBlockSummaries();
        boolean logLayout = table.usesLogLayout();
        SavedIds eventIds = reusable(StreamManifest::eventIds).advanceTo(view.eventIds());
        SavedIds contentIds = reusable(StreamManifest::contentIds).advanceTo(view.contentIds());
        var written = new ArrayList<String>();
        try {
            var manifest =
                    new StreamManifest(
                            generation() + 1,
                            view.changedLsn(),
                            view.lastSequence(),
                            streams,
                            logLayout ? eventIds.flushTail(directory, written) : eventIds,
                            logLayout ? contentIds.flushTail(directory, written) : contentIds,
                            view.erasureLsn(),
                            logLayout,
                            blockSummaries,
                            blockSummaries
                                    ? BlockFile.save(
                                            streams, reusableBlockFiles(), directory, written)
                                    : List.of());
            prepared = new Revision(StreamCommit.prepare(directory, manifest), view.revision());
        } finally {
            written.forEach(directory::release);
        }
    }

    /** Returns an id window of the last commit, unless its files may be corrupt. */
    private SavedIds reusable(Function<StreamManifest, SavedIds> window) {
        Revision current = last;
        return current == null || rewriting
                ? SavedIds.EMPTY
                : window.apply(current.commit.manifest());
    }

    private List<BlockFile> reusableBlockFiles() {
        Revision current = last;
        return current == null || rewriting ? List.of() : current.commit.manifest().blockFiles();
    }

    @Override
    public void finishCommits() {
        Revision next = prepared;
        if (next == null) return;
        prepared = null;
        unfinished = false;
        try {
            next.commit.finish();
        } catch (IOException | RuntimeException failure) {
            // A restart may find either manifest, so the files of both are kept.
            if (Shortage.anyIsCauseOf(failure)) {
                // Expiry still releases the files of this commit, and the next checkpoint retries
                // it.
                prepared = next;
                unfinished = true;
                postponed = true;
                log.atWarn().setCause(failure).log("failed to commit log streams; retrying");
            } else {
                onFailure.accept(failure);
            }
            return;
        }
        Revision previous = last;
        assert previous == null || next.follows(previous) : "a commit lacks committed entries";
        last = next;
        table.onCommitted(next.commit.manifest());
        if (rewriting) rewriteManifest = false;
        if (previous != null) previous.commit.close();
    }

    @Override
    public synchronized Lsn flushedLsn(CollectionId id, Lsn applied) {
        Revision current = last;
        if (current == null) return flushed;
        Lsn committed = current.commit.manifest().lsn();
        boolean unchanged =
                table.changedLsn().equals(committed) && availability.unavailableReason() == null;
        // The result never decreases, because the log may be trimmed up to an earlier result.
        flushed = max(flushed, unchanged ? max(committed, applied) : committed);
        return flushed;
    }

    @Override
    public Lsn committedLsn(CollectionId id) {
        Revision current = last;
        return current == null ? Lsn.NONE : current.commit.manifest().lsn();
    }

    @Override
    public Lsn appliedLsn(CollectionId id) {
        return max(appliedAtOpen, table.changedLsn());
    }

    @Override
    public @Nullable Lsn pinCommit(
            CollectionId id, Lsn applied, Map<CollectionId, CommitPin> pins) {
        Revision current = last;
        if (current != null) {
            boolean complete = current.commit.isComplete();
            // Blocks expired during this checkpoint. The next commit does not list them.
            if (!complete && !postponed) return null;
            pins.put(id, current.commit.pin(() -> requireTransferable(complete)));
        }
        return flushedLsn(id, applied);
    }

    private void requireTransferable(boolean complete) {
        if (!complete)
            throw StreamView.unavailable(
                    "this node cannot provide a snapshot: it lacks the disk space or file"
                            + " descriptors to commit its log streams");
    }

    @Override
    public @Nullable String unavailableReason(CollectionId id) {
        return availability.unavailableReason();
    }

    @Override
    public void markUnavailable(
            CollectionId id, Lsn flushedLsn, CollectionUnavailableException cause) {
        onFailure.accept(cause);
    }

    @Override
    public Erasure erasure() {
        return obsoleteFiles.erasure();
    }

    @Override
    public long fixedCommitBytes() {
        Revision current = last;
        long manifestBytes = current == null ? 0 : current.commit.manifestBytes();
        return manifestBytes + SEGMENT_COST_BYTES * table.totals().memtables();
    }

    /** Notes that a block has become remote. The last commit still retains its local files. */
    void onMadeRemote(Lsn lsn, EventBlock local) {
        local.segments().forEach(each -> replacedBytes.addAndGet(each.description().bytes()));
        lastRelease = lsn;
    }

    /**
     * With many active streams, some block expires or is uploaded in every interval. The files then
     * wait for the periodic commit, unless they are larger than the cost of its flushes. The
     * segments of expired blocks do not count, because {@link #deleteDroppedDirectories} deletes
     * them without a commit.
     */
    @Override
    public boolean hasReplacedFiles() {
        int memtables = table.totals().memtables();
        return lastRelease.compareTo(committedLsn(StoredCollection.RESERVED_ID)) > 0
                && (memtables <= StreamFlusher.BATCH_MEMTABLES_MAX
                        || replacedBytes.get() >= SEGMENT_COST_BYTES * memtables)
                && availability.unavailableReason() == null;
    }

    /** Notes expired blocks, whose files the last commit may still retain. */
    void onExpired(Lsn lsn, Set<Long> blocks) {
        expiries.add(new Expiry(lsn, blocks));
        lastRelease = lsn;
    }

    @Override
    public boolean hasDroppedDirectories() {
        return !expiries.isEmpty();
    }

    /**
     * Deletes the files of expired blocks without a commit, which a full disk would not allow. This
     * is safe once the catalog on disk includes the entry, because every restart then replays it.
     * Pins keep their own references to the files.
     */
    @Override
    public void deleteDroppedDirectories(Lsn persisted, List<Lsn> retained) {
        var blocks = new HashSet<Long>();
        for (Expiry expiry : List.copyOf(expiries)) {
            if (expiry.lsn.compareTo(persisted) > 0) continue;
            blocks.addAll(expiry.blocks);
            expiries.remove(expiry);
        }
        if (blocks.isEmpty()) return;
        Revision current = last;
        if (current != null) current.commit.releaseBlocks(blocks);
        if (prepared != null) prepared.commit.releaseBlocks(blocks);
    }

    /**
     * Reads the last manifest, its id files and its block files. If one is corrupt, the next
     * checkpoint replaces all.
     *
     * @return whether it was read and is intact
     */
    boolean scrubManifest() {
        Revision current = last;
        try {
            if (current == null
                    || StreamCommit.isIntact(directory, current.commit.manifest())
                    || !current.equals(last)) {
                return true;
            }
        } catch (IOException unreadable) {
            log.atWarn()
                    .setCause(unreadable)
                    .log("failed to read the stream manifest; the next scrub will retry");
            return false;
        }
        log.atError()
                .addKeyValue("path", directory.path())
                .log("the stream manifest or one of its files is corrupt; writing new ones");
        rewriteManifest = true;
        return false;
    }

    private static Lsn max(Lsn first, Lsn second) {
        return first.compareTo(second) >= 0 ? first : second;
    }
}
