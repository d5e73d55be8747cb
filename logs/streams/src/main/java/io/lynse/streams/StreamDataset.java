package io.lynse.streams;

import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.model.IdKind;
import io.lynse.files.Shortage;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.logs.BlockExpiry;
import io.lynse.model.logs.LogSettings;
import io.lynse.model.request.Deadline;
import io.lynse.query.source.EventSource;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.DatasetCatalog;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.RowChecksum;
import io.lynse.storage.dataset.ScrubRateLimiter;
import io.lynse.storage.dataset.StateChecksum;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.directory.StorageOpenException;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.resource.TaskGroup;
import io.lynse.streams.block.BlockTotals;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.NamedBatch;
import io.lynse.streams.block.StreamTable;
import io.lynse.streams.block.StreamView;
import io.lynse.streams.commit.CorruptIdsException;
import io.lynse.streams.commit.StreamCommit;
import io.lynse.streams.commit.StreamDirectory;
import io.lynse.streams.commit.StreamManifest;
import io.lynse.streams.flush.SegmentOutput;
import io.lynse.streams.flush.StreamCounters;
import io.lynse.streams.flush.StreamFlusher;
import io.lynse.streams.flush.StreamMerger;
import io.lynse.streams.remote.RemoteSegment;
import io.lynse.streams.segment.DeletedEvents;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The log streams of one replica, as a state machine of its store. For storage, all streams are one
 * collection, which the first event creates.
 */
public final class StreamDataset implements Dataset, EventSource {
    private static final Logger log = LoggerFactory.getLogger(StreamDataset.class);
    private static final CollectionId ID = StoredCollection.RESERVED_ID;
    private static final Duration COMMIT_RETRY = Duration.ofSeconds(5);

    /** The database under which {@link #corruptCollections} lists streams. */
    private static final String DATABASE = "_streams";

    private final StreamDirectory directory;
    private final StreamTable table;
    private final Set<StreamTable> openTables;
    private final StreamAvailability availability = new StreamAvailability();
    private final SegmentOutput output;
    private final StreamFlusher flusher;
    private final StreamMerger merger;
    private final StreamCommits commits;
    private final PendingUploads uploads;
    private final StreamCounters counters;
    private final CompletableFuture<Boolean> firstPush;
    private final TaskGroup retries;
    private final long generationAtOpen;

    private volatile @Nullable StoredCollection collection;
    private volatile @Nullable LogSettings logSettings;
    private volatile Runnable requestCheckpoint = () -> {};
    // The last entry that must not be applied again. Accessed only by the apply thread.
    private Lsn applied;

    private StreamDataset(
            StreamDirectory directory,
            StreamCatalog catalog,
            @Nullable StreamCommit commit,
            Lsn flushed,
            StreamResources resources) {
        this.directory = directory;
        StreamSettings settings = resources.settings;
        counters = resources.counters();
        firstPush = resources.firstPush;
        collection = catalog.collection();
        logSettings = catalog.logSettings();
        generationAtOpen = catalog.generationMin();
        table =
                new StreamTable(
                        directory, resources.cache, commit == null ? null : commit.manifest());
        output =
                new SegmentOutput(
                        directory,
                        settings.compression(),
                        () -> table.usesLogLayout() ? settings.flushBytes() : 0,
                        table::usesBlockSummaries);
        merger =
                new StreamMerger(
                        table,
                        output,
                        settings.flushBytes() / 2,
                        resources.merges.newGroup(),
                        counters);
        flusher =
                new StreamFlusher(
                        table,
                        output,
                        settings.flushBytes(),
                        resources.budget,
                        resources.flushes.newGroup(),
                        counters,
                        new StreamFlusher.Callbacks(
                                merger::requestFor, merger::request, this::fail));
        commits =
                new StreamCommits(
                        directory, table, flusher, availability, this::fail, commit, flushed);
        uploads = new PendingUploads(directory, table, merger, availability);
        retries = resources.flushes.newGroup();
        applied = commits.appliedLsn(ID);
        openTables = resources.openTables;
        openTables.add(table);
    }

