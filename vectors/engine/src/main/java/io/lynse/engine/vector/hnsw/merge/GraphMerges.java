package io.lynse.engine.vector.hnsw.merge;

import io.lynse.engine.derived.lifecycle.DerivedIndexes;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.engine.row.RowDocument;
import io.lynse.engine.vector.hnsw.CollectionGraphs;
import io.lynse.engine.vector.hnsw.GraphBuildCounter;
import io.lynse.engine.vector.hnsw.GraphBuilds;
import io.lynse.engine.vector.hnsw.GraphHeapEstimate;
import io.lynse.engine.vector.hnsw.GraphRequest;
import io.lynse.engine.vector.hnsw.GraphSearch;
import io.lynse.engine.vector.hnsw.GraphSpec;
import io.lynse.engine.vector.hnsw.HnswIndex;
import io.lynse.error.IoErrors;
import io.lynse.model.search.Query;

import org.apache.lucene.index.ConcurrentMergeScheduler;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.FilterMergePolicy;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfo;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.index.TieredMergePolicy;
import org.apache.lucene.store.Directory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.LongPredicate;

/**
 * The merge policy and scheduler of one collection. Without a graph index, merges are tiered. With
 * one, {@link GraphPlan} selects the graph merges, and the remaining flat segments are merged in
 * tiers. If no other graph merge is due, searches can cause a {@link Consolidation}. Thread-safe.
 *
 * <p>A merge that cannot write, for example on a full disk, is aborted. No merge starts until
 * {@link DerivedIndexes#retryMerge} ends the backoff.
 */
public final class GraphMerges {

    private static final Logger log = LoggerFactory.getLogger(GraphMerges.class);

    /**
     * The number of merges that may be pending before flushes stall. A large graph merge, a small
     * one and a flat merge can run together.
     */
    private static final int MERGES_MAX = 6;

    private static final int THREADS_MAX = 3;

    /**
     * A merge cannot split a segment, so flat segments stay below this part of the largest graph.
     */
    private static final int FLAT_SEGMENT_DIVISOR = 3;

    private static final double FLAT_SEGMENT_MIB_MIN = 32;
    private static final double FLAT_SEGMENT_MIB_MAX = 5 << 10;

    /** The files of a segment's graphs and other indexes are assumed to double its size. */
    private static final int DISK_SPACE_FACTOR = 2;

    /** The merge of the current thread, which Lucene does not pass to the warmer. */
    private static final ScopedValue<MergePolicy.OneMerge> RUNNING = ScopedValue.newInstance();

    /** Refers to no merge, because a merge retains the readers of its sources. */
    private record StartedConsolidation(List<String> names, GraphPlan.Segment result) {}

    private final GraphBuilds builds;
    private final GraphBuildCounter buildCounter;
    private final Runnable onMergeEnded;
    private final LongPredicate hasSpareSpaceFor;
    private final Executor afterBackoff;
    private final ConsolidationLedger ledger = new ConsolidationLedger();
    private final TieredMergePolicy tiered = new TieredMergePolicy();
    private final Policy policy = new Policy();
    private final AtomicInteger runningMerges = new AtomicInteger();
    private final CollectionGraphs graphs;
    private final List<GraphMerge> proposed = new CopyOnWriteArrayList<>();
    private volatile GraphRequest requested = GraphRequest.NONE;
    private volatile ErasureBound erasure = ErasureBound.NONE;

    /** The write error for which merges are backing off. */
    private volatile IndexState.@Nullable Problem failure;

    /** The latest consolidation, unless it failed. Its sources stay published briefly after it. */
    private volatile @Nullable StartedConsolidation consolidation;

    /** Comes from the published segments, because an empty collection may have no dimension. */
    private volatile int dimension = 1;

    /** The segments that the first build has yet to link. Flat merges skip them. */
    private final Set<String> firstBuild = ConcurrentHashMap.newKeySet();

