package io.lynse.qdrant.filter;

import io.lynse.error.LynseException;
import io.lynse.http.error.HttpRejection;
import io.lynse.model.filter.Condition;
import io.lynse.model.filter.FilterTerm;
import io.lynse.model.filter.Operand;
import io.lynse.model.filter.TypedOperator;
import io.lynse.model.row.RowId;
import io.lynse.qdrant.filter.FieldTranslator.UuidMatch;
import io.lynse.qdrant.model.PointIds;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorSpace;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.PayloadSchemaType;
import io.qdrant.client.grpc.Collections.TextIndexParams;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Common.FieldCondition;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.NestedCondition;
import io.qdrant.client.grpc.Common.PointId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Translates a Qdrant filter into a condition of typed operators with the same meaning. */
public final class FilterTranslator {
    /** The maximum number of filters inside each other, including the outermost one. */
    public static final int DEPTH_MAX = 16;

    /** The maximum number of conditions. Alternative values of one key, or ids, count as one. */
    public static final int CONDITIONS_MAX = Condition.OPERANDS_MAX;

    /** The maximum number of ids and listed values. It leaves room for those that a query adds. */
    public static final int VALUES_MAX = 200_000;

    private static final String KEY_FIELD = "filter.key";

    private final Schema schema;

    /** The path of the enclosing nested conditions with a final dot, or empty outside of them. */
    private final String prefix;

    /** How the fields with a uuid index are matched. */
    private final UuidMatch uuids;

    private final FilterSize size;

    /** The translation of a condition that no point can match. */
    private final FilterTerm noMatch;

    private FilterTranslator(Schema schema, UuidMatch uuids, FilterTerm noMatch) {
        this(schema, "", uuids, new FilterSize(), noMatch);
    }

    private FilterTranslator(
            Schema schema, String prefix, UuidMatch uuids, FilterSize size, FilterTerm noMatch) {
        this.noMatch = noMatch;
        this.size = size;
        this.uuids = uuids;
        this.schema = schema;
        this.prefix = prefix;
    }

    /**
     * Returns the condition, or null if the filter matches every point.
     *
     * @throws HttpRejection if the filter is invalid, unsupported or too large
     */
    public static @Nullable Condition translate(Filter filter, Schema schema) {
        return translate(filter, schema, FilterTerm.FALSE);
    }

    /**
     * Like {@link #translate}, but a condition that cannot match becomes an empty list of
     * alternatives. A constant would be simplified away, and the engine could not refuse its
     * negation.
     */
    public static @Nullable Condition translateForWrite(Filter filter, Schema schema) {
        return translate(filter, schema, FilterTerm.call(TypedOperator.AT_LEAST, Operand.of(1)));
    }

    private static @Nullable Condition translate(Filter filter, Schema schema, FilterTerm noMatch) {
        FilterTerm term =
                new FilterTranslator(schema, UuidMatch.OPERATOR, noMatch).filter(filter, 1);
        if (term.equals(FilterTerm.TRUE)) return null;
        Condition condition = toCondition(term);
        if (condition.isLong()
                || !condition.calls(TypedOperator.ANY_UUID_IN, TypedOperator.ANY_UUID_NOT_IN))
            return condition;
        // A filter that is short enough for an older member must also work during an upgrade.
        String spelled =
                new FilterTranslator(schema, UuidMatch.LISTED_SPELLINGS, noMatch)
                        .filter(filter, 1)
                        .text();
        return spelled.length() <= Condition.CHARS_MAX ? new Condition(spelled) : condition;
    }

    /**
     * Returns a condition for the points that have one of these strings and integers at a path.
     * Unlike a Qdrant filter, the list can contain both types.
     */
    public static Condition anyIn(String key, Collection<Object> values) {
        return toCondition(exactValues(key).anyIn(values));
    }

    /** Like {@link #anyIn}, for the points that have any other value there. */
    public static Condition anyNotIn(String key, Collection<Object> values) {
        return toCondition(exactValues(key).anyNotIn(values));
    }