    /**
     * Opens the last commit. If that fails, the streams are unavailable and their files are kept.
     */
    static StreamDataset open(
            StreamDirectory directory,
            StreamCatalog catalog,
            Lsn flushed,
            StreamResources resources) {
        resources.cache.deleteLeftovers();
        StreamCommit commit = null;
        IOException failure = null;
        try {
            // Without the collection in the catalog, the log has all events.
            StreamManifest manifest =
                    catalog.collection() == null ? null : catalog.readManifest(directory, flushed);
            if (manifest != null) commit = StreamCommit.existing(directory, manifest);
            directory.deleteUnreferenced(
                    manifest == null ? Set.of() : RemoteSegment.indexFileNames(manifest));
        } catch (IOException unreadable) {
            if (Shortage.FILE_DESCRIPTORS.isCauseOf(unreadable)) {
                throw new StorageOpenException(
                        "cannot open " + directory.path() + ": " + IoErrors.describe(unreadable),
                        unreadable);
            }
            if (catalog.collection() == null) {
                throw new StorageOpenException(
                        "cannot clean " + directory.path() + ": " + IoErrors.describe(unreadable),
                        unreadable);
            }
            failure = unreadable;
        }
        var dataset = new StreamDataset(directory, catalog, commit, flushed, resources);
        if (failure != null) dataset.fail(failure);
        return dataset;
    }

    private void fail(Throwable cause) {
        availability.fail(cause);
        directory.close();
        table.close();
    }

    @Override
    public boolean accepts(Operation operation) {
        return operation instanceof StreamOperation;
    }

    @Override
    public void start(Host host) {
        requestCheckpoint = host.requestCheckpoint();
        flusher.start(host.diskExhausted());
        merger.start(host.diskExhausted(), host.diskLow(), requestCheckpoint);
        if (!table.erasureLsn().equals(Lsn.NONE)) requestCheckpoint.run();
        corruptStreams()
                .forEach((stream, reason) ->
                        log.atError()
                                .addKeyValue("stream", stream)
                                .log("stream segment is corrupt: {}", reason));
        retries.schedule(this::retryPostponedCommit, COMMIT_RETRY);
    }

    /** Storage takes no further checkpoint unless another entry is applied. */
    private void retryPostponedCommit() {
        if (commits.isPostponed() && availability.unavailableReason() == null)
            requestCheckpoint.run();
        // A rewrite may have failed, or may have waited for disk space.
        if (table.blocks(BlockTotals::hasDeletions).stream().anyMatch(StreamMerger::needsRewrite))
            merger.request();
        if (directory.takeIdIndexRequest()) merger.requestIdIndexes();
        retries.schedule(this::retryPostponedCommit, COMMIT_RETRY);
    }

    @Override
    public DatasetCatalog catalog() {
        return new StreamCatalog(
                collection,
                Math.max(generationAtOpen, commits.generation()),
                logSettings,
                inventory());
    }

    private @Nullable StreamInventory inventory() {
        List<StreamInventory.InventoryBlock> blocks =
                table.blocks().stream()
                        .map(block ->
                                new StreamInventory.InventoryBlock(
                                        block.stream(),
                                        block.firstSequence(),
                                        block.objects(),
                                        block.summaryObject()))
                        .toList();
        var inventory = new StreamInventory(table.lastSequence(), blocks);
        // Checked last, because closing the table empties it, and all blocks would appear expired.
        return table.isClosed() || availability.unavailableReason() != null ? null : inventory;
    }

    /** Returns the settings that a standalone node has recorded, or null. */
    public @Nullable LogSettings logSettings() {
        return logSettings;
    }

    /** Returns whether the replica has ever stored an event. */
    public boolean hasStoredEvents() {
        return collection != null;
    }

    /** Returns whether the replica already stores the content ids of Loki entries. */
    public boolean usesContentIds() {
        return table.usesContentIds();
    }

    /** See {@link StreamTable#usesLogLayout}. */
    public boolean usesLogLayout() {
        return table.usesLogLayout();
    }

    /** Enables the formats of a finalized upgrade. See {@link StreamTable#enableLogLayout}. */
    public void enableLogLayout() {
        table.enableLogLayout();
    }

    /** Enables the formats of a finalized upgrade. See {@link StreamTable#usesBlockSummaries}. */
    public void enableBlockSummaries() {
        table.enableBlockSummaries();
    }

    /** Returns the number of streams that count toward the limit. Does not block. */
    public int streamCount() {
        return table.streamCount();
    }

    /** Returns the time of the newest event in the object store, if any. Does not block. */
    public OptionalLong newestRemoteEventNanos() {
        return table.newestRemoteEventNanos();
    }

    /** Returns the number of sealed blocks that are not in the object store. */
    public int pendingBlocks() {
        return table.totals().pendingBlocks();
    }

    public boolean hasRemoteBlocks() {
        return table.totals().hasRemoteBlocks();
    }

    /** Returns whether the first event of an open block arrived at or before the given time. */
    public boolean hasBlockOpenSince(long arrivalMillis) {
        return table.blocks(BlockTotals::hasOpenBlocks).stream()
                .anyMatch(block -> block.firstArrivalMillis() <= arrivalMillis);
    }

