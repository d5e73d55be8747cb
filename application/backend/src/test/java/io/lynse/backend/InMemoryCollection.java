package io.lynse.backend;

import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseStatistics;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.index.Metric;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowCursor;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.model.text.TextQuery;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One collection of {@link InMemoryDatabases}. Stores rows by id, in order of first insertion. */
final class InMemoryCollection {

    private record Row(
            RowId id, float[] vector, Fields fields, boolean deleted, OrderStamp stamp) {}

    private record Scored(Row row, float score) {}

    private CollectionInfo info;
    private final LinkedHashMap<RowId, Row> rows = new LinkedHashMap<>();
    private final Map<RowId, RowAttachments> attachments = new HashMap<>();
    private final Map<String, VectorField> vectorFields = new TreeMap<>();
    private final NavigableMap<String, byte[]> blobs =
            new TreeMap<>(Comparator.comparing((String key) -> RowId.of(key), RowId.ORDER));
    private long rowsEver;
    private long largestIntId = -1;
    private boolean holdsTextIds;

    InMemoryCollection(CollectionInfo info) {
        this.info = info;
    }

    CollectionInfo info() {
        return info;
    }

    void rename(CollectionName name) {
        info =
                new CollectionInfo(
                        info.id(),
                        name,
                        info.dimension(),
                        info.elementType(),
                        info.description(),
                        info.indexMode());
    }

    void describe(String description) {
        info =
                new CollectionInfo(
                        info.id(),
                        info.name(),
                        info.dimension(),
                        info.elementType(),
                        description,
                        info.indexMode());
    }

    void index(@Nullable IndexMode mode) {
        info =
                new CollectionInfo(
                        info.id(),
                        info.name(),
                        info.dimension(),
                        info.elementType(),
                        info.description(),
                        mode);
    }

    CollectionStats stats() {
        var names = new TreeSet<String>();
        rows.values().forEach(row -> names.addAll(row.fields().toMap().keySet()));
        long deleted = rows.values().stream().filter(Row::deleted).count();
        return new CollectionStats(
                info,
                rows.size(),
                deleted,
                largestIntId,
                rowsEver,
                holdsTextIds,
                List.copyOf(names),
                "/data");
    }

    boolean has(RowId id) {
        return rows.containsKey(id);
    }

    Ids write(RowBatch batch) {
        int dimension = batch.vectors().dimension();
        if (info.dimension() != 0 && info.dimension() != dimension) {
            throw InMemoryDatabases.invalid(
                    "vectors",
                    "Dimension mismatch: expected " + info.dimension() + ", got " + dimension);
        }
        Ids ids = batch.ids() != null ? batch.ids() : Ids.range(stats().maxId() + 1, batch.count());
        if (batch.kind() == WriteKind.ADD) {
            ids.toList().stream()
                    .filter(rows::containsKey)
                    .findFirst()
                    .ifPresent(id -> {
                        throw InMemoryDatabases.invalid(
                                "ids", "external id " + id + " already exists");
                    });
        }
        info =
                new CollectionInfo(
                        info.id(),
                        info.name(),
                        dimension,
                        info.elementType(),
                        info.description(),
                        info.indexMode());
        for (int i = 0; i < batch.count(); i++) {
            put(ids.get(i), batch.vectors().row(i), batch.fields().get(i));
        }
        return ids;
    }

    private void put(RowId id, float[] vector, @Nullable Fields fields) {
        Row before = rows.get(id);
        Fields storedFields =
                fields != null ? fields : before != null ? before.fields() : Fields.EMPTY;
        rows.put(
                id,
                new Row(
                        id,
                        vector,
                        storedFields,
                        false,
                        before != null ? before.stamp() : new OrderStamp(rowsEver + 1, 0)));
        if (before != null) return;
        rowsEver++;
        switch (id) {
            case RowId.IntId(long value) -> largestIntId = Math.max(largestIntId, value);
            case RowId.TextId _ -> holdsTextIds = true;
        }
    }

    void setDeleted(Ids ids, boolean deleted) {
        ids.toList()
                .forEach(id ->
                        rows.computeIfPresent(
                                id,
                                (_, row) ->
                                        new Row(
                                                id,
                                                row.vector(),
                                                row.fields(),
                                                deleted,
                                                row.stamp())));
    }

    long compact() {
        int before = rows.size();
        rows.values().removeIf(Row::deleted);
        attachments.keySet().retainAll(rows.keySet());
        return before - rows.size();
    }

    Rows read(RowSelection selection, boolean withVectors, boolean withFields) {
        List<Row> all = List.copyOf(rows.values());
        List<Row> chosen =
                switch (selection) {
                    case RowSelection.ById(Ids ids) ->
                            ids.toList().stream()
                                    .map(id ->
                                            rows.containsKey(id)
                                                    ? rows.get(id)
                                                    : rows.get(InMemoryDatabases.missing(id)))
                                    .toList();
                    case RowSelection.Head(int n) -> all.subList(0, Math.min(n, all.size()));
                    case RowSelection.Tail(int n) ->
                            all.subList(Math.max(0, all.size() - n), all.size());
                    case RowSelection.Deleted() -> all.stream().filter(Row::deleted).toList();
                    case RowSelection.Where(Condition name) ->
                            all.stream().filter(row -> has(row, name)).toList();
                };
        return toRows(chosen, withVectors, withFields);
    }