    /**
     * @param buildCounter counts the graph builds of this collection
     * @param onMergeEnded should trigger merge selection, and must not block. It is called when a
     *     merge, other work on a graph or a backoff ends, and when a consolidation may be due.
     * @param hasSpareSpaceFor tests whether the disk can take an optional merge of a size
     */
    public GraphMerges(
            DerivedIndexes indexes,
            GraphBuilds builds,
            GraphBuildCounter buildCounter,
            Runnable onMergeEnded,
            LongPredicate hasSpareSpaceFor,
            Executor afterBackoff) {
        this.hasSpareSpaceFor = hasSpareSpaceFor;
        this.builds = builds;
        this.buildCounter = buildCounter;
        this.onMergeEnded = onMergeEnded;
        this.afterBackoff = afterBackoff;
        graphs = new CollectionGraphs(indexes, builds, buildCounter, onMergeEnded);
    }

    /**
     * Installs this merge policy and scheduler in a writer configuration.
     *
     * @param indexer receives each merged segment before it is published
     */
    public void configure(IndexWriterConfig config, BiConsumer<LeafReader, TrackedMerge> indexer) {
        var scheduler = new Scheduler();
        scheduler.setMaxMergesAndThreads(MERGES_MAX, THREADS_MAX);
        scheduler.disableAutoIOThrottle();
        config.setMergeScheduler(scheduler);
        config.setMergePolicy(policy);
        // Lucene publishes a merged segment after the warmer, so its first search is already fast.
        config.setMergedSegmentWarmer(segment -> {
            if (RUNNING.get() instanceof TrackedMerge merge) indexer.accept(segment, merge);
        });
    }

    /** Takes the dimension and the possible consolidation from the published segments. */
    public void onPublished(DirectoryReader reader) {
        if (!reader.leaves().isEmpty()) {
            LeafReader first = reader.leaves().getFirst().reader();
            dimension = first.getFieldInfos().fieldInfo(RowDocument.VECTOR).getVectorDimension();
        }
        GraphRequest request = requested;
        ledger.onPublished(
                request.hasLinks() ? consolidationOf(segments(reader, request), request) : null);
    }

    /**
     * Counts approximate searches towards a consolidation. Does not block.
     *
     * @param index the index of the searched vector
     * @param selectivity returns the fraction of the rows that match the filter
     */
    public void recordSearches(
            HnswIndex index, Query.Options options, int queries, DoubleSupplier selectivity) {
        IntUnaryOperator beam =
                rows -> index.width(options.k(), options.beam(), GraphSearch.beamFactorMin(rows));
        if (ledger.addWaste(each -> queries * each.waste(beam, selectivity.getAsDouble())))
            onMergeEnded.run();
    }

    public boolean isMerging() {
        return runningMerges.get() > 0;
    }

    public CollectionGraphs graphs() {
        return graphs;
    }

    private long rowsMax() {
        return builds.memory().buildRowsMax(requested.dimensionMax(dimension));
    }

    private GraphPlan plan(List<GraphPlan.Segment> segments, GraphRequest request, long rowsMax) {
        return GraphPlan.of(segments, request.mMax(), builds.heapMax(), rowsMax);
    }

    private @Nullable Consolidation consolidationOf(
            List<GraphPlan.Segment> segments, GraphRequest request) {
        return Consolidation.of(segments, request.mMax(), builds.heapMax(), rowsMax());
    }

    private boolean isConsolidation(MergePolicy.OneMerge merge) {
        return consolidation instanceof StartedConsolidation started
                && merge.segments.stream().anyMatch(each -> started.names.contains(each.info.name));
    }

    private double flatSegmentMibMax() {
        long graphRows = Math.min(rowsMax(), GraphHeapEstimate.rows(builds.heapMax(), HnswIndex.M));
        double bytes = (double) graphRows / FLAT_SEGMENT_DIVISOR * dimension * Float.BYTES;
        return Math.clamp(bytes / (1 << 20), FLAT_SEGMENT_MIB_MIN, FLAT_SEGMENT_MIB_MAX);
    }

