package io.lynse.engine.vector.hnsw;

import io.lynse.engine.derived.lifecycle.DerivedIndexes;
import io.lynse.engine.derived.lifecycle.IndexKind;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.engine.derived.lifecycle.IndexWork;
import io.lynse.engine.derived.lifecycle.LoadFailures;
import io.lynse.engine.derived.lifecycle.SegmentIndexes;
import io.lynse.engine.derived.sidecar.SegmentSidecars;
import io.lynse.engine.derived.sidecar.SidecarDirectory;
import io.lynse.engine.derived.sidecar.SidecarFile;
import io.lynse.engine.vector.graph.scoring.GraphCodes;
import io.lynse.error.IoErrors;

import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Opens, builds and verifies the graphs of a collection's segments for {@link DerivedIndexes}.
 * Thread-safe.
 */
public final class CollectionGraphs {

    private final GraphBuilds builds;
    private final GraphBuildCounter counter;
    private final DerivedIndexes.Jobs<SegmentGraphs> jobs;
    private volatile GraphRequest request = GraphRequest.NONE;

    /**
     * Registers this kind of index.
     *
     * @param onProgress is called when {@link #isBuilding} may have changed, and must not block
     */
    public CollectionGraphs(
            DerivedIndexes indexes,
            GraphBuilds builds,
            GraphBuildCounter counter,
            Runnable onProgress) {
        this.builds = builds;
        this.counter = counter;
        jobs =
                indexes.register(
                        IndexKind.GRAPHS,
                        SegmentGraphs::new,
                        () -> {
                            if (request.graphs().stream().anyMatch(GraphDefinition::needsBuild))
                                onProgress.run();
                        });
    }

    /** Replaces the wanted graphs. Searches stop using the others at once. */
    public void request(GraphRequest graphs) {
        request = graphs;
        jobs.published().forEach(SegmentGraphs::applyRequest);
        jobs.onWantedChanged();
    }

    /** Returns whether the file of a graph is still being read. */
    public boolean isLoading() {
        return jobs.opening()
                .flatMap(each -> each.wanted().stream())
                .anyMatch(graph -> graph.links() != null);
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
        return jobs.pending()
                .flatMap(each -> each.wanted().stream())
                .anyMatch(GraphDefinition::needsBuild);
    }

    /** Returns whether any graph was traversed since the last call. */
    public boolean takeSearched() {
        boolean any = false;
        for (SegmentGraph graph : readyGraphs()) any |= graph.takeSearched();
        return any;
    }

    /** Returns why a graph is missing or very slow, or null. */
    public IndexState.@Nullable Problem problem() {
        if (jobs.failure() instanceof Throwable failure) {
            boolean lacksHeap =
                    failure instanceof GraphBuilds.TooLargeException
                            || failure instanceof OutOfMemoryError;
            return new IndexState.Problem(
                    lacksHeap ? IndexState.Cause.HEAP : IndexState.Cause.DISK,
                    "cannot prepare the graph of a segment: " + IoErrors.describe(failure));
        }
        for (SegmentGraph graph : readyGraphs()) {
            IndexState.Problem problem = graph.hasLinks() ? builds.memory().problemOf(graph) : null;
            if (problem != null) return problem;
        }
        return null;
    }

    private List<SegmentGraph> readyGraphs() {
        return jobs.published().flatMap(each -> each.ready.stream()).toList();
    }

    /** Returns the graphs of a segment that are ready for searches. Do not modify the list. */
    static List<SegmentGraph> readyIn(LeafReader segment) {
        return DerivedIndexes.find(segment, IndexKind.GRAPHS) instanceof SegmentGraphs graphs
                ? graphs.ready
                : List.of();
    }

    private static void abortIf(boolean condition) throws MergePolicy.MergeAbortedException {
        if (condition) throw new MergePolicy.MergeAbortedException("the graph is no longer needed");
    }

    private final class SegmentGraphs implements SegmentIndexes {
        private final SegmentSidecars segment;
        private final List<SegmentGraph> ready = new CopyOnWriteArrayList<>();
        private final LoadFailures<GraphDefinition> loads = new LoadFailures<>();

        /** The graphs that may have a file without being loaded, or null if they are unknown. */
        private volatile @Nullable List<GraphDefinition> stored;

        SegmentGraphs(SegmentReader reader) {
            segment = SegmentSidecars.require(reader);
            stored = segment.hadFiles(SidecarDirectory.GRAPH_SUFFIX) ? null : List.of();
        }

        @Override
        public boolean isCurrent() {
            List<GraphDefinition> wanted = wanted();
            return wanted.equals(stored)
                    && missing().isEmpty()
                    && ready.stream()
                            .allMatch(graph ->
                                    wanted.contains(graph.definition())
                                            && graph.isOnDisk()
                                                    == request.isOnDisk(graph.definition()));
        }