    /** Returns the blocks that can be uploaded now, oldest first. */
    public List<BlockUpload> readyUploads() {
        return uploads.list();
    }

    /** See {@link PendingUploads#next}. */
    public @Nullable BlockUpload nextUpload() {
        return uploads.next();
    }

    /** Returns the remote blocks that have deleted events. */
    public List<BlockRewrite> readyRewrites() {
        if (availability.unavailableReason() != null) return List.of();
        return table.blocks(BlockTotals::hasDeletions).stream()
                .filter(EventBlock::isRemote)
                .map(block ->
                        new BlockRewrite(directory, output, block, table.usesBlockSummaries()))
                .toList();
    }

    @Override
    public DatasetFiles files() {
        return commits;
    }

    @Override
    public ApplyResult.Result apply(Lsn lsn, Operation operation) {
        try {
            return applyEntry(lsn, operation);
        } catch (CorruptIdsException corrupt) {
            fail(corrupt);
            throw availability.failure();
        }
    }

    private ApplyResult.Result applyEntry(Lsn lsn, Operation operation) {
        // The settings are in the catalog, so the manifest's LSN does not cover them.
        if (operation instanceof StreamOperation.RecordSettings(LogSettings settings))
            logSettings = settings;
        // An unpinned copy of a live directory can have a manifest that is newer than its catalog.
        if (lsn.compareTo(applied) <= 0) {
            availability.requireWritable();
            return resultOfCommitted((StreamOperation) operation);
        }
        ApplyResult.Result result =
                switch ((StreamOperation) operation) {
                    case StreamOperation.Append append -> append(lsn, append);
                    case StreamOperation.Expire(long beforeMillis) -> expire(lsn, beforeMillis);
                    case StreamOperation.ExpireByRules(BlockExpiry expiry) -> expire(lsn, expiry);
                    case StreamOperation.Drop(String stream) -> drop(lsn, stream);
                    case StreamOperation.RecordSettings _ -> new ApplyResult.DatabaseChanged();
                    case StreamOperation.RecordRemote remote -> recordRemote(lsn, remote);
                    case StreamOperation.ReplaceRemote replace -> replaceRemote(lsn, replace);
                    case StreamOperation.Delete delete -> delete(lsn, delete);
                    case StreamOperation.Seal(long openSinceMillis) -> seal(lsn, openSinceMillis);
                    case StreamOperation.Malformed(LynseError error) ->
                            new ApplyResult.Rejected(error);
                };
        // An entry that succeeds during a suspension must not hide the skipped appends before it.
        if (!(operation instanceof StreamOperation.Malformed
                || operation instanceof StreamOperation.RecordSettings)) applied = lsn;
        return result;
    }

    /**
     * The manifest does not record results, so an append over the stream limit counts as stored.
     */
    private static ApplyResult.Result resultOfCommitted(StreamOperation operation) {
        return switch (operation) {
            case StreamOperation.Append append -> new ApplyResult.EventsAppended(append.events());
            case StreamOperation.Delete _ -> new ApplyResult.RowsChanged(0);
            case StreamOperation.Expire _,
                    StreamOperation.ExpireByRules _,
                    StreamOperation.Drop _,
                    StreamOperation.RecordSettings _,
                    StreamOperation.RecordRemote _,
                    StreamOperation.ReplaceRemote _,
                    StreamOperation.Seal _ ->
                    new ApplyResult.DatabaseChanged();
            case StreamOperation.Malformed(LynseError error) -> new ApplyResult.Rejected(error);
        };
    }

    @Override
    public ApplyResult.Result reapply(Lsn lsn, Operation operation) {
        StoredCollection stored = collection;
        boolean contained = stored == null || lsn.compareTo(stored.covered(applied)) <= 0;
        return contained ? new ApplyResult.DatabaseChanged() : apply(lsn, operation);
    }

    private ApplyResult.Result append(Lsn lsn, StreamOperation.Append append) {
        availability.requireWritable();
        String overLimit =
                table.firstStreamOverLimit(
                        append.batches().stream().map(NamedBatch::stream).toList(),
                        append.limit().streamsMax());
        if (overLimit != null) return new ApplyResult.Rejected(append.limit().refusal(overLimit));
        var previous = new Lsn(lsn.value() - 1);
        if (collection == null) collection = new StoredCollection(ID, previous);
        if (!flusher.awaitCapacity()) availability.suspendAfter(previous);
        availability.requireWritable();
        StreamTable.Appended appended =
                table.append(
                        lsn,
                        append.arrivalMillis(),
                        append.blockBytesMax(),
                        append.batches(),
                        append.idKind(),
                        append.idWindow());
        flusher.onAppended(appended.blocks());
        long events = append.events() - appended.skipped().repeated().cardinality();
        counters.appendedEvents().add(events);
        if (append.idKind() == IdKind.CONTENT) firstPush.complete(true);
        return new ApplyResult.EventsAppended(events, appended.skipped());
    }

