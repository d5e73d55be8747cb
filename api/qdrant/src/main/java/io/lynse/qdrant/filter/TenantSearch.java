package io.lynse.qdrant.filter;

import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Collections.PayloadIndexParams;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Common.FieldCondition;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Points.PrefetchQuery;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Makes a search exact if its filter selects values of an {@code is_tenant} field. An exact search
 * scores only the matching points, and misses none. This is what {@code tenant_in} does, but
 * members of every version accept the option.
 */
public final class TenantSearch {
    /** The normalized paths of the tenant fields. */
    private final Set<String> paths;

    private TenantSearch(Set<String> paths) {
        this.paths = paths;
    }

    /** Sets {@code exact} in each stage that its own filter or an outer one limits to tenants. */
    public static PrefetchQuery apply(PrefetchQuery query, Schema schema) {
        Set<String> paths = tenantPaths(schema);
        return paths.isEmpty() ? query : new TenantSearch(paths).apply(query, false);
    }

    /** Returns the normalized paths of the payload indexes that have {@code is_tenant}. */
    public static Set<String> tenantPaths(Schema schema) {
        return schema.payloadIndexes().entrySet().stream()
                .filter(index -> isTenant(index.getValue().getParams()))
                .map(Map.Entry::getKey)
                .map(key -> PayloadPath.normalize("field_name", key))
                .collect(Collectors.toSet());
    }

    private static boolean isTenant(PayloadIndexParams params) {
        return params.getKeywordIndexParams().getIsTenant()
                || params.getUuidIndexParams().getIsTenant();
    }

    private PrefetchQuery apply(PrefetchQuery query, boolean limitedByOuter) {
        boolean limited = limitedByOuter || selectsTenants(query.getFilter(), "");
        PrefetchQuery.Builder changed = query.toBuilder().clearPrefetch();
        if (limited) changed.getParamsBuilder().setExact(true);
        for (PrefetchQuery prefetch : query.getPrefetchList())
            changed.addPrefetch(apply(prefetch, limited));
        return changed.build();
    }

    /**
     * Returns whether every match has one of the listed values of a tenant field.
     *
     * @param prefix the path of the enclosing nested conditions with a final dot, or empty
     */
    private boolean selectsTenants(Filter filter, String prefix) {
        return filter.getMustList().stream().anyMatch(each -> selectsTenants(each, prefix))
                || allSelectTenants(filter.getShouldList(), prefix)
                || allSelectTenants(filter.getMinShould().getConditionsList(), prefix);
    }

    private boolean allSelectTenants(List<Common.Condition> alternatives, String prefix) {
        return !alternatives.isEmpty()
                && alternatives.stream().allMatch(each -> selectsTenants(each, prefix));
    }

    private boolean selectsTenants(Common.Condition condition, String prefix) {
        return switch (condition.getConditionOneOfCase()) {
            case FILTER -> selectsTenants(condition.getFilter(), prefix);
            case NESTED -> {
                String key = PayloadPath.normalize("filter.key", condition.getNested().getKey());
                yield selectsTenants(
                        condition.getNested().getFilter(),
                        prefix + key + (key.endsWith("[]") ? "." : "[]."));
            }
            case FIELD -> {
                FieldCondition field = condition.getField();
                yield (field.getMatch().hasKeyword() || field.getMatch().hasKeywords())
                        && paths.contains(
                                prefix + PayloadPath.normalize("filter.key", field.getKey()));
            }
            default -> false;
        };
    }
}