        @Override
        public void open(IndexWork work) throws IOException {
            applyRequest();
            deleteUnwantedFiles();
            builds.runLoad(() -> loads.loadAll(this::missing, graph -> load(graph, work)));
        }

        private void load(GraphDefinition definition, IndexWork work) throws IOException {
            IORunnable check = checkWanted(definition, work);
            check.run();
            var loader = new GraphLoader(work.segment(), definition, builds, check);
            SegmentGraph graph = loader.tryOpen();
            if (graph == null && loader.needsLinking()) return;
            if (graph == null) graph = loader.create(List.of(), counter);
            add(graph);
            builds.warmUpLoaded(graph, check);
        }

        @Override
        public void build(IndexWork work) throws IOException {
            deleteUnwantedFiles();
            loads.buildAll(missing(), graph -> create(graph, work));
        }

        private void create(GraphDefinition definition, IndexWork work) throws IOException {
            IORunnable check = checkWanted(definition, work);
            check.run();
            var loader = new GraphLoader(work.segment(), definition, builds, check);
            SegmentGraph graph = loader.create(work.sources(), counter);
            add(graph);
            if (work.trigger() == IndexWork.Trigger.MERGE) {
                builds.warmUpBuilt(graph, check);
            } else {
                builds.warmUpLoaded(graph, check);
            }
        }

        @Override
        public void verify(LongConsumer progress) throws IOException {
            for (SegmentGraph graph : ready) {
                if (graph.file() != null && !graph.file().scrub(progress::accept)) delete(graph);
            }
        }

        @Override
        public void close() {
            ready.forEach(this::remove);
        }

        /** If codes are disabled, Lucene searches the main graphs that would have them. */
        private List<GraphDefinition> wanted() {
            return request.wantedFor(segment.segment()).stream()
                    .filter(graph ->
                            graph.needsBuild()
                                    || builds.memory().usesCodes(graph.metric())
                                    || !GraphCodes.supports(graph.metric()))
                    .toList();
        }

        private List<GraphDefinition> missing() {
            return wanted().stream()
                    .filter(graph -> SegmentGraph.find(ready, graph) == null)
                    .toList();
        }

        private synchronized void applyRequest() {
            List<GraphDefinition> wanted = wanted();
            for (SegmentGraph graph : ready) {
                GraphDefinition definition = graph.definition();
                if (!wanted.contains(definition) && !awaitsSuccessor(definition)) {
                    delete(graph);
                } else if (graph.isOnDisk() != request.isOnDisk(definition)) {
                    graph.setOnDisk(request.isOnDisk(definition));
                    builds.memory().requestUpdate();
                }
            }
        }

        /** A named vector's graph with other parameters serves until the requested one is built. */
        private boolean awaitsSuccessor(GraphDefinition old) {
            return wanted().stream()
                    .filter(next -> next.needsBuild() && next.metric() == old.metric())
                    .anyMatch(next ->
                            Objects.equals(next.field(), old.field())
                                    && SegmentGraph.find(ready, next) == null);
        }

        private void deleteUnwantedFiles() {
            List<GraphDefinition> wanted = wanted();
            if (wanted.equals(stored)) return;
            segment.deleteFilesExcept(
                    SidecarDirectory.GRAPH_SUFFIX,
                    Stream.concat(wanted.stream(), ready.stream().map(SegmentGraph::definition))
                            .map(this::fileOf)
                            .toList());
            stored = wanted;
        }

        private SidecarFile fileOf(GraphDefinition graph) {
            return SidecarGraphFile.of(
                    segment, graph, GraphLoader.contentOf(graph, builds.memory()));
        }

        private void add(SegmentGraph graph) {
            graph.setOnDisk(request.isOnDisk(graph.definition()));
            builds.memory().add(graph);
            ready.add(graph);
            applyRequest();
            builds.memory().update();
        }

        private synchronized void delete(SegmentGraph graph) {
            // The file of a graph that has been removed can belong to its replacement.
            if (graph.file() != null && ready.contains(graph)) graph.file().delete();
            remove(graph);
        }

        /** Closes a graph. Running searches keep its memory until they end. */
        private void remove(SegmentGraph graph) {
            if (ready.remove(graph)) graph.close();
        }

        /** The check runs for every row, so it evaluates the request only after a change. */
        @SuppressWarnings("ReferenceEquality")
        private IORunnable checkWanted(GraphDefinition definition, IndexWork work) {
            var checked = new AtomicReference<@Nullable GraphRequest>();
            return () -> {
                abortIf(work.isCancelled().getAsBoolean());
                GraphRequest current = request;
                if (checked.get() == current) return;
                abortIf(!wanted().contains(definition));
                checked.set(current);
            };
        }
    }
}
