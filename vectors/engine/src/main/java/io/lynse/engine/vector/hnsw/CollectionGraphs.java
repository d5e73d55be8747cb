package io.lynse.engine.vector.hnsw;

import io.lynse.engine.vector.graph.scoring.GraphCodes;
import io.lynse.engine.vector.hnsw.merge.GraphMerges;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.store.AlreadyClosedException;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Gives each segment of a collection the graphs that are requested, and removes all others. A
 * merged segment gets them before it is published. Any other segment gets them in the background,
 * from their files if those are intact. Thread-safe.
 */
public final class CollectionGraphs {
    private static final Logger log = LoggerFactory.getLogger(CollectionGraphs.class);

    private record Key(SegmentSidecars segment, GraphDefinition definition) {}

    private record Failure(IndexState.Problem problem, long atNanos) {}

    /** Searches wait a little for a load, but not for a build. */
    private enum Work {
        LOAD,
        BUILD
    }

    private final GraphBuilds builds;
    private final GraphBuildCounter counter;
    private final GraphMerges.Listener listener;
    private final LongSupplier clock;
    private final Map<Key, Work> pending = new ConcurrentHashMap<>();
    private final Map<Key, Failure> failures = new ConcurrentHashMap<>();
    private final AtomicLong lastVerification;

    /** Each background task holds the read lock, so that {@link #stop} can wait for them. */
    private final ReadWriteLock working = new ReentrantReadWriteLock();

    private volatile GraphRequest request = GraphRequest.NONE;
    private volatile Map<SegmentSidecars, LeafReader> published = Map.of();
    private volatile boolean mayHaveUnwantedFiles = true;
    private volatile boolean isStopped;

    public CollectionGraphs(
            GraphBuilds builds,
            GraphBuildCounter counter,
            GraphMerges.Listener listener,
            LongSupplier clock) {
        this.builds = builds;
        this.counter = counter;
        this.listener = listener;
        this.clock = clock;
        lastVerification =
                new AtomicLong(clock.getAsLong() - GraphMerges.FAILURE_BACKOFF.toNanos());
    }

    /** Takes effect with the next call of {@link #onPublished}. */
    public void request(GraphRequest graphs) {
        request = graphs;
        mayHaveUnwantedFiles = true;
        failures.clear();
    }

    /** Starts the work that the reader's segments need. Does not wait for it. */
    public synchronized void onPublished(DirectoryReader reader) {
        var segments = new HashMap<SegmentSidecars, LeafReader>();
        for (LeafReaderContext leaf : reader.leaves()) {
            SegmentSidecars sidecars = SegmentSidecars.of(leaf.reader());
            if (sidecars != null) segments.put(sidecars, leaf.reader());
        }
        published = segments;
        long now = clock.getAsLong();
        failures.values()
                .removeIf(
                        failure -> now - failure.atNanos >= GraphMerges.FAILURE_BACKOFF.toNanos());
        if (mayHaveUnwantedFiles) {
            mayHaveUnwantedFiles = false;
            segments.keySet().forEach(this::deleteUnwantedFiles);
        }
        segments.keySet().forEach(this::update);
    }

    /** Gives a merged segment its graphs. Blocks, and only records failures. */
    public void prepareMerged(
            LeafReader segment, List<LeafReader> sources, IORunnable checkAborted) {
        SegmentSidecars sidecars = SegmentSidecars.of(segment);
        if (sidecars == null) return;
        for (GraphDefinition definition : wanted(sidecars)) {
            var key = new Key(sidecars, definition);
            IORunnable check = checkWanted(key, checkAborted);
            attempt(
                    key,
                    check,
                    () -> {
                        SegmentGraph graph =
                                new GraphLoader(segment, definition, builds, check)
                                        .create(sources, counter);
                        add(sidecars, graph);
                        builds.warmUpBuilt(graph, check);
                    });
        }
    }

    /** Returns whether the file of a graph is still being read. */
    public boolean isLoading() {
        return pending.entrySet().stream()
                .anyMatch(
                        each ->
                                each.getValue() == Work.LOAD
                                        && each.getKey().definition.links() != null);
    }

    /** Returns whether searches use a graph for each vector of the segment that should have one. */
    public boolean covers(LeafReader segment) {
        for (GraphDefinition graph : request.graphs()) {
            if (graph.links() == null) continue;
            boolean isReady =
                    graph.field() == null
                            ? GraphSearch.hasGraph(segment, graph.metric())
                            : SegmentGraph.find(segment, graph.field(), graph.metric()) != null;
            if (!isReady) return false;
        }
        return true;
    }

