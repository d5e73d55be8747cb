package io.lynse.engine.derived.files;

import io.lynse.engine.derived.cache.SegmentIndexKey;
import io.lynse.engine.derived.cache.StoredIndexSource;
import io.lynse.engine.derived.files.SegmentIndexFiles.OpenIndex;
import io.lynse.engine.inverted.postings.IndexFile;
import io.lynse.engine.inverted.postings.IndexRun;
import io.lynse.engine.inverted.postings.PostingsKey;
import io.lynse.engine.resources.IndexFileResources;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.vector.hnsw.IndexState;
import io.lynse.engine.vector.hnsw.SidecarDirectory;
import io.lynse.engine.vector.hnsw.merge.TrackedMerge;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.net.ExponentialBackoff;
import io.lynse.storage.dataset.ScrubRateLimiter;

import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.util.Accountable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Keeps the index files of one collection's large segments complete. Thread-safe.
 *
 * <p>A flush indexes its rows before it publishes them, and a merge combines the files of its
 * sources, so a row is analyzed once. A background task builds whatever a published segment still
 * lacks: a newly wanted index, or a file that is missing or unusable. Until then, queries scan. No
 * failure here fails a flush, a merge or the collection.
 */
public final class StoredIndexes extends FilterDirectory implements StoredIndexSource {

    private static final Logger log = LoggerFactory.getLogger(StoredIndexes.class);

    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

    private static final int PAUSE_FACTOR = 4;
    private static final Duration VERIFICATION_INTERVAL_MIN = Duration.ofMinutes(5);

    /** Wanted keys stay on the heap outside any budget. A declared index has no such limit. */
    private static final long UNDECLARED_KEY_BYTES_MAX = 256 << 10;

    private record LargeSegment(LeafReader reader, SegmentIndexFiles files) {}

    private record MissingIndex(LargeSegment segment, PostingsKey<?> key) {}

    private final SidecarDirectory sidecars;
    private final IndexFileResources resources;
    private final WantedIndexes<PostingsKey<?>> wanted = new WantedIndexes<>();
    private final Map<Object, SegmentIndexFiles> byCore = new ConcurrentHashMap<>();
    private final AtomicBoolean isBuildQueued = new AtomicBoolean();
    private final AtomicBoolean isRecentlyVerified = new AtomicBoolean();

    private final LongAdder analyzedRows = new LongAdder();

    /** Held by a background task, so that closing can wait for it. */
    private final ReentrantLock working = new ReentrantLock();

    private int failures; // Only the background build uses it.
    private volatile List<LargeSegment> published = List.of();
    private volatile IndexState.@Nullable Problem problem;
    private volatile List<String> namesToLoad = List.of();
    private volatile boolean isLoaded;
    private volatile boolean isStopped;

    public StoredIndexes(SidecarDirectory sidecars, IndexFileResources resources) {
        super(sidecars);
        this.sidecars = sidecars;
        this.resources = resources;
    }

    /** Starts to load the files of a collection that has just been opened. */
    public void start(DirectoryReader reader) throws IOException {
        onPublished(reader);
        for (LargeSegment segment : published) wantSparseVectors(segment.reader);
        List<String> names = sidecars.listIndexFiles();
        if (names.isEmpty()) {
            finishLoading();
        } else {
            namesToLoad = names;
            resources.loads().execute(() -> runExclusively(this::load));
        }
    }

    /** Replaces the declared indexes. Does not block. */
    public void declare(Set<PostingsKey<?>> keys) {
        if (wanted.declare(keys)) requestBuild(Duration.ZERO);
    }

    /** Deletes the indexes of removed vectors, and builds none again. Does not block. */
    public void exclude(RemovedVectors removed) {
        if (removed.isEmpty()) return;
        wanted.exclude(key -> IndexKeys.isRemoved(key, removed));
        requestBuild(Duration.ZERO);
    }

    @Override
    public boolean isLarge(LeafReader segment) {
        return filesOf(segment).isLarge();
    }