    private ApplyResult.Result expire(Lsn lsn, long beforeMillis) {
        return expire(lsn, new BlockExpiry(beforeMillis, List.of(), Map.of(), Set.of()));
    }

    private ApplyResult.Result expire(Lsn lsn, BlockExpiry expiry) {
        var cutoffs = new HashMap<String, Long>();
        Predicate<EventBlock> isExpired =
                block ->
                        expiry.drops(
                                block.firstSequence(),
                                block.lastArrivalMillis(),
                                cutoffs.computeIfAbsent(block.stream(), expiry::cutoffMillis));
        expireAheadIfSuspended(lsn, isExpired);
        availability.requireWritable();
        onExpired(lsn, table.expire(lsn, isExpired, expiry.arrivedBeforeMillis(), expiry.sealed()));
        return new ApplyResult.DatabaseChanged();
    }

    private ApplyResult.Result drop(Lsn lsn, String stream) {
        expireAheadIfSuspended(lsn, block -> block.stream().equals(stream));
        availability.requireWritable();
        onExpired(lsn, table.drop(lsn, stream));
        requestCheckpoint.run();
        return new ApplyResult.DatabaseChanged();
    }

    /**
     * The skipped appends cannot change a sealed block, so it can free its space at once. The
     * replay applies the entry again, for the other blocks.
     */
    private void expireAheadIfSuspended(Lsn lsn, Predicate<EventBlock> isExpired) {
        if (!availability.isSuspended()) return;
        onExpired(lsn, table.expireAhead(lsn, isExpired.and(EventBlock::sealed)));
        requestCheckpoint.run();
    }

    private ApplyResult.Result recordRemote(Lsn lsn, StreamOperation.RecordRemote remote) {
        availability.requireWritable();
        EventBlock block = table.findLocal(remote.stream(), remote.firstSequence());
        if (block == null) {
            availability.requireWritable(); // a concurrent failure empties the table
            return new ApplyResult.DatabaseChanged();
        }
        // Events were deleted during the upload. The block is uploaded again after its rewrite.
        if (!table.erasureLsn().equals(Lsn.NONE)
                && remote.objects().stream().mapToLong(each -> each.description().events()).sum()
                        > block.events()) return new ApplyResult.DatabaseChanged();
        if (!block.sealed() || !block.hasEventsOf(remote.objects())) {
            log.atError()
                    .addKeyValue("stream", remote.stream())
                    .addKeyValue("block", remote.firstSequence())
                    .addKeyValue("lsn", lsn)
                    .log("uploaded segments differ from the local block; the block stays local");
            return new ApplyResult.Rejected(
                    LynseError.invalid(
                            "segments", "the segments do not have the events of a sealed block"));
        }
        table.makeRemote(lsn, block, remote.objects(), remote.summary());
        commits.onMadeRemote(lsn, block);
        return new ApplyResult.DatabaseChanged();
    }

    private ApplyResult.Result delete(Lsn lsn, StreamOperation.Delete delete) {
        availability.requireWritable();
        if (!delete.erasureLsn().equals(table.erasureLsn())) return new ApplyResult.RowsChanged(0);
        var byBlock = new HashMap<Long, DeletedEvents>();
        delete.blocks()
                .forEach((block, events) ->
                        byBlock.put(
                                block,
                                new DeletedEvents(
                                        lsn,
                                        events.sequences(),
                                        events.rawBytes(),
                                        events.eventHash())));
        long deleted = table.delete(lsn, delete.stream(), byBlock);
        if (deleted > 0) {
            merger.request();
            requestCheckpoint.run();
        }
        return new ApplyResult.RowsChanged(deleted);
    }