    /** Sets the graphs that later merges build. Aborts a running build of a different graph. */
    public void request(GraphRequest request) {
        failure = null;
        if (!Objects.equals(requested.main(), request.main())) firstBuild.clear();
        requested = request;
        graphs.request(request);
        for (GraphMerge running : proposed) {
            if (!Objects.equals(running.spec(), request.main())) running.setAborted();
        }
    }

    /**
     * Makes later merges rewrite the segments of an erasure, however few rows are deleted. Aborts a
     * consolidation, for which the erasure would have to wait.
     */
    public void requestRewrites(ErasureBound bound) {
        erasure = bound;
        abortConsolidationIfErasing();
    }

    private void abortConsolidationIfErasing() {
        if (erasure.equals(ErasureBound.NONE)) return;
        for (GraphMerge running : proposed) {
            if (isConsolidation(running)) running.setAborted();
        }
    }

    /** Returns the build counts since the collection was opened. */
    public GraphBuildCounter.Counts counts() {
        return buildCounter.counts();
    }

    /** Returns the state of the requested index for the reader's segments. */
    public IndexState state(DirectoryReader reader) {
        GraphRequest request = requested;
        if (!request.hasLinks()) return IndexState.NONE;
        List<GraphPlan.Segment> segments = segments(reader, request);
        long rows = segments.stream().mapToLong(GraphPlan.Segment::live).sum();
        long linked = linkedRows(segments);
        IndexState.Problem problem = failure;
        GraphPlan plan = plan(segments, request, rowsMax());
        if (problem == null && plan instanceof GraphPlan.TooLarge large) problem = tooLarge(large);
        IndexState.Phase phase = advancePhase(plan, segments, linked, problem != null);
        if (graphs.isBuilding()) phase = IndexState.Phase.BUILDING;
        for (int i = 0; i < segments.size(); i++) {
            if (segments.get(i).graph() && !graphs.covers(reader.leaves().get(i).reader()))
                linked -= segments.get(i).live();
        }
        return new IndexState(phase, rows, linked, problem);
    }

    /**
     * Returns whether a graph merge is running or due, or becomes due with the next flush. A
     * consolidation is optional, so it counts as finished.
     */
    public boolean isBuildDue(DirectoryReader reader, int memtableRows) {
        GraphRequest request = requested;
        if (!request.hasLinks()) return false;
        var segments = new ArrayList<>(segments(reader, request));
        if (consolidation instanceof StartedConsolidation started
                && segments.removeIf(segment -> started.names.contains(segment.name())))
            segments.add(started.result);
        segments.add(new GraphPlan.Segment("memtable", memtableRows, memtableRows, false, false));
        return plan(segments, request, rowsMax()) instanceof GraphPlan.Merge;
    }

    private static List<GraphPlan.Segment> segments(DirectoryReader reader, GraphRequest request) {
        var segments = new ArrayList<GraphPlan.Segment>();
        for (LeafReaderContext leaf : reader.leaves()) {
            if (leaf.reader() instanceof SegmentReader segment) {
                segments.add(segment(segment.getSegmentInfo(), segment.numDocs(), request, false));
            }
        }
        return segments;
    }

    private static long linkedRows(List<GraphPlan.Segment> segments) {
        return segments.stream()
                .filter(GraphPlan.Segment::graph)
                .mapToLong(GraphPlan.Segment::live)
                .sum();
    }

    /**
     * The first build can take several merges. It ends when the segments that existed at its start
     * are gone, so later writes do not extend it.
     */
    private IndexState.Phase advancePhase(
            GraphPlan plan, List<GraphPlan.Segment> segments, long linked, boolean blocked) {
        boolean upToDate = plan instanceof GraphPlan.UpToDate;
        List<String> flat =
                segments.stream()
                        .filter(segment -> !segment.graph())
                        .map(GraphPlan.Segment::name)
                        .toList();
        // A flat merge that was already running replaces some of the segments.
        boolean replaced = firstBuild.retainAll(flat);
        if (linked == 0 && (replaced || firstBuild.isEmpty())) firstBuild.addAll(flat);
        if (!upToDate && !blocked && (linked == 0 || !firstBuild.isEmpty()))
            return IndexState.Phase.BUILDING;
        firstBuild.clear();
        return linked > 0 || upToDate ? IndexState.Phase.READY : IndexState.Phase.FAILED;
    }