    @Override
    public boolean stores(LeafReader segment, SegmentIndexKey<?> key) {
        return key instanceof PostingsKey && filesOf(segment).isLarge();
    }

    @Override
    @SuppressWarnings("unchecked") // The key opened the reader, so the key gives its type.
    public <T extends Accountable> @Nullable T find(LeafReader segment, SegmentIndexKey<T> key) {
        OpenIndex index = filesOf(segment).find((PostingsKey<T>) key);
        if (index == null) return null;
        wanted.recordUse((PostingsKey<T>) key, System.nanoTime());
        return (T) index.reader();
    }

    @Override
    public void recordScan(SegmentIndexKey<?> key, long rows) {
        if (key.parameterBytes() > UNDECLARED_KEY_BYTES_MAX) return;
        long buildRows = published.stream().mapToLong(segment -> segment.reader.maxDoc()).sum();
        if (wanted.recordScan((PostingsKey<?>) key, rows, buildRows, System.nanoTime()))
            requestBuild(Duration.ZERO);
    }

    /** Indexes the segments that a flush is about to publish. A flush never waits for a core. */
    public void prepareFlushed(DirectoryReader reader) {
        for (LeafReaderContext leaf : reader.leaves()) {
            // All other segments have been published or merged, and are therefore known.
            if (!byCore.containsKey(coreOf(leaf.reader()).getKey()))
                prepare(leaf.reader(), List.of(), () -> BuildCheckpoint.cancelIf(isStopped));
        }
    }

    /** Indexes the segment that a merge is about to publish. */
    public void prepareMerged(LeafReader segment, TrackedMerge merge) {
        load(); // Otherwise the files of the sources would be lost.
        try (var checkpoint = new BuildCheckpoint(() -> isStopped || merge.isAborted())) {
            prepare(segment, merge.sourcesOf(segment), checkpoint);
        }
    }

    /** Records the segments that queries read. Does not block. */
    public void onPublished(DirectoryReader reader) {
        published =
                reader.leaves().stream()
                        .map(leaf -> new LargeSegment(leaf.reader(), filesOf(leaf.reader())))
                        .filter(segment -> segment.files.isLarge())
                        .toList();
        requestBuild(Duration.ZERO);
    }

    /** Returns whether every large segment has every wanted index. */
    public boolean isComplete() {
        return isLoaded && missing().isEmpty();
    }

    /** Returns the indexes that every large segment should have. */
    public Set<PostingsKey<?>> wantedKeys() {
        return wanted.all(System.nanoTime());
    }

    /** Returns the size of each index file of a segment. This does not count as a use. */
    public Map<PostingsKey<?>, Long> sizes(LeafReader segment) {
        SegmentIndexFiles files = filesOf(segment);
        var sizes = new HashMap<PostingsKey<?>, Long>();
        for (PostingsKey<?> key : files.keys()) {
            if (files.find(key) instanceof OpenIndex index)
                sizes.put(key, index.file().fileBytes());
        }
        return sizes;
    }

    public boolean hasFailedBuild() {
        return problem != null;
    }

    public boolean lacksDeclared() {
        return missing().stream().anyMatch(index -> wanted.isDeclared(index.key));
    }

    /**
     * Returns BUILDING while an index is missing, and otherwise NONE. An undeclared index that
     * cannot be built is no problem, because no request could remove it.
     */
    public IndexState state(long liveRows) {
        IndexState.Problem failure = problem;
        if (isComplete() || (failure != null && !lacksDeclared())) return IndexState.NONE;
        return new IndexState(IndexState.Phase.BUILDING, liveRows, 0, failure);
    }

    /** Returns the number of rows that builds have read, once for each index. */
    public long analyzedRows() {
        return analyzedRows.sum();
    }

    /** Verifies the files that are in use. An unusable file is built again. */
    public void verify(ScrubRateLimiter rateLimiter) {
        LongConsumer progress =
                bytes -> BuildCheckpoint.cancelIf(isStopped || !rateLimiter.acquire(bytes));
        try {
            for (LargeSegment segment : published) segment.files.verify(progress);
        } catch (CancellationException stopped) {
            log.debug("verification of index files stopped");
        }
    }