    RowPage readPage(PageRequest request) {
        RowCursor after = request.after();
        List<Row> following =
                inScope(request.scope())
                        .filter(row ->
                                after == null
                                        || new RowCursor(row.stamp(), row.id()).compareTo(after)
                                                > 0)
                        .toList();
        List<Row> page = following.subList(0, Math.min(request.limit(), following.size()));
        return new RowPage(
                toRows(page, request.withVectors(), request.withFields()),
                request.withAttachments()
                        ? page.stream().map(row -> attachmentsOf(row.id())).toList()
                        : List.of(),
                page.size() < following.size());
    }

    long count(RowScope scope) {
        return inScope(scope).count();
    }

    long deleteMatching(Ids ids, Condition where) {
        List<RowId> matching =
                live(where).map(Row::id).filter(new HashSet<>(ids.toList())::contains).toList();
        setDeleted(Ids.of(matching), true);
        return matching.size();
    }

    NavigableMap<String, byte[]> blobs() {
        return blobs;
    }

    List<VectorField> vectorFields() {
        return List.copyOf(vectorFields.values());
    }

    void createVectorField(VectorField field) {
        VectorField existing = vectorFields.putIfAbsent(field.name(), field);
        if (existing != null && !existing.equals(field)) {
            throw InMemoryDatabases.invalid(
                    "field_name",
                    "vector field '" + field.name() + "' already exists with other settings");
        }
    }

    void indexVectorField(String name, IndexMode mode, IndexParameters parameters) {
        vectorFields.put(name, vectorField(name).withIndex(mode, parameters));
    }

    private VectorField vectorField(String name) {
        VectorField field = vectorFields.get(name);
        if (field == null) {
            throw InMemoryDatabases.invalid(
                    "vector_field", "Invalid argument: vector field '" + name + "' does not exist");
        }
        return field;
    }

    private static void requireDimension(VectorField field, int dimension) {
        if (dimension != field.dimension()) {
            throw InMemoryDatabases.invalid(
                    "vector",
                    "Dimension mismatch: expected " + field.dimension() + ", got " + dimension);
        }
    }

    void attach(AttachmentBatch batch) {
        var changed = new HashMap<RowId, RowAttachments>();
        for (int row = 0; row < batch.ids().size(); row++) {
            RowId id = batch.ids().get(row);
            if (!has(id)) InMemoryDatabases.missing(id);
            RowAttachments before = attachmentsOf(id);
            switch (batch) {
                case AttachmentBatch.Sparse sparse ->
                        changed.put(
                                id, new RowAttachments(sparse.vectors().get(row), before.named()));
                case AttachmentBatch.Named(var _, String field, Vectors vectors) -> {
                    requireDimension(vectorField(field), vectors.dimension());
                    var named = new TreeMap<>(before.named());
                    if (named.put(field, vectors.row(row)) != null) {
                        throw InMemoryDatabases.invalid(
                                "ids",
                                "id " + id + " already has a vector in field '" + field + "'");
                    }
                    changed.put(id, new RowAttachments(before.sparse(), named));
                }
            }
        }
        attachments.putAll(changed);
    }

    private RowAttachments attachmentsOf(RowId id) {
        return attachments.getOrDefault(id, RowAttachments.NONE);
    }

    private Rows toRows(List<Row> chosen, boolean withVectors, boolean withFields) {
        Vectors vectors =
                withVectors && !chosen.isEmpty()
                        ? Vectors.of(chosen.stream().map(Row::vector).toArray(float[][]::new))
                        : new Vectors(
                                0,
                                info.dimension(),
                                ElementType.FLOAT32,
                                java.nio.ByteBuffer.allocate(0));
        OrderStamp[] stamps = chosen.stream().map(Row::stamp).toArray(OrderStamp[]::new);
        return new Rows(
                Ids.of(chosen.stream().map(Row::id).toList()),
                vectors,
                withFields ? fields(chosen) : FieldBlock.NONE,
                stamps);
    }

    Hits search(float[] vector, Query.Options options) {
        if (info.dimension() == 0 || rows.isEmpty() && vector.length == info.dimension()) {
            return Hits.NONE;
        }
        if (vector.length != info.dimension()) {
            throw InMemoryDatabases.invalid(
                    "vector",
                    "Dimension mismatch: expected " + info.dimension() + ", got " + vector.length);
        }
        Metric metric = options.metric() == null ? info.metric() : options.metric();
        return best(
                live(options.where())
                        .map(row -> new Scored(row, score(metric, vector, row.vector()))),
                metric,
                options);
    }