    /** Lets the next merge test the disk again, unless a later failure has its own backoff. */
    @SuppressWarnings("ReferenceEquality")
    private void endBackoff(IndexState.Problem problem) {
        if (failure != problem) return;
        failure = null;
        onMergeEnded.run();
    }

    private IndexState.Problem tooLarge(GraphPlan.TooLarge large) {
        return new IndexState.Problem(
                IndexState.Cause.HEAP,
                "building a graph of "
                        + large.rows()
                        + " rows needs about "
                        + (large.heapBytes() >> 20)
                        + " MiB of heap, but the limit is "
                        + (builds.heapMax() >> 20)
                        + " MiB; start the node with a larger heap (-Xmx)");
    }

    private static GraphPlan.Segment segment(
            SegmentCommitInfo info, int live, GraphRequest request, boolean merging) {
        return new GraphPlan.Segment(
                info.info.name, info.info.maxDoc(), live, hasGraphs(info.info, request), merging);
    }

    private static boolean hasGraphs(SegmentInfo segment, GraphRequest request) {
        GraphSpec main = request.main();
        return main == null ? GraphSpec.isMarked(segment) : main.equals(GraphSpec.of(segment));
    }

    private final class Policy extends FilterMergePolicy {

        Policy() {
            super(tiered);
        }

        @Override
        public boolean useCompoundFile(
                SegmentInfos infos, SegmentCommitInfo merged, MergeContext context)
                throws IOException {
            // Lucene would cache sizeInBytes, although the files are about to change.
            long bytes = 0;
            for (String name : merged.files()) bytes += merged.info.dir.fileLength(name);
            return SmallSegments.isSmall(bytes) && !GraphSpec.isMarked(merged.info);
        }

        @Override
        public @Nullable MergeSpecification findMerges(
                MergeTrigger trigger, SegmentInfos infos, MergeContext context) throws IOException {
            if (failure != null) return null;
            tiered.setMaxMergedSegmentMB(flatSegmentMibMax());
            GraphRequest request = requested;
            Set<SegmentCommitInfo> merging = context.getMergingSegments();
            proposed.removeIf(merge ->
                    merge.finished() || merge.segments.stream().noneMatch(merging::contains));
            MergeSpecification rewrite = erasureMerge(infos, context, request);
            if (rewrite != null) return rewrite;
            if (!request.hasLinks()) return tieredMerges(trigger, infos, context);
            var segments = new ArrayList<GraphPlan.Segment>();
            for (SegmentCommitInfo info : infos) {
                int live = info.info.maxDoc() - context.numDeletedDocs(info);
                segments.add(segment(info, live, request, merging.contains(info)));
            }
            if (!proposed.isEmpty()) {
                return planSmallMerge(segments, request) instanceof GraphPlan.Merge small
                        ? graphMerge(infos, small.segments(), request)
                        : flatMerge(trigger, infos, context, request);
            }
            Consolidation top = consolidationOf(segments, request);
            return switch (plan(segments, request, rowsMax())) {
                case GraphPlan.Merge merge -> {
                    ledger.repay(merge);
                    yield graphMerge(infos, merge.segments(), request);
                }
                case GraphPlan.Wait() -> null;
                case GraphPlan.UpToDate() when top != null && canStart(top, infos) ->
                        consolidate(top, infos, request);
                case GraphPlan.UpToDate(), GraphPlan.TooLarge _ ->
                        flatMerge(trigger, infos, context, request);
            };
        }

        /**
         * A consolidation yields to the large merges of all collections. The consolidations of a
         * process therefore take turns, and do not count on the same free space.
         */
        private boolean canStart(Consolidation next, SegmentInfos infos) throws IOException {
            if (!ledger.isDue(next) || !erasure.equals(ErasureBound.NONE) || builds.hasLargeMerge())
                return false;
            long bytes = 0;
            for (SegmentCommitInfo info : select(infos, next.names())) bytes += info.sizeInBytes();
            try {
                return hasSpareSpaceFor.test(DISK_SPACE_FACTOR * bytes);
            } catch (UncheckedIOException unknownSpace) {
                return false; // An optional merge must not fail the collection.
            }
        }

