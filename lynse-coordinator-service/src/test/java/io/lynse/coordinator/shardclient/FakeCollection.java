package io.lynse.coordinator.shardclient;

import com.google.protobuf.ByteString;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.attachment.SparseStatistics;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.change.CostlyFilter;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.index.Metric;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowCursor;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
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
import io.lynse.model.text.TextStatistics;
import io.lynse.wire.v1.IndexParameters;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** A collection of a {@link FakeShard}. Rows are kept in a map, and searches scan it. */
final class FakeCollection {

    private record Row(
            float[] vector, @Nullable Fields fields, OrderStamp stamp, boolean deleted) {}

    private final Map<RowId, Row> rows = new LinkedHashMap<>();
    private final Map<RowId, SparseVector> sparse = new HashMap<>();
    private final Map<RowId, Map<String, float[]>> named = new HashMap<>();
    final SortedMap<String, VectorField> vectorFields = new TreeMap<>();
    final NavigableMap<String, ByteString> blobs =
            new TreeMap<>(
                    Comparator.comparing(
                            ByteString::copyFromUtf8,
                            ByteString.unsignedLexicographicalComparator()));
    CollectionInfo info;
    IndexParameters parameters = IndexParameters.getDefaultInstance();
    private long totalRowsInserted;

    FakeCollection(CollectionInfo info) {
        this.info = info;
    }

    void write(RowBatch batch, long stampClock) {
        Ids ids = Objects.requireNonNull(batch.ids(), "a coordinator always sends ids");
        if (info.dimension() == 0) {
            info =
                    new CollectionInfo(
                            info.id(),
                            info.name(),
                            batch.vectors().dimension(),
                            info.elementType(),
                            info.description(),
                            info.indexMode());
        }
        for (int row = 0; row < batch.count() && batch.kind() == WriteKind.ADD; row++) {
            if (rows.containsKey(ids.get(row))) {
                throw new LynseException(
                        LynseError.invalid(
                                "ids", "external id " + ids.get(row) + " already exists"));
            }
        }
        for (int row = 0; row < batch.count(); row++) {
            Row old = rows.get(ids.get(row));
            if (old == null) totalRowsInserted++;
            Fields fields =
                    batch.fields().get(row) == null && old != null
                            ? old.fields()
                            : batch.fields().get(row);
            var stamp = old == null ? new OrderStamp(stampClock, batch.position(row)) : old.stamp();
            rows.put(ids.get(row), new Row(batch.vectors().row(row), fields, stamp, false));
        }
    }

    void setTombstones(Ids ids, boolean deleted) {
        for (RowId id : ids.toList()) {
            rows.computeIfPresent(
                    id, (_, row) -> new Row(row.vector(), row.fields(), row.stamp(), deleted));
        }
    }

    long compact() {
        long before = rows.size();
        rows.values().removeIf(Row::deleted);
        sparse.keySet().retainAll(rows.keySet());
        named.keySet().retainAll(rows.keySet());
        return before - rows.size();
    }

    Hits search(float[] query, Query.Options options) {
        Metric metric = Objects.requireNonNullElse(options.metric(), info.metric());
        return best(options.withMetric(metric), id -> score(metric, query, row(id).vector()));
    }

    Hits searchVectorField(String field, float[] query, Query.Options options) {
        Metric metric =
                Objects.requireNonNull(options.metric(), "a coordinator always sends the metric");
        return best(
                options,
                id -> {
                    float[] vector = named.getOrDefault(id, Map.of()).get(field);
                    return vector == null ? Double.NaN : score(metric, query, vector);
                });
    }