    /** Returns whether the graph of a named vector is being read or built. */
    public boolean isBuilding() {
        return pending.keySet().stream()
                .filter(key -> key.definition.needsBuild() && published.containsKey(key.segment))
                .anyMatch(key -> wanted(key.segment).contains(key.definition));
    }

    /** Returns whether any graph was traversed since the last call. */
    public boolean takeSearched() {
        boolean any = false;
        for (SegmentSidecars segment : published.keySet()) {
            for (SegmentGraph graph : segment.graphs()) any |= graph.takeSearched();
        }
        return any;
    }

    /** Returns why a graph is missing or very slow, or null. */
    public IndexState.@Nullable Problem problem() {
        for (var failure : failures.entrySet()) {
            if (published.containsKey(failure.getKey().segment)) return failure.getValue().problem;
        }
        for (SegmentSidecars segment : published.keySet()) {
            for (SegmentGraph graph : segment.graphs()) {
                IndexState.Problem problem =
                        graph.hasLinks() ? builds.memory().problemOf(graph) : null;
                if (problem != null) return problem;
            }
        }
        return null;
    }

    /**
     * Verifies the files, and replaces the corrupt ones in the background.
     *
     * @param pace receives the size of each read, and returns false to stop
     */
    public void verify(LongPredicate pace) {
        for (SegmentSidecars segment : published.keySet()) {
            for (SegmentGraph graph : segment.graphs()) {
                SidecarGraphFile file = graph.file();
                if (file == null) continue;
                try {
                    file.scrub(
                            bytes ->
                                    abortIf(
                                            isStopped
                                                    || !pace.test(bytes)
                                                    || !published.containsKey(segment)));
                } catch (CorruptIndexException | EOFException corrupt) {
                    log.atWarn()
                            .addKeyValue("reason", corrupt.toString())
                            .log("graph file is corrupt; writing it again");
                    file.delete();
                    segment.remove(graph);
                    listener.onMergeEnded();
                } catch (IOException | AlreadyClosedException stopped) {
                    log.atDebug().setCause(stopped).log("skipped the verification of a graph file");
                }
            }
        }
    }

    /** Verifies the files soon, because a read has failed unexpectedly. Does not block. */
    public void requestVerification() {
        long last = lastVerification.get();
        long now = clock.getAsLong();
        if (now - last < GraphMerges.FAILURE_BACKOFF.toNanos()
                || !lastVerification.compareAndSet(last, now)) return;
        if (!builds.loads().tryExecute(() -> verify(_ -> true))) lastVerification.set(last);
    }

    /** Cancels the background work, and waits until it writes no more files. */
    public void stop() {
        isStopped = true;
        working.writeLock().lock();
        working.writeLock().unlock();
    }

    /** If codes are disabled, Lucene searches the main graphs that would have them. */
    private List<GraphDefinition> wanted(SegmentSidecars segment) {
        return request.wantedFor(segment.segment()).stream()
                .filter(
                        graph ->
                                graph.needsBuild()
                                        || builds.memory().usesCodes(graph.metric())
                                        || !GraphCodes.supports(graph.metric()))
                .toList();
    }

    private void deleteUnwantedFiles(SegmentSidecars segment) {
        List<String> kept =
                Stream.concat(
                                wanted(segment).stream(),
                                segment.graphs().stream().map(SegmentGraph::definition))
                        .map(
                                graph ->
                                        new SidecarGraphFile(
                                                        segment,
                                                        graph,
                                                        GraphLoader.contentOf(
                                                                graph, builds.memory()))
                                                .name())
                        .toList();
        segment.directory().deleteGraphsExcept(segment.segment().name, kept);
    }

    private synchronized void update(SegmentSidecars segment) {
        if (isStopped || !published.containsKey(segment)) return;
        List<GraphDefinition> wanted = wanted(segment);
        for (SegmentGraph graph : segment.graphs()) {
            if (!wanted.contains(graph.definition())
                    && !awaitsSuccessor(segment, graph.definition())) {
                segment.remove(graph);
                if (graph.file() != null) graph.file().delete();
            } else if (graph.isOnDisk() != request.isOnDisk(graph.definition())) {
                graph.setOnDisk(request.isOnDisk(graph.definition()));
                builds.memory().requestUpdate();
            }
        }
        for (GraphDefinition definition : wanted) {
            var key = new Key(segment, definition);
            if (!pending.containsKey(key)
                    && !failures.containsKey(key)
                    && segment.find(definition) == null) submit(key, Work.LOAD);
        }
    }