        private MergeSpecification consolidate(
                Consolidation next, SegmentInfos infos, GraphRequest request) {
            log.atInfo()
                    .addKeyValue("segments", next.sources().size())
                    .addKeyValue("rows", next.merged().rows())
                    .log("consolidating segments to speed up searches");
            ledger.charge(next);
            consolidation = new StartedConsolidation(next.names(), next.merged());
            MergeSpecification merge = graphMerge(infos, next.names(), request);
            abortConsolidationIfErasing(); // An erasure may have begun since canStart.
            return merge;
        }

        private static List<SegmentCommitInfo> select(SegmentInfos infos, List<String> names) {
            return infos.asList().stream().filter(info -> names.contains(info.info.name)).toList();
        }

        /**
         * Rewrites one segment at a time, which limits the disk space and the memory of an erasure.
         */
        private @Nullable MergeSpecification erasureMerge(
                SegmentInfos infos, MergeContext context, GraphRequest request) {
            ErasureBound bound = erasure;
            if (bound.equals(ErasureBound.NONE)) return null;
            List<SegmentCommitInfo> pending =
                    infos.asList().stream()
                            .filter(info ->
                                    bound.requiresRewrite(info, context.numDeletedDocs(info)))
                            .toList();
            if (pending.isEmpty()
                    || pending.stream().anyMatch(context.getMergingSegments()::contains))
                return null;
            SegmentCommitInfo next = pending.getFirst();
            int live = next.info.maxDoc() - context.numDeletedDocs(next);
            if (request.hasLinks()
                    && hasGraphs(next.info, request)
                    && live > 0
                    && GraphHeapEstimate.bytes(live, request.mMax()) <= builds.heapMax()) {
                return proposed.isEmpty()
                        ? graphMerge(infos, List.of(next.info.name), request)
                        : null;
            }
            var specification = new MergeSpecification();
            specification.add(new TrackedMerge(List.of(next)));
            return specification;
        }

        /** Without searches, as in a bulk load, a second merge would only link its rows twice. */
        private GraphPlan planSmallMerge(List<GraphPlan.Segment> segments, GraphRequest request) {
            if (proposed.size() > 1
                    || proposed.getFirst().totalNumDocs() <= GraphBuilds.SMALL_ROWS_MAX)
                return new GraphPlan.Wait();
            long rowsMax = Math.min(rowsMax(), GraphBuilds.SMALL_ROWS_MAX);
            GraphPlan plan =
                    plan(
                            segments.stream()
                                    .filter(each -> !each.merging() && each.live() <= rowsMax)
                                    .toList(),
                            request,
                            rowsMax);
            return plan instanceof GraphPlan.Merge && graphs.takeSearched()
                    ? plan
                    : new GraphPlan.Wait();
        }

        private @Nullable MergeSpecification tieredMerges(
                MergeTrigger trigger, SegmentInfos infos, MergeContext context) throws IOException {
            MergeSpecification found = super.findMerges(trigger, infos, context);
            if (found == null) return smallSegmentMerge(infos, context);
            found.merges.replaceAll(merge -> new TrackedMerge(merge.segments));
            return found;
        }

        private @Nullable MergeSpecification smallSegmentMerge(
                SegmentInfos infos, MergeContext context) throws IOException {
            var sizes = new LinkedHashMap<SegmentCommitInfo, Long>();
            for (SegmentCommitInfo info : infos) {
                if (!context.getMergingSegments().contains(info))
                    sizes.put(info, info.sizeInBytes());
            }
            List<SegmentCommitInfo> sources = SmallSegments.selectMerge(sizes);
            if (sources.isEmpty()) return null;
            var specification = new MergeSpecification();
            specification.add(new TrackedMerge(sources));
            return specification;
        }

