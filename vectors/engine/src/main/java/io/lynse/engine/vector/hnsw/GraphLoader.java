package io.lynse.engine.vector.hnsw;

import io.lynse.engine.derived.sidecar.SegmentSidecars;
import io.lynse.engine.derived.sidecar.SidecarFile;
import io.lynse.engine.io.RandomAccessReader;
import io.lynse.engine.row.RowDocument;
import io.lynse.engine.vector.AttachedVectors;
import io.lynse.engine.vector.VectorDocs;
import io.lynse.engine.vector.graph.GraphImage;
import io.lynse.engine.vector.graph.GraphLayout;
import io.lynse.engine.vector.graph.GraphLayout.Content;
import io.lynse.engine.vector.graph.Links;
import io.lynse.engine.vector.graph.LoadedGraph;
import io.lynse.engine.vector.graph.scoring.GraphVectors;

import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** Opens or creates one {@link SegmentGraph}. The caller retains the segment. Not thread-safe. */
final class GraphLoader {
    private static final Logger log = LoggerFactory.getLogger(GraphLoader.class);

    private final LeafReader segment;
    private final SegmentSidecars sidecars;
    private final GraphDefinition definition;
    private final GraphBuilds builds;
    private final IORunnable checkAborted;
    private final Content content;
    private final int dimension;
    private final SidecarFile file;
    private @Nullable VectorDocs knownDocs;

    GraphLoader(
            LeafReader segment,
            GraphDefinition definition,
            GraphBuilds builds,
            IORunnable checkAborted) {
        this.segment = segment;
        this.definition = definition;
        this.builds = builds;
        this.checkAborted = checkAborted;
        sidecars = SegmentSidecars.require(segment);
        content = contentOf(definition, builds.memory());
        AttachedVectors field = definition.field();
        dimension =
                field != null
                        ? field.dimension()
                        : segment.getFieldInfos()
                                .fieldInfo(RowDocument.VECTOR)
                                .getVectorDimension();
        file = SidecarGraphFile.of(sidecars, definition, content);
    }

    static Content contentOf(GraphDefinition definition, GraphMemory memory) {
        if (memory.usesCodes(definition.metric())) return Content.CODES;
        return definition.needsBuild() ? Content.VECTORS : Content.NOTHING;
    }

    /** Returns null if the file is missing or unusable. */
    @Nullable SegmentGraph tryOpen() throws IOException {
        return file.verify(checkAborted) ? map() : null;
    }

    /**
     * @param sources the segments whose live rows are the rows of this one, or none
     */
    SegmentGraph create(List<LeafReader> sources, GraphBuildCounter counter) throws IOException {
        AttachedVectors field = definition.field();
        GraphSpec spec = definition.links();
        VectorDocs docs = docs();
        if (spec == null || (field != null && !needsLinking()))
            return store(docs, null, new int[0]);
        if (field == null) {
            GraphReader reader = Objects.requireNonNull(GraphReader.of(segment));
            try (Arena arena = Arena.ofShared()) {
                Links links = reader.readLinks(arena, checkAborted);
                return store(docs, links, reader.duplicates().representatives());
            }
        }
        long bytes = new GraphLayout(docs.size(), dimension, content, spec.m(), 0).bytes();
        if (!sidecars.directory().hasSpaceFor(bytes) && !builds.memory().hasRoomFor(bytes))
            throw lowDisk();
        var progress = new GraphBuildCounter.Progress();
        var created = new AtomicReference<@Nullable SegmentGraph>();
        builds.build(
                counter,
                spec,
                docs.size(),
                progress,
                checkAborted,
                () -> created.set(build(spec, docs, sources, progress)));
        return Objects.requireNonNull(created.get());
    }

    /** Returns whether {@link #create} runs a build, which can take long. */
    boolean needsLinking() throws IOException {
        return definition.needsBuild() && docs().size() >= GraphSpec.ROWS_MIN;
    }