    private static FieldTranslator exactValues(String key) {
        var size = new FilterSize();
        return new FieldTranslator(
                PayloadPath.normalize(KEY_FIELD, key),
                new TextMatch(path(key), null, false, size),
                UuidMatch.EXACT,
                size);
    }

    private static Condition toCondition(FilterTerm term) {
        if (TermCounts.operands(term) > CONDITIONS_MAX) throw tooManyConditions();
        return toCondition(term.text());
    }

    /** Returns the conjunction, or throws Qdrant's error if it is too long. */
    public static Condition and(Condition first, Condition second) {
        return toCondition(
                FilterTerm.all(
                                FilterTerm.verbatim(first.text()),
                                FilterTerm.verbatim(second.text()))
                        .text());
    }

    private static Condition toCondition(String text) {
        try {
            return new Condition(text);
        } catch (LynseException refused) {
            throw RowId.isUnicode(text) ? tooLong() : refused;
        }
    }

    /** Returns the condition for the rows with these ids. */
    public static Condition hasId(Collection<RowId> ids) {
        return toCondition(FilterTerm.hasId(ids));
    }

    /** Returns the condition for the rows with any other id. */
    public static Condition lacksId(Collection<RowId> ids) {
        return toCondition(FilterTerm.not(FilterTerm.hasId(ids)));
    }

    private static HttpRejection tooManyConditions() {
        return QdrantErrors.badRequest(
                "filter: a filter can have at most " + CONDITIONS_MAX + " conditions");
    }

    static HttpRejection tooLong() {
        return QdrantErrors.badRequest(
                "filter: a filter can have %d ids and listed values with %d MiB in total, and about %d characters in its other conditions. A prefetch includes the filters of the queries around it. Split the request"
                        .formatted(
                                VALUES_MAX, Condition.UTF8_BYTES_MAX >> 20, Condition.CHARS_MAX));
    }

    private FilterTerm filter(Filter filter, int depth) {
        if (depth > DEPTH_MAX)
            throw QdrantErrors.badRequest(
                    "filter: filters can be nested at most " + DEPTH_MAX + " deep");
        var required = new ArrayList<>(conditions(filter.getMustList(), depth));
        List<FilterTerm> should = conditions(filter.getShouldList(), depth);
        if (!should.isEmpty()) required.add(FilterTerm.any(should));
        if (filter.hasMinShould()) {
            long count = filter.getMinShould().getMinCount();
            QdrantErrors.requireAtLeast("filter.min_should.min_count", count, 1);
            required.add(
                    FilterTerm.atLeast(
                            count, conditions(filter.getMinShould().getConditionsList(), depth)));
        }
        required.add(FilterTerm.not(FilterTerm.any(conditions(filter.getMustNotList(), depth))));
        return FilterTerm.all(required);
    }

    private List<FilterTerm> conditions(List<Common.Condition> conditions, int depth) {
        int calls = 0;
        var terms = new ArrayList<FilterTerm>();
        for (Common.Condition condition : conditions) {
            FilterTerm term =
                    switch (condition.getConditionOneOfCase()) {
                        case FIELD -> field(condition.getField());
                        case IS_EMPTY ->
                                FilterTerm.call(
                                        TypedOperator.IS_EMPTY,
                                        path(condition.getIsEmpty().getKey()));
                        case IS_NULL ->
                                FieldTranslator.isNull(
                                        PayloadPath.normalize(
                                                KEY_FIELD, condition.getIsNull().getKey()));
                        case HAS_ID -> hasPointId(condition.getHasId().getHasIdList());
                        case HAS_VECTOR -> hasVector(condition.getHasVector().getHasVector());
                        case FILTER -> filter(condition.getFilter(), depth + 1);
                        case NESTED -> nested(condition.getNested(), depth + 1);
                        case SLICE -> slice(condition.getSlice());
                        // Qdrant ignores an empty condition.
                        case CONDITIONONEOF_NOT_SET -> null;
                    };
            if (term == null) continue;
            // A text match has a term per word, so the terms can be far larger than the request.
            calls += TermCounts.calls(term);
            if (calls > CONDITIONS_MAX) throw tooManyConditions();
            terms.add(term.equals(FilterTerm.FALSE) ? noMatch(condition) : term);
        }
        return terms;
    }