    /** A named vector's graph with other parameters serves until the requested one is built. */
    private boolean awaitsSuccessor(SegmentSidecars segment, GraphDefinition old) {
        return wanted(segment).stream()
                .filter(next -> next.needsBuild() && next.metric() == old.metric())
                .anyMatch(
                        next ->
                                Objects.equals(next.field(), old.field())
                                        && segment.find(next) == null);
    }

    private void submit(Key key, Work work) {
        pending.put(key, work);
        GraphTasks tasks = work == Work.LOAD ? builds.loads() : builds.backgroundBuilds();
        if (tasks.tryExecute(() -> run(key, work))) return;
        pending.remove(key);
        fail(key, new IOException("too many graphs are waiting"));
    }

    private void run(Key key, Work work) {
        var needsBuild = new AtomicBoolean();
        IORunnable check = checkWanted(key, () -> abortIf(!published.containsKey(key.segment)));
        working.readLock().lock();
        try {
            attempt(key, check, () -> needsBuild.set(!load(key, work, check)));
        } finally {
            working.readLock().unlock();
        }
        synchronized (this) {
            if (needsBuild.get()) {
                submit(key, Work.BUILD);
                return;
            }
            pending.remove(key);
            update(key.segment); // The request may have changed.
        }
        if (key.definition.needsBuild() && !isStopped) listener.onMergeEnded();
    }

    /** Returns false if a load found that the links must be built. */
    private boolean load(Key key, Work work, IORunnable check) throws IOException {
        LeafReader segment = retain(key.segment, check);
        try (Closeable _ = segment::decRef) {
            var loader = new GraphLoader(segment, key.definition, builds, check);
            SegmentGraph graph = work == Work.LOAD ? loader.tryOpen() : null;
            if (graph == null && key.definition.needsBuild()) pending.put(key, Work.BUILD);
            if (graph == null && work == Work.LOAD && loader.needsLinking()) return false;
            if (graph == null) graph = loader.create(List.of(), counter);
            add(key.segment, graph);
            builds.warmUpLoaded(graph, check);
            return true;
        }
    }

    /** A reader is released only after the next one is published, or after {@link #stop}. */
    private synchronized LeafReader retain(SegmentSidecars segment, IORunnable check)
            throws IOException {
        check.run();
        LeafReader reader = Objects.requireNonNull(published.get(segment));
        reader.incRef();
        return reader;
    }

    private void add(SegmentSidecars segment, SegmentGraph graph) {
        graph.setOnDisk(request.isOnDisk(graph.definition()));
        builds.memory().add(graph);
        segment.add(graph);
        builds.memory().update();
    }

    /** The check runs for every row, so it evaluates the request only after a change. */
    @SuppressWarnings("ReferenceEquality")
    private IORunnable checkWanted(Key key, IORunnable other) {
        var checked = new AtomicReference<@Nullable GraphRequest>();
        return () -> {
            other.run();
            abortIf(isStopped);
            GraphRequest current = request;
            if (checked.get() == current) return;
            abortIf(!wanted(key.segment).contains(key.definition));
            checked.set(current);
        };
    }

    private void attempt(Key key, IORunnable check, IORunnable work) {
        try {
            check.run();
            work.run();
        } catch (GraphBuilds.TooLargeException tooLarge) {
            fail(key, tooLarge);
        } catch (MergePolicy.MergeAbortedException cancelled) {
            log.atDebug().setCause(cancelled).log("graph preparation cancelled");
        } catch (IOException | RuntimeException | InternalError | OutOfMemoryError failure) {
            fail(key, failure);
        }
    }

    private void fail(Key key, Throwable cause) {
        if (isStopped) return;
        int rows = key.segment.segment().maxDoc();
        log.atWarn()
                .addKeyValue("rows", rows)
                .setCause(cause)
                .log("failed to prepare graph; searches are slower until a retry succeeds");
        boolean lacksHeap =
                cause instanceof GraphBuilds.TooLargeException || cause instanceof OutOfMemoryError;
        var problem =
                new IndexState.Problem(
                        lacksHeap ? IndexState.Cause.HEAP : IndexState.Cause.DISK,
                        "cannot prepare the graph of " + rows + " rows: " + cause.getMessage());
        failures.put(key, new Failure(problem, clock.getAsLong()));
        listener.onWriteFailure();
    }

    private static void abortIf(boolean condition) throws MergePolicy.MergeAbortedException {
        if (condition) throw new MergePolicy.MergeAbortedException("the graph is no longer needed");
    }
}