    SparseStatistics sparseStatistics(SparseVector query) {
        List<SparseVector> vectors =
                select(new RowScope(null, RowScope.Tombstones.EXCLUDE)).stream()
                        .map(id -> sparse.getOrDefault(id, SparseVector.EMPTY))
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
                options.withMetric(Metric.IP),
                id -> {
                    SparseVector vector = sparse.getOrDefault(id, SparseVector.EMPTY);
                    float sum = 0;
                    for (int i = 0; i < query.size(); i++) {
                        for (int j = 0; j < vector.size(); j++) {
                            if (query.index(i) == vector.index(j))
                                sum += query.value(i) * vector.value(j);
                        }
                    }
                    return sum == 0 ? Double.NaN : sum;
                });
    }

    TextStatistics textStatistics(TextQuery query) {
        return FakeBm25.statistics(
                query,
                select(new RowScope(query.where(), RowScope.Tombstones.EXCLUDE)).stream()
                        .map(id -> FakeBm25.document(query, row(id).fields()))
                        .toList());
    }

    Hits searchText(TextQuery query, TextStatistics statistics) {
        var options =
                new Query.Options(query.k(), query.withFields(), 0)
                        .where(query.where())
                        .withMetric(Metric.IP);
        return best(
                options,
                id -> {
                    double score =
                            FakeBm25.score(
                                    query, statistics, FakeBm25.document(query, row(id).fields()));
                    return score > 0 ? score : Double.NaN;
                });
    }

    void attach(AttachmentBatch batch) {
        List<RowId> ids = batch.ids().toList();
        for (RowId id : ids) {
            if (!rows.containsKey(id)) {
                throw new LynseException(
                        LynseError.invalid("ids", "external id " + id + " does not exist"));
            }
            if (batch instanceof AttachmentBatch.Named(_, String field, _)
                    && named.getOrDefault(id, Map.of()).containsKey(field)) {
                throw new LynseException(
                        LynseError.invalid(
                                "ids", "id " + id + " already has a vector in field " + field));
            }
        }
        for (int row = 0; row < ids.size(); row++) {
            switch (batch) {
                case AttachmentBatch.Sparse(_, var vectors) ->
                        sparse.put(ids.get(row), vectors.get(row));
                case AttachmentBatch.Named(_, String field, Vectors vectors) ->
                        named.computeIfAbsent(ids.get(row), _ -> new TreeMap<>())
                                .put(field, vectors.row(row));
            }
        }
    }

    void defineVectorField(VectorField field, boolean replaceIndex) {
        VectorField old = vectorFields.getOrDefault(field.name(), field);
        if (!field.equals(
                replaceIndex ? old.withIndex(field.indexMode(), field.parameters()) : old)) {
            throw new LynseException(
                    LynseError.invalid(
                            "field_name",
                            "vector field '"
                                    + field.name()
                                    + "' already exists with other settings"));
        }
        vectorFields.put(field.name(), field);
    }

    /** A filter that is followed by " slowly" is refused for more than two rows. */
    long deleteMatching(Ids ids, Condition condition) {
        var where = new Condition(condition.text().replace(" slowly", ""));
        if (ids.size() > 2 && !where.equals(condition)) throw CostlyFilter.refusal();
        List<RowId> matching =
                select(new RowScope(where, RowScope.Tombstones.EXCLUDE)).stream()
                        .filter(ids.toList()::contains)
                        .toList();
        setTombstones(Ids.of(matching), true);
        return matching.size();
    }

    RowPage readPage(PageRequest request) {
        RowCursor after = request.after();
        List<RowId> rest =
                select(request.scope()).stream()
                        .filter(id -> after == null || cursor(id).compareTo(after) > 0)
                        .toList();
        List<RowId> page = rest.stream().limit(request.limit()).toList();
        return new RowPage(
                read(
                        new RowSelection.ById(Ids.of(page)),
                        request.withVectors(),
                        request.withFields()),
                request.withAttachments()
                        ? page.stream()
                                .map(id ->
                                        new RowAttachments(
                                                sparse.getOrDefault(id, SparseVector.EMPTY),
                                                named.getOrDefault(id, Map.of())))
                                .toList()
                        : List.of(),
                rest.size() > page.size());
    }

    /** Returns the ids of a set of rows, in insertion order. */
    List<RowId> select(RowScope scope) {
        return rows.keySet().stream()
                .filter(id ->
                        switch (scope.tombstones()) {
                            case INCLUDE -> true;
                            case EXCLUDE -> !row(id).deleted();
                            case ONLY -> row(id).deleted();
                        })
                .filter(id -> scope.where() == null || hasField(id, scope.where()))
                .sorted(Comparator.comparing(this::cursor))
                .toList();
    }

    /** Returns the value of a top-level field in each live row that has it. */
    Map<RowId, Object> values(String key) {
        var values = new HashMap<RowId, Object>();
        rows.forEach((id, row) -> {
            Object value =
                    row.deleted() || row.fields() == null ? null : row.fields().toMap().get(key);
            if (value != null) values.put(id, value);
        });
        return values;
    }

    private RowCursor cursor(RowId id) {
        return new RowCursor(row(id).stamp(), id);
    }

    /** Returns the best live rows. A row whose score is NaN is not a hit. */
    private Hits best(Query.Options options, ToDoubleFunction<RowId> scorer) {
        Metric metric = Objects.requireNonNull(options.metric());
        record Scored(RowId id, Row row, float score) {}
        List<Scored> best =
                select(new RowScope(options.where(), RowScope.Tombstones.EXCLUDE)).stream()
                        .map(id -> new Scored(id, row(id), (float) scorer.applyAsDouble(id)))
                        .filter(hit -> !Float.isNaN(hit.score()))
                        .sorted(
                                ((Comparator<Scored>)
                                                (a, b) ->
                                                        metric.compareScores(a.score(), b.score()))
                                        .thenComparing(Scored::id, RowId.ORDER))
                        .limit(options.k())
                        .toList();
        var scores = new float[best.size()];
        for (int i = 0; i < scores.length; i++) scores[i] = best.get(i).score();
        var fields = new ArrayList<@Nullable Fields>();
        best.forEach(hit -> fields.add(hit.row().fields()));
        return new Hits(
                Ids.of(best.stream().map(Scored::id).toList()),
                scores,
                options.withFields() ? FieldBlock.of(fields) : FieldBlock.NONE);
    }

    /**
     * Filters are not parsed here. A condition is a field name, and matches the rows that have that
     * field.
     */
    private boolean hasField(RowId id, Condition name) {
        Fields fields = row(id).fields();
        return fields != null && fields.toMap().containsKey(name.text());
    }

    private static float score(Metric metric, float[] a, float[] b) {
        float sum = 0;
        for (int i = 0; i < a.length; i++) {
            sum += metric.higherIsBetter() ? a[i] * b[i] : (a[i] - b[i]) * (a[i] - b[i]);
        }
        return sum;
    }

    Rows read(RowSelection selection, boolean withVectors, boolean withFields) {
        List<RowId> byStamp =
                rows.entrySet().stream()
                        .sorted(Comparator.comparing(entry -> entry.getValue().stamp()))
                        .map(Map.Entry::getKey)
                        .toList();
        List<RowId> chosen =
                switch (selection) {
                    case RowSelection.ById(Ids ids) ->
                            ids.toList().stream().filter(rows::containsKey).toList();
                    case RowSelection.Head(int n) -> byStamp.stream().limit(n).toList();
                    case RowSelection.Tail(int n) ->
                            byStamp.subList(Math.max(0, byStamp.size() - n), byStamp.size());
                    case RowSelection.Deleted() ->
                            byStamp.stream().filter(id -> row(id).deleted()).toList();
                    case RowSelection.Where(Condition name) ->
                            byStamp.stream().filter(id -> hasField(id, name)).toList();
                };
        var fields = new ArrayList<@Nullable Fields>();
        chosen.forEach(id -> fields.add(row(id).fields()));
        return new Rows(
                Ids.of(chosen),
                withVectors
                        ? Vectors.of(
                                chosen.stream().map(id -> row(id).vector()).toArray(float[][]::new))
                        : Vectors.of(),
                withFields ? FieldBlock.of(fields) : FieldBlock.NONE,
                chosen.stream().map(id -> row(id).stamp()).toArray(OrderStamp[]::new));
    }

    private Row row(RowId id) {
        return Objects.requireNonNull(rows.get(id));
    }

    CollectionStats stats() {
        long largest =
                rows.keySet().stream()
                        .mapToLong(id -> id instanceof RowId.IntId(long value) ? value : -1)
                        .max()
                        .orElse(-1);
        var names =
                rows.values().stream()
                        .flatMap(row ->
                                row.fields() == null
                                        ? List.<String>of().stream()
                                        : row.fields().toMap().keySet().stream());
        return new CollectionStats(
                info,
                rows.size(),
                rows.values().stream().filter(Row::deleted).count(),
                largest,
                totalRowsInserted,
                rows.keySet().stream().anyMatch(RowId.TextId.class::isInstance),
                names.distinct().sorted().toList(),
                "/data/" + info.name());
    }

    boolean holdsTextIds() {
        return stats().holdsTextIds();
    }

    static CollectionInfo withDescription(CollectionInfo info, @Nullable String description) {
        return new CollectionInfo(
                info.id(),
                info.name(),
                info.dimension(),
                info.elementType(),
                description,
                info.indexMode());
    }
}