    Hits searchVectorField(String name, Query query) {
        VectorField field = vectorField(name);
        requireDimension(field, query.vector().length);
        var scored = new ArrayList<Scored>();
        for (Row row : live(query.options().where()).toList()) {
            float[] vector = attachmentsOf(row.id()).named().get(name);
            if (vector != null)
                scored.add(new Scored(row, score(field.metric(), query.vector(), vector)));
        }
        return best(scored.stream(), field.metric(), query.options());
    }

    SparseStatistics sparseStatistics(SparseVector query) {
        List<SparseVector> vectors =
                live(null)
                        .map(row -> attachmentsOf(row.id()).sparse())
                        .filter(vector -> vector.size() > 0)
                        .toList();
        var frequencies = new ArrayList<Long>();
        for (int i = 0; i < query.size(); i++) {
            long count = 0;
            for (SparseVector vector : vectors) {
                for (int j = 0; j < vector.size(); j++) {
                    if (vector.index(j) == query.index(i)) count++;
                }
            }
            frequencies.add(count);
        }
        return new SparseStatistics(vectors.size(), frequencies);
    }

    Hits searchSparse(SparseVector query, Query.Options options) {
        return best(
                live(options.where())
                        .map(row -> new Scored(row, dot(query, attachmentsOf(row.id()).sparse())))
                        .filter(hit -> hit.score() != 0),
                Metric.IP,
                options);
    }

    private static float dot(SparseVector a, SparseVector b) {
        float sum = 0;
        for (int i = 0; i < a.size(); i++) {
            for (int j = 0; j < b.size(); j++) {
                if (a.index(i) == b.index(j)) sum += a.value(i) * b.value(j);
            }
        }
        return sum;
    }

    /** Runs a simplified text search: the score is the number of words that equal the query. */
    Hits searchText(TextQuery query) {
        return best(
                live(query.where())
                        .map(row -> new Scored(row, occurrences(row, query)))
                        .filter(hit -> hit.score() > 0),
                Metric.IP,
                new Query.Options(query.k(), query.withFields(), 0));
    }

    private static float occurrences(Row row, TextQuery query) {
        return (float)
                row.fields().toMap().entrySet().stream()
                        .filter(field ->
                                query.fields().isEmpty() || query.fields().contains(field.getKey()))
                        .flatMap(
                                field -> Stream.of(String.valueOf(field.getValue()).split(" ", -1)))
                        .filter(query.text()::equals)
                        .count();
    }

    private Stream<Row> live(@Nullable Condition where) {
        return inScope(new RowScope(where, RowScope.Tombstones.EXCLUDE));
    }

    private Stream<Row> inScope(RowScope scope) {
        Condition where = scope.where();
        return rows.values().stream()
                .filter(row -> where == null || has(row, where))
                .filter(row ->
                        switch (scope.tombstones()) {
                            case INCLUDE -> true;
                            case EXCLUDE -> !row.deleted();
                            case ONLY -> row.deleted();
                        });
    }

    private static Hits best(Stream<Scored> scored, Metric metric, Query.Options options) {
        Comparator<Scored> byScore = (a, b) -> metric.compareScores(a.score(), b.score());
        List<Scored> best =
                scored.filter(hit ->
                                options.threshold().isEmpty()
                                        || metric.compareScores(
                                                        hit.score(),
                                                        (float) options.threshold().getAsDouble())
                                                <= 0)
                        .sorted(byScore.thenComparing(hit -> hit.row().id(), RowId.ORDER))
                        .limit(options.k())
                        .toList();
        float[] scores = new float[best.size()];
        for (int i = 0; i < scores.length; i++) scores[i] = best.get(i).score();
        List<Row> hits = best.stream().map(Scored::row).toList();
        return new Hits(
                Ids.of(hits.stream().map(Row::id).toList()),
                scores,
                options.withFields() ? fields(hits) : FieldBlock.NONE);
    }

    /**
     * Evaluates a simplified filter: the condition is a field name, and it matches rows that have
     * that field.
     */
    private static boolean has(Row row, Condition name) {
        return row.fields() != null && row.fields().toMap().containsKey(name.text());
    }

    private static FieldBlock fields(List<Row> rows) {
        List<@Nullable Fields> fields = new ArrayList<>();
        rows.forEach(row -> fields.add(row.fields()));
        return FieldBlock.of(fields);
    }

    private static float score(Metric metric, float[] a, float[] b) {
        double dot = 0, squares = 0, aa = 0, bb = 0;
        for (int i = 0; i < a.length; i++) {
            dot += a[i] * b[i];
            squares += (a[i] - b[i]) * (a[i] - b[i]);
            aa += a[i] * a[i];
            bb += b[i] * b[i];
        }
        return (float)
                switch (metric) {
                    case IP -> dot;
                    case L2 -> squares;
                    case COSINE -> aa == 0 || bb == 0 ? 1 : 1 - dot / Math.sqrt(aa * bb);
                    default ->
                            throw new UnsupportedOperationException(
                                    "unsupported metric in this fake: " + metric);
                };
    }
}