        private MergeSpecification graphMerge(
                SegmentInfos infos, List<String> names, GraphRequest request) {
            var merge = new GraphMerge(select(infos, names), request.main());
            assert merge.segments.size() == names.size() : "a planned segment is gone: " + names;
            proposed.add(merge);
            var specification = new MergeSpecification();
            specification.add(merge);
            return specification;
        }

        /**
         * Selects a tiered merge among the flat segments. Only one runs at a time, so that merges
         * never queue behind a build and stall flushes.
         */
        private @Nullable MergeSpecification flatMerge(
                MergeTrigger trigger,
                SegmentInfos infos,
                MergeContext context,
                GraphRequest request)
                throws IOException {
            var rest = new SegmentInfos(infos.getIndexCreatedVersionMajor());
            for (SegmentCommitInfo info : infos) {
                boolean flat = !hasGraphs(info.info, request);
                if (flat && context.getMergingSegments().contains(info) && !isBuilding(info)) {
                    return null;
                }
                if (flat && !firstBuild.contains(info.info.name)) rest.add(info);
            }
            MergeSpecification found = tieredMerges(trigger, rest, context);
            if (found == null || found.merges.size() < 2) return found;
            var first = new MergeSpecification();
            first.add(found.merges.getFirst());
            return first;
        }

        private boolean isBuilding(SegmentCommitInfo info) {
            return proposed.stream().anyMatch(merge -> merge.segments.contains(info));
        }
    }

    private final class Scheduler extends ConcurrentMergeScheduler {

        @Override
        protected void doMerge(MergeSource source, MergePolicy.OneMerge merge) throws IOException {
            boolean done = false;
            boolean buildsGraph = merge instanceof GraphMerge;
            boolean isLarge = buildsGraph && merge.totalNumDocs() >= Consolidation.ROWS_MIN;
            runningMerges.incrementAndGet();
            if (buildsGraph) ledger.onGraphMergeStarted();
            if (isLarge) builds.onLargeMergeStarted();
            try {
                ScopedValue.where(RUNNING, merge)
                        .where(
                                CompoundMergeDirectory.ON_WRITE_ERROR,
                                failed -> abortMerge(merge, failed))
                        .call(() -> {
                            super.doMerge(source, merge);
                            return true;
                        });
                done = true; // Also reached if the merge was aborted.
            } finally {
                if ((!done || merge.isAborted()) && isConsolidation(merge)) consolidation = null;
                if (isLarge) builds.onLargeMergeEnded();
                if (buildsGraph) ledger.onGraphMergeEnded();
                runningMerges.decrementAndGet();
                if (!done) countFailure(merge);
                onMergeEnded.run();
            }
        }

        private void countFailure(MergePolicy.OneMerge failed) {
            if (failed instanceof GraphMerge graph && graph.markFailed()) {
                builds.recordFailure(buildCounter);
            }
        }

        @Override
        public Directory wrapForMerge(MergePolicy.OneMerge merge, Directory directory) {
            return new MergeDirectory(
                    super.wrapForMerge(merge, directory), failed -> abortMerge(merge, failed));
        }

        private MergePolicy.MergeAbortedException abortMerge(
                MergePolicy.OneMerge merge, IOException failed) {
            if (failure == null) {
                log.atWarn()
                        .addKeyValue("rows", merge.totalNumDocs())
                        .setCause(failed)
                        .log("merge aborted after a write error");
            }
            String reason = "cannot write the merged segment: " + IoErrors.describe(failed);
            var problem = new IndexState.Problem(IndexState.Cause.DISK, reason);
            failure = problem;
            countFailure(merge);
            // While Lucene writes a compound file, it ignores the exception and checks only this
            // flag.
            merge.setAborted();
            afterBackoff.execute(() -> endBackoff(problem));
            return new MergePolicy.MergeAbortedException(reason);
        }

        /**
         * Logs the failure instead of printing it to the console. The writer is already closed, and
         * the collection will report that.
         */
        @Override
        protected void handleMergeException(Throwable failed) {
            log.atError().setCause(failed).log("merge failed");
        }
    }
}