    /** Verifies the files soon, because a read has failed unexpectedly. Does not block. */
    public void requestVerification() {
        if (published.isEmpty() || !isRecentlyVerified.compareAndSet(false, true)) return;
        resources.builds().execute(() -> verify(_ -> true));
        resources.builds().schedule(() -> isRecentlyVerified.set(false), VERIFICATION_INTERVAL_MIN);
    }

    /** Cancels all work, and waits for the background task. Running reads keep their files. */
    public void stop() {
        isStopped = true;
        runExclusively(() -> {});
    }

    private void runExclusively(Runnable task) {
        working.lock();
        try {
            if (!isStopped) task.run();
        } finally {
            working.unlock();
        }
    }

    private static IndexReader.CacheHelper coreOf(LeafReader segment) {
        return Objects.requireNonNull(segment.getCoreCacheHelper());
    }

    private SegmentIndexFiles filesOf(LeafReader segment) {
        IndexReader.CacheHelper core = coreOf(segment);
        return byCore.computeIfAbsent(
                core.getKey(),
                _ -> {
                    var files =
                            new SegmentIndexFiles(
                                    sidecars.path(),
                                    ((SegmentReader) segment).getSegmentInfo().info,
                                    resources.hasSpaceFor(),
                                    () -> requestBuild(Duration.ZERO));
                    core.addClosedListener(
                            key -> {
                                byCore.remove(key);
                                files.close();
                            });
                    return files;
                });
    }

    private @Nullable LeafReader publishedReader(SegmentIndexFiles files) {
        for (LargeSegment segment : published) {
            if (segment.files.equals(files)) return segment.reader;
        }
        return null;
    }

    /** Keeps a segment open during an action. Does nothing if a merge has replaced the segment. */
    private void withSegment(SegmentIndexFiles files, Consumer<LeafReader> action) {
        // Each deletion of rows replaces the reader of a segment.
        LeafReader reader = publishedReader(files);
        while (reader != null && !reader.tryIncRef()) {
            LeafReader newer = publishedReader(files);
            reader = reader.equals(newer) ? null : newer;
        }
        if (reader == null) return;
        try (Closeable _ = reader::decRef) {
            action.accept(reader);
        } catch (IOException failure) {
            log.atWarn().setCause(failure).log("failed to release a segment after indexing it");
        }
    }

    private synchronized void load() {
        if (isLoaded) return;
        try {
            for (LargeSegment segment : published) {
                withSegment(segment.files, _ -> load(segment.files));
            }
        } finally {
            finishLoading();
        }
    }

    private void load(SegmentIndexFiles files) {
        try {
            files.load(
                    namesToLoad,
                    _ -> BuildCheckpoint.cancelIf(isStopped),
                    key -> wanted.restore(key, System.nanoTime()));
        } catch (IOException | CancellationException failure) {
            // The background build retries, and reports a lasting failure.
            log.atDebug()
                    .addKeyValue("path", files.path())
                    .setCause(failure)
                    .log("failed to load an index file");
        }
    }

    private void finishLoading() {
        isLoaded = true;
        requestBuild(Duration.ZERO);
    }

    private List<MissingIndex> missing() {
        var missing = new ArrayList<MissingIndex>();
        for (PostingsKey<?> key : wanted.all(System.nanoTime())) {
            for (LargeSegment segment : published) {
                if (segment.files.find(key) == null) missing.add(new MissingIndex(segment, key));
            }
        }
        return missing;
    }

    private void requestBuild(Duration delay) {
        if (isLoaded && !published.isEmpty() && isBuildQueued.compareAndSet(false, true))
            resources.builds().schedule(() -> runExclusively(this::buildNext), delay);
    }

