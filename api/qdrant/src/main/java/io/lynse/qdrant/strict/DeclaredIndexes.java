package io.lynse.qdrant.strict;

import com.google.protobuf.Message;

import io.lynse.http.error.HttpRejection;
import io.lynse.qdrant.filter.PayloadPath;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Points.Expression;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that the payload keys of a request have a suitable declared index. */
final class DeclaredIndexes {
    private static final Set<Capability> GROUPING =
            Set.of(Capability.KEYWORD, Capability.INTEGER_MATCH, Capability.UUID, Capability.BOOL);
    private static final Set<Capability> NUMERIC =
            Set.of(Capability.INTEGER_MATCH, Capability.INTEGER_RANGE, Capability.FLOAT_RANGE);
    private static final String FORMULA = "formula expression";

    /** Clients can declare one path in several spellings. */
    private final Map<String, List<PayloadSchemaInfo>> byPath = new HashMap<>();

    DeclaredIndexes(Map<String, PayloadSchemaInfo> indexes) {
        indexes.forEach((path, index) ->
                byPath.computeIfAbsent(
                                PayloadPath.normalize("field_name", path), _ -> new ArrayList<>())
                        .add(index));
    }

    boolean cover(Filter filter) {
        return Filters.leaves(filter).stream().allMatch(this::cover);
    }

    private boolean cover(Filters.Leaf leaf) {
        Set<Capability> anyOf = Capability.serving(leaf.condition());
        return anyOf.isEmpty() || serve(leaf.path(), anyOf);
    }

    void require(Filter filter) {
        require(filter, "filter");
    }

    private void require(Filter filter, String usage) {
        for (Filters.Leaf leaf : Filters.leaves(filter)) {
            if (!cover(leaf))
                throw missing(leaf.path(), Capability.serving(leaf.condition()), usage);
        }
    }

    void require(Expression expression) {
        switch (expression.getVariantCase()) {
            case VARIABLE -> {
                if (!expression.getVariable().startsWith("$"))
                    requireForFormula(expression.getVariable(), NUMERIC);
            }
            case DATETIME_KEY ->
                    requireForFormula(
                            expression.getDatetimeKey(), Set.of(Capability.DATETIME_RANGE));
            case GEO_DISTANCE ->
                    requireForFormula(expression.getGeoDistance().getTo(), Set.of(Capability.GEO));
            case CONDITION ->
                    require(
                            Filter.newBuilder().addMust(expression.getCondition()).build(),
                            FORMULA);
            default -> requireForOperands(expression);
        }
    }

    /** Finds the expressions in the fields of any operator. */
    private void requireForOperands(Message operator) {
        for (Object value : operator.getAllFields().values()) {
            for (Object operand : value instanceof List<?> list ? list : List.of(value)) {
                if (operand instanceof Expression expression) require(expression);
                else if (operand instanceof Message parameters) requireForOperands(parameters);
            }
        }
    }

    private void requireForFormula(String key, Set<Capability> anyOf) {
        String path = PayloadPath.normalize("formula", key);
        if (!serve(path, anyOf)) throw missing(path, anyOf, FORMULA);
    }

    void requireForGrouping(String key) {
        String path = PayloadPath.normalize("group_by", key);
        if (serve(path, GROUPING)) return;
        List<PayloadSchemaInfo> declared = at(path);
        throw Violations.of(
                declared.isEmpty()
                        ? "Index required but not found for \"%s\"".formatted(key)
                        : "Index of type \"%s\" found for \"%s\""
                                .formatted(declared.getFirst().getDataType(), key),
                "Create an index supporting `match` for this key.");
    }

    /**
     * Returns whether a filter tests a key whose index has {@code is_tenant} or {@code
     * is_principal}.
     */
    boolean selectsTenant(Filter filter) {
        return Filters.leaves(filter).stream()
                .filter(leaf -> leaf.nesting() == null)
                .flatMap(leaf -> at(leaf.path()).stream())
                .map(PayloadSchemaInfo::getParams)
                .anyMatch(params ->
                        params.getKeywordIndexParams().getIsTenant()
                                || params.getUuidIndexParams().getIsTenant()
                                || params.getIntegerIndexParams().getIsPrincipal()
                                || params.getFloatIndexParams().getIsPrincipal()
                                || params.getDatetimeIndexParams().getIsPrincipal());
    }

    private static HttpRejection missing(
            @Nullable String path, Set<Capability> anyOf, String usage) {
        return Violations.of(
                "Index required but not found for \"%s\" of one of the following types: %s"
                        .formatted(
                                path,
                                anyOf.stream()
                                        .map(Capability::indexType)
                                        .distinct()
                                        .sorted()
                                        .toList()),
                "Create an index for this key or use a different " + usage + ".");
    }

    private boolean serve(@Nullable String path, Set<Capability> anyOf) {
        return at(path).stream()
                .flatMap(index -> Capability.of(index).stream())
                .anyMatch(anyOf::contains);
    }

    private List<PayloadSchemaInfo> at(@Nullable String path) {
        return path == null ? List.of() : byPath.getOrDefault(path, List.of());
    }
}