    private VectorDocs docs() throws IOException {
        AttachedVectors field = definition.field();
        if (knownDocs == null)
            knownDocs =
                    field == null
                            ? VectorDocs.all(segment.maxDoc())
                            : field.findDocs(segment, checkAborted);
        return knownDocs;
    }

    private SegmentGraph build(
            GraphSpec spec,
            VectorDocs docs,
            List<LeafReader> sources,
            GraphBuildCounter.Progress progress)
            throws IOException {
        var builder = new GraphBuilder(spec, sequentialValues(segment, docs), checkAborted);
        var handles = new ArrayList<GraphHandle>();
        try {
            builder.startFromLargest(sourceGraphs(sources, docs, handles));
        } finally {
            handles.forEach(GraphHandle::close);
        }
        return store(
                docs, builder.link(builds.memory(), true, progress), builder.representatives());
    }

    /**
     * @param handles receives what keeps the graphs open
     */
    private List<GraphBuilder.Source> sourceGraphs(
            List<LeafReader> sources, VectorDocs docs, List<GraphHandle> handles)
            throws IOException {
        var graphs = new ArrayList<GraphBuilder.Source>();
        int firstDoc = 0;
        int firstOrdinal = 0;
        for (LeafReader source : sources) {
            while (firstOrdinal < docs.size() && docs.doc(firstOrdinal) < firstDoc) firstOrdinal++;
            firstDoc += source.numDocs();
            SegmentGraph graph = SegmentGraph.find(CollectionGraphs.readyIn(source), definition);
            GraphHandle handle =
                    graph != null && graph.hasLinks() && isIntact(graph) ? graph.acquire() : null;
            if (graph == null || handle == null) continue;
            handles.add(handle);
            int[] newRows = renumber(graph.docs(), source.getLiveDocs(), firstOrdinal);
            graphs.add(
                    new GraphBuilder.Source(
                            sequentialValues(source, graph.docs()),
                            graph.duplicates(),
                            row -> newRows[row],
                            consumer -> forEachList(handle.graph().links(), consumer)));
        }
        return graphs;
    }

    /** A merge must not give corrupt links a valid checksum. */
    private boolean isIntact(SegmentGraph source) throws IOException {
        return source.file() == null || source.file().scrub(_ -> checkAborted.run());
    }

    private static int[] renumber(VectorDocs docs, @Nullable Bits live, int first) {
        var newRows = new int[docs.size()];
        int next = first;
        for (int row = 0; row < newRows.length; row++)
            newRows[row] = live == null || live.get(docs.doc(row)) ? next++ : Links.NONE;
        return newRows;
    }

    private static void forEachList(Links links, GraphReader.ListConsumer consumer) {
        for (int node = 0; node < links.rows(); node++) {
            for (int level = 0; level <= links.topLevel(node); level++) {
                int[] neighbors = links.neighbors(level, node);
                consumer.accept(level, node, neighbors, neighbors.length);
            }
        }
    }

    /** Writes the file. If the disk is low on space, the graph is kept in memory instead. */
    private SegmentGraph store(VectorDocs docs, @Nullable Links links, int[] representatives)
            throws IOException {
        assert links == null || links.rows() == docs.size() : "the links belong to other rows";
        var layout =
                new GraphLayout(
                        docs.size(),
                        dimension,
                        content,
                        links == null ? 0 : links.m(),
                        links == null ? 0 : links.upperListCount());
        MemorySegment rows =
                MemorySegment.ofArray(SidecarGraphFile.encodeRows(docs, representatives));
        long bytes = layout.bytes() + rows.byteSize();
        SidecarFile.Writer writer =
                out -> {
                    var vectors =
                            new GraphVectors(
                                    sequentialValues(segment, docs), definition.metric(), null);
                    GraphImage.write(layout, links, vectors, randomValues(docs), out, checkAborted);
                    out.write(layout.bytes(), rows);
                };
        if (!sidecars.directory().hasSpaceFor(bytes)) return keepInMemory(bytes, writer);
        try {
            file.write(bytes, writer);
        } catch (MergePolicy.MergeAbortedException | CorruptIndexException failure) {
            throw failure;
        } catch (IOException unwritable) {
            if (!builds.memory().hasRoomFor(bytes)) throw unwritable;
            log.atWarn()
                    .addKeyValue("file", file.name())
                    .setCause(unwritable)
                    .log("failed to write graph file");
            return keepInMemory(bytes, writer);
        }
        return map();
    }

