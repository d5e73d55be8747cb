package io.lynse.engine;

import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.codeindex.CodeIndex;
import io.lynse.engine.codeindex.SegmentCodes;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.indexcache.SegmentIndexKey;
import io.lynse.engine.indexfiles.StoredIndexes;
import io.lynse.engine.inverted.postings.PostingsKey;
import io.lynse.engine.multivector.MultivectorIndexKey;
import io.lynse.engine.sparse.SparseIndexKey;
import io.lynse.engine.text.TextIndexKey;
import io.lynse.engine.vector.AttachedVectors;
import io.lynse.engine.vector.codes.CodeIndexKey;
import io.lynse.engine.vector.codes.CodeIndexSpec;
import io.lynse.engine.vector.hnsw.GraphSearch;
import io.lynse.engine.vector.hnsw.HnswIndex;
import io.lynse.engine.vector.hnsw.SegmentGraph;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.ViewPart;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.IndexSummary;
import io.lynse.model.index.IndexSummary.Progress;
import io.lynse.model.index.IndexSummary.State;
import io.lynse.model.index.IndexSummary.Stored;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Describes the vectors and indexes of one view. It builds no index, and delays no eviction. */
record IndexSurvey(
        CollectionRecord record, Collection collection, ReadView view, EngineResources resources) {
    private static final Progress NO_INDEX = new Progress(State.EXACT, 0, 0);
    private static final Progress NOT_BUILT = new Progress(State.ON_DEMAND, 0, 0);

    /**
     * Returns the dense vectors, and then the other indexes by label. The result always has a text
     * index.
     */
    List<IndexSummary> run() throws IOException {
        var counts = new VectorCounts(record.vectorFields());
        for (ViewPart part : view.parts()) counts.add(part);
        Map<String, Progress> inverted = invertedIndexes();
        for (String name : counts.sparse.keySet())
            inverted.putIfAbsent(
                    SparseIndexKey.of(name.isEmpty() ? null : name).label(), NOT_BUILT);
        if (inverted.keySet().stream().noneMatch(label -> label.startsWith(TextIndexKey.KIND)))
            inverted.put(TextIndexKey.KIND, NOT_BUILT);

        var all = new ArrayList<IndexSummary>();
        all.add(mainVector());
        for (VectorField field : record.vectorFields()) {
            Progress progress =
                    field.multivector()
                            ? Objects.requireNonNullElse(
                                    inverted.remove(MultivectorIndexKey.KIND + ":" + field.name()),
                                    NOT_BUILT)
                            : denseIndex(field, field.indexMode(), field.parameters());
            all.add(
                    new IndexSummary(
                            field.multivector() ? MultivectorIndexKey.KIND : "dense",
                            field.name(),
                            field.indexMode().text(),
                            field.dimension(),
                            counts.named.getOrDefault(field.name(), Stored.NONE),
                            progress));
        }
        inverted.forEach((label, progress) -> {
            String[] words = label.split(":", 2);
            String name = words.length == 1 ? "" : words[1];
            Stored stored =
                    words[0].equals(SparseIndexKey.KIND)
                            ? counts.sparse.getOrDefault(name, Stored.NONE)
                            : Stored.NONE;
            all.add(new IndexSummary(words[0], name, "", 0, stored, progress));
        });
        return all;
    }

    private IndexSummary mainVector() {
        long vectors = view.counts().live();
        for (ViewPart part : view.parts()) {
            FixedBitSet present = part.rowsWithMainVector();
            for (int row = 0; present != null && row < part.size(); row++) {
                if (!present.get(row) && part.isLive(row)) vectors--;
            }
        }
        CollectionInfo info = record.info();
        IndexMode mode = Objects.requireNonNullElse(info.indexMode(), IndexMode.DEFAULT);
        return new IndexSummary(
                "dense",
                VectorField.DEFAULT_NAME,
                mode.text(),
                info.dimension(),
                new Stored(vectors, vectors * info.dimension() * info.elementType().bytes(), false),
                denseIndex(null, mode, record.indexParameters()));
    }

    private Progress denseIndex(
            @Nullable VectorField field, IndexMode mode, IndexParameters parameters) {
        AttachedVectors attached = field == null ? null : AttachedVectors.of(field);
        if (HnswIndex.of(mode, parameters) != null) return graph(attached, mode);
        CodeIndexSpec spec = CodeIndexSpec.of(mode, parameters);
        // An exact scan of FLAT-SQ8 stores its codes as a graph without links.
        if (spec == null) return new Progress(State.EXACT, 0, graph(attached, mode).bytes());
        return codes(CodeIndexKey.of(attached, spec));
    }

    private Progress graph(@Nullable AttachedVectors field, IndexMode mode) {
        long rows = 0;
        long bytes = 0;
        for (SegmentView segment : view.segments()) {
            SegmentGraph graph = SegmentGraph.find(segment.reader(), field, mode.metric());
            if (graph != null) bytes += graph.bytes();
            boolean linked =
                    field == null
                            ? GraphSearch.hasGraph(segment.reader(), mode.metric())
                            : graph != null && graph.hasLinks();
            if (linked && field == null) bytes += GraphSearch.storedLinkBytes(segment.reader());
            if (linked) rows += liveRows(segment);
        }
        if (rows == view.counts().live()) return new Progress(State.READY, rows, bytes);
        State state =
                switch (collection.graphProgress(view).phase()) {
                    // The phase is NONE during the flush that precedes the first build.
                    case NONE, BUILDING -> State.BUILDING;
                    case FAILED -> State.FAILED;
                    case READY -> State.READY;
                };
        return new Progress(state, rows, bytes);
    }

    private Progress codes(CodeIndexKey key) {
        boolean awaitsFlush =
                view.memtables().stream().mapToInt(MemtableView::size).sum() >= CodeIndex.ROWS_MIN;
        var total = new Progress(awaitsFlush ? State.BUILDING : State.READY, 0, 0);
        for (SegmentView segment : view.segments()) {
            if (segment.size() < CodeIndex.ROWS_MIN) continue;
            Progress part =
                    switch (SegmentCodes.status(segment, key)) {
                        case READY ->
                                new Progress(
                                        State.READY,
                                        liveRows(segment),
                                        SegmentCodes.find(segment, key) instanceof CodeIndex index
                                                ? index.fileBytes()
                                                : 0);
                        case PENDING -> new Progress(State.BUILDING, 0, 0);
                        case FAILED -> new Progress(State.FAILED, 0, 0);
                        case NONE -> NO_INDEX;
                    };
            total = total.plus(part);
        }
        return total;
    }

    private Map<String, Progress> invertedIndexes() {
        StoredIndexes files = collection.storedIndexes();
        Set<PostingsKey<?>> wanted = files.wantedKeys();
        var missing = new Progress(files.hasFailedBuild() ? State.FAILED : State.BUILDING, 0, 0);
        var byKey = new HashMap<SegmentIndexKey<?>, Progress>();
        for (PostingsKey<?> key : wanted) byKey.put(key, NOT_BUILT);
        for (SegmentView segment : view.segments()) {
            var sizes = new HashMap<>(resources.segmentIndexes.sizes(segment));
            sizes.keySet().removeIf(key -> !(key instanceof PostingsKey));
            sizes.putAll(files.sizes(segment.reader()));
            long rows = liveRows(segment);
            sizes.forEach((key, bytes) ->
                    byKey.merge(key, new Progress(State.READY, rows, bytes), Progress::plus));
            if (!files.isLarge(segment.reader())) continue;
            for (PostingsKey<?> key : wanted) {
                if (!sizes.containsKey(key)) byKey.merge(key, missing, Progress::plus);
            }
        }
        var byLabel = new TreeMap<String, Progress>();
        byKey.forEach((key, progress) -> byLabel.merge(key.label(), progress, Progress::and));
        return byLabel;
    }

    private static long liveRows(SegmentView segment) {
        return segment.isAllLive()
                ? segment.size()
                : IntStream.range(0, segment.size()).filter(segment::isLive).count();
    }
}