    /** Builds one file, so that the collections of a node take turns. */
    private void buildNext() {
        isBuildQueued.set(false);
        deleteUnwanted();
        List<MissingIndex> missing = missing();
        if (missing.isEmpty()) {

            failures = 0;
            problem = null;
            return;
        }
        List<MissingIndex> declared =
                missing.stream().filter(index -> wanted.isDeclared(index.key)).toList();
        if (!declared.isEmpty()) missing = declared;
        // An index that always fails must not block the others.
        MissingIndex next = missing.get(failures % missing.size());
        SegmentIndexFiles files = next.segment.files;
        long startNanos = System.nanoTime();
        try (var checkpoint =
                new BuildCheckpoint(() -> isStopped || publishedReader(files) == null)) {
            withSegment(files, reader -> build(reader, next.key, List.of(), checkpoint));
        }
        boolean isReplaced = publishedReader(files) == null;
        if (isReplaced) files.deleteAll();
        boolean failed = !isReplaced && files.find(next.key) == null;
        // A long build that fails near its end must not occupy a core.
        Duration pause = Duration.ofNanos(PAUSE_FACTOR * (System.nanoTime() - startNanos));
        requestBuild(failed ? BACKOFF.afterFailures(++failures).plus(pause) : Duration.ZERO);
    }

    private void deleteUnwanted() {
        for (LargeSegment segment : published) {
            var unwanted = new HashSet<>(segment.files.keys());
            unwanted.removeAll(wanted.all(System.nanoTime()));
            unwanted.forEach(segment.files::delete);
        }
    }

    private void wantSparseVectors(LeafReader segment) {
        try {
            for (PostingsKey<?> key : IndexKeys.ofSparseVectors(segment))
                wanted.add(key, System.nanoTime());
        } catch (IOException | RuntimeException | InternalError unreadable) {
            // Reads and the scrub report corrupt rows.
            log.atDebug().setCause(unreadable).log("failed to sample a segment");
        }
    }

    private void prepare(LeafReader segment, List<LeafReader> sources, Runnable checkpoint) {
        if (!filesOf(segment).isLarge()) return;
        wantSparseVectors(segment);
        for (PostingsKey<?> key : wanted.all(System.nanoTime()))
            build(segment, key, sources, checkpoint);
    }

    /**
     * Builds a file, or records why that failed.
     *
     * @param sources the segments whose live rows are the rows of this one, or none
     */
    private void build(
            LeafReader segment, PostingsKey<?> key, List<LeafReader> sources, Runnable checkpoint) {
        SegmentIndexFiles files = filesOf(segment);
        try (var builder =
                new IndexFileBuilder(
                        key,
                        files,
                        wanted.isDeclared(key)
                                ? resources.hasSpaceFor()
                                : resources.hasSpareSpaceFor(),
                        checkpoint,
                        IndexFileBuilder.RUN_BYTES_MAX)) {

            int row = 0;
            for (LeafReader source : sources) {
                // Otherwise corrupt postings would get a valid checksum.
                IndexFile file = filesOf(source).verified(key, _ -> checkpoint.run());
                if (file == null) {
                    analyze(segment, row, row + source.numDocs(), builder);
                } else {
                    builder.addRun(new IndexRun(file, source.getLiveDocs()));
                }
                row += source.numDocs();
            }
            analyze(segment, row, segment.maxDoc(), builder);
            builder.finish();
            files.publish();
        } catch (CancellationException cancelled) {
            log.atDebug().addKeyValue("path", files.path()).log("index build cancelled");
        } catch (IOException | RuntimeException | InternalError failure) {
            // A failed read of a mapped file is an InternalError.
            if (problem == null)
                log.atWarn()
                        .addKeyValue("path", files.path())
                        .setCause(failure)
                        .log("failed to build an index file; queries scan its segment");
            problem =
                    new IndexState.Problem(
                            IndexState.Cause.DISK,
                            "cannot build an index file, and will retry: " + failure.getMessage());
        }
    }

    private void analyze(LeafReader segment, int from, int to, IndexFileBuilder builder)
            throws IOException {
        builder.addRows(PartRows.of(segment), from, to);
        analyzedRows.add(to - from);
    }
}