    private ApplyResult.Result replaceRemote(Lsn lsn, StreamOperation.ReplaceRemote replace) {
        availability.requireWritable();
        List<SegmentObject> objects = replace.block().objects();
        Lsn upTo = replace.deletionLsn();
        EventBlock block =
                table.findRemote(replace.block().stream(), replace.block().firstSequence());
        // The block has expired, or an earlier entry has replaced its objects.
        if (block == null || block.deleted().stream().noneMatch(each -> each.lsn().equals(upTo)))
            return new ApplyResult.DatabaseChanged();
        if (!block.hasEventCountOf(objects, upTo)) {
            return new ApplyResult.Rejected(
                    LynseError.invalid(
                            "segments",
                            "the segments do not have the remaining events of the block"));
        }
        table.replaceRemote(lsn, block, objects, replace.block().summary(), upTo);
        requestCheckpoint.run();
        return new ApplyResult.DatabaseChanged();
    }

    private ApplyResult.Result seal(Lsn lsn, long openSinceMillis) {
        availability.requireWritable();
        table.seal(lsn, openSinceMillis);
        return new ApplyResult.DatabaseChanged();
    }

    private void onExpired(Lsn lsn, Set<Long> blocks) {
        if (blocks.isEmpty()) return;
        commits.onExpired(lsn, blocks);
        counters.expiredBlocks().add(blocks.size());
    }

    @Override
    public boolean failedOnShortage() {
        return availability.isSuspended();
    }

    @Override
    public void reopenAfterShortage(Lsn lastApplied, Consumer<Lsn> replayAfter) {
        flusher.onSpaceAvailable();
        availability.resume(replayAfter);
    }

    @Override
    public StreamView view() {
        String reason = availability.unavailableReason();
        if (reason != null) throw StreamView.unavailable(reason);
        return table.view();
    }

    @Override
    public void awaitEventsAfter(long sequence, Deadline deadline) {
        table.awaitEventsAfter(sequence, deadline);
    }

    /** Returns why the streams reject all reads and writes, or null if they do not. */
    public @Nullable String unavailableReason() {
        return availability.unavailableReason();
    }

    /** Returns the streams that have a corrupt segment, each with the reason. */
    public SortedMap<String, String> corruptStreams() {
        var reasons = new TreeMap<String, String>();
        if (!directory.hasCorruptFiles()) return reasons;
        for (EventBlock block : table.blocks()) {
            String reason = block.corruption();
            if (reason != null) reasons.putIfAbsent(block.stream(), reason);
        }
        return reasons;
    }

    @Override
    public void beforeFinalCheckpoint() {
        commits.onStopping();
        if (availability.corruptionReason() == null) commits.scrubManifest();
    }

    @Override
    public boolean scrub(ScrubRateLimiter rateLimiter) {
        if (availability.corruptionReason() != null) return false;
        boolean manifestIntact = commits.scrubManifest();
        if (!manifestIntact) requestCheckpoint.run();
        return StreamScrub.verify(table.blocks(), rateLimiter) && manifestIntact;
    }

    @Override
    public @Nullable ChecksumView checksumView() {
        StreamView view;
        try {
            view = view();
        } catch (LynseException unavailable) {
            return null;
        }
        return new ChecksumView() {
            @Override
            public @Nullable StateChecksum compute() {
                // A replica without streams must agree with a build that does not support them.
                if (view.lastSequence() == 0) return StateChecksum.of(Map.of());
                try {
                    RowChecksum checksum = view.checksum();
                    return checksum == null ? null : StateChecksum.of(Map.of(ID, checksum));
                } catch (CorruptIdsException corrupt) {
                    fail(corrupt);
                    return null;
                }
            }

            @Override
            public void close() {
                view.close();
            }
        };
    }

    /**
     * Lists a corrupt stream as {@code _streams/NAME}, and a failure of all as {@code
     * _streams/_all}.
     */
    @Override
    public SortedMap<CollectionName, String> corruptCollections() {
        var reasons =
                new TreeMap<CollectionName, String>(Comparator.comparing(CollectionName::toString));
        corruptStreams()
                .forEach((stream, reason) ->
                        reasons.put(new CollectionName(DATABASE, stream), reason));
        String reason = availability.corruptionReason();
        if (reason != null) reasons.put(new CollectionName(DATABASE, "_all"), reason);
        return reasons;
    }

    @Override
    public SortedMap<CollectionName, String> unavailableCollections() {
        SortedMap<CollectionName, String> reasons = corruptCollections();
        String reason = availability.unavailableReason();
        if (reason != null) reasons.put(new CollectionName(DATABASE, "_all"), reason);
        return reasons;
    }

    @Override
    public @Nullable String restartReason() {
        return availability.restartReason();
    }

    @Override
    public @Nullable String permissionFailure() {
        return availability.permissionFailure();
    }

    @Override
    public void close() {
        openTables.remove(table);
        retries.close();
        flusher.close();
        merger.close();
        directory.close();
        table.close();
    }
}