    private SegmentGraph keepInMemory(long size, SidecarFile.Writer writer) throws IOException {
        GraphMemory memory = builds.memory();
        if (!memory.tryReserve(size)) throw lowDisk();
        log.atWarn()
                .addKeyValue("file", file.name())
                .log("the disk cannot take a graph file; the next start computes it again");
        @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
        Arena arena = Arena.ofShared();
        Runnable free =
                () -> {
                    arena.close();
                    memory.release(size);
                };
        try {
            var out = new MemoryOutput(arena.allocate(size, Long.BYTES));
            writer.writeTo(out);
            SidecarGraphFile.Contents contents = decode(out.contents);
            LoadedGraph graph = contents.image().inPlace(randomValues(contents.docs()));
            return new SegmentGraph(
                    definition, contents, null, new GraphHandle(graph, free), memory);
        } catch (IOException | RuntimeException | Error failure) {
            free.run();
            throw failure;
        }
    }

    private SegmentGraph map() throws IOException {
        @SuppressWarnings("MustBeClosedChecker") // the arena outlives this method
        Arena arena = Arena.ofShared();
        try {
            SidecarGraphFile.Contents contents = decode(file.map(arena));
            LoadedGraph graph =
                    contents.image().mapped(randomValues(contents.docs()), file.map(arena));
            return new SegmentGraph(
                    definition,
                    contents,
                    file,
                    new GraphHandle(graph, arena::close),
                    builds.memory());
        } catch (IOException | RuntimeException | Error failure) {
            arena.close();
            throw failure;
        }
    }

    private SidecarGraphFile.Contents decode(MemorySegment bytes) {
        var contents =
                SidecarGraphFile.decode(
                        new GraphImage(bytes, dimension, content, definition.metric()),
                        bytes,
                        segment.maxDoc());
        if (definition.field() == null && definition.links() != null)
            Objects.requireNonNull(GraphReader.of(segment)).setDuplicates(contents.duplicates());
        return contents;
    }

    private FloatVectorValues sequentialValues(LeafReader reader, VectorDocs docs)
            throws IOException {
        AttachedVectors field = definition.field();
        return field == null
                ? reader.getFloatVectorValues(RowDocument.VECTOR)
                : field.values(docs, () -> reader.getBinaryDocValues(RowDocument.ATTACHMENTS));
    }

    /** The result outlives this reader of the segment. */
    private FloatVectorValues randomValues(VectorDocs docs) throws IOException {
        AttachedVectors field = definition.field();
        if (field == null) {
            RandomAccessReader large = SegmentSidecars.randomAccessIfLarge(segment);
            return large == null
                    ? segment.getFloatVectorValues(RowDocument.VECTOR)
                    : large.vectors();
        }
        RandomAccessReader reader = sidecars.randomAccess();
        return field.values(
                docs, () -> Objects.requireNonNull(reader.binary(RowDocument.ATTACHMENTS)));
    }

    private static IOException lowDisk() {
        return new IOException("the disk is low on space, and the graph does not fit in memory");
    }

    private record MemoryOutput(MemorySegment contents) implements SidecarFile.Output {
        @Override
        public void write(long offset, MemorySegment bytes) {
            contents.asSlice(offset).copyFrom(bytes);
        }
    }
}