    /** In a write, an empty list remains one, because the engine accepts it beside a limit. */
    private FilterTerm noMatch(Common.Condition condition) {
        if (noMatch.equals(FilterTerm.FALSE)) return noMatch;
        if (condition.hasHasId() && !isNested()) return FilterTerm.call(TypedOperator.HAS_ID);
        Common.Match match = condition.getField().getMatch();
        boolean isEmptyList =
                (match.hasKeywords() && match.getKeywords().getStringsCount() == 0)
                        || (match.hasIntegers() && match.getIntegers().getIntegersCount() == 0);
        return isEmptyList
                ? FilterTerm.call(TypedOperator.ANY_IN, path(condition.getField().getKey()))
                : noMatch;
    }

    private FilterTerm field(FieldCondition field) {
        String key = PayloadPath.normalize(KEY_FIELD, field.getKey());
        Common.Match match = field.getMatch();
        TextIndexParams index =
                match.hasText() || match.hasTextAny() || match.hasPhrase()
                        ? textIndex(prefix + key)
                        : null;
        boolean hasUuidIndex =
                PayloadPath.index(schema, prefix + key, PayloadSchemaType.Uuid) != null;
        return new FieldTranslator(
                        key,
                        new TextMatch(Operand.of(key), index, isNested(), size),
                        hasUuidIndex ? uuids : UuidMatch.EXACT,
                        size)
                .translate(field);
    }

    private @Nullable TextIndexParams textIndex(String path) {
        PayloadSchemaInfo index = PayloadPath.index(schema, path, PayloadSchemaType.Text);
        return index == null ? null : index.getParams().getTextIndexParams();
    }

    private FilterTerm nested(NestedCondition nested, int depth) {
        if (!nested.hasFilter())
            throw QdrantErrors.wrongInput("filter: a nested condition must have a filter");
        String key = PayloadPath.normalize(KEY_FIELD, nested.getKey());
        var inner =
                new FilterTranslator(
                        schema,
                        prefix + key + (key.endsWith("[]") ? "." : "[]."),
                        uuids,
                        size,
                        noMatch);
        return new FilterTerm.Call(
                TypedOperator.ANY_OBJECT,
                List.of(Operand.of(key)),
                List.of(inner.filter(nested.getFilter(), depth)));
    }

    /** An object in an array has neither an id nor vectors. */
    private boolean isNested() {
        return !prefix.isEmpty();
    }

    private FilterTerm hasPointId(List<PointId> points) {
        size.addValues(points.size());
        List<RowId> ids = PointIds.toRowIds(points, schema);
        return isNested() ? FilterTerm.FALSE : FilterTerm.hasId(ids);
    }

    private FilterTerm slice(Common.SliceCondition slice) {
        long index = Integer.toUnsignedLong(slice.getIndex());
        long total = Integer.toUnsignedLong(slice.getTotal());
        if (total == 0) throw QdrantErrors.wrongInput("filter: slice.total must be at least 1");
        if (index >= total)
            throw QdrantErrors.validation("filter.slice.index", "must be less than total");
        return isNested()
                ? FilterTerm.FALSE
                : FilterTerm.call(TypedOperator.IN_SLICE, Operand.of(index), Operand.of(total));
    }

    private FilterTerm hasVector(String name) {
        if (isNested()) return FilterTerm.FALSE;
        return switch (schema.vectors().get(name)) {
            case null -> FilterTerm.FALSE;
            case VectorSpace.Dense dense ->
                    dense.field() == null
                            ? FilterTerm.call(TypedOperator.HAS_VECTOR)
                            : FilterTerm.call(TypedOperator.HAS_VECTOR, Operand.of(dense.field()));
            case VectorSpace.Multi multi ->
                    FilterTerm.call(TypedOperator.HAS_VECTOR, Operand.of(multi.field()));
            case VectorSpace.Sparse sparse ->
                    FilterTerm.call(TypedOperator.HAS_SPARSE, Operand.of(sparse.field()));
        };
    }

    private static Operand path(String key) {
        return Operand.of(PayloadPath.normalize(KEY_FIELD, key));
    }
}
