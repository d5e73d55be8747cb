package io.lynse.qdrant.strict;

import com.google.protobuf.Message;

import io.lynse.qdrant.filter.PayloadPath;
import io.lynse.qdrant.filter.TenantSearch;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.TenantFilterSetting;
import io.qdrant.client.grpc.Common.FieldCondition;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Points.GetPoints;
import io.qdrant.client.grpc.Points.PrefetchQuery;
import io.qdrant.client.grpc.Points.QueryBatchPoints;
import io.qdrant.client.grpc.Points.QueryPointGroups;
import io.qdrant.client.grpc.Points.QueryPoints;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Enforces {@code require_tenant_filter}. As in Qdrant, reads by id and writes are exempt. */
final class TenantFilterCheck {
    private final Set<String> tenantPaths;

    TenantFilterCheck(Schema schema) {
        tenantPaths = TenantSearch.tenantPaths(schema);
    }

    /** Throws a 400 if the collection has a tenant index, and a read does not list its tenants. */
    void check(Message request) {
        if (tenantPaths.isEmpty() || isRestricted(request)) return;
        throw Violations.of(
                "Tenant filter required by `" + TenantFilterSetting.KEY + "`",
                "Add a `match` with `value` or `any` to the top-level `must` of the filter, on one"
                        + " of these keys: "
                        + new TreeSet<>(tenantPaths)
                        + ".");
    }

    private boolean isRestricted(Message request) {
        return switch (request) {
            case GetPoints _ -> true;
            case QueryBatchPoints batch ->
                    batch.getQueryPointsList().stream().allMatch(this::isRestricted);
            case QueryPoints query -> restrictsStage(query.getFilter(), query.getPrefetchList());
            case QueryPointGroups query ->
                    restrictsStage(query.getFilter(), query.getPrefetchList());
            case PrefetchQuery query -> restrictsStage(query.getFilter(), query.getPrefetchList());
            default -> Reads.of(request).stream().allMatch(read -> listsTenants(read.filter()));
        };
    }

    /** A stage's filter applies to its prefetches, and the stage only ranks their results. */
    private boolean restrictsStage(Filter filter, List<PrefetchQuery> prefetches) {
        return listsTenants(filter)
                || (!prefetches.isEmpty() && prefetches.stream().allMatch(this::isRestricted));
    }

    private boolean listsTenants(Filter filter) {
        return filter.getMustList().stream().anyMatch(each -> listsTenants(each.getField()));
    }

    private boolean listsTenants(FieldCondition field) {
        boolean listsValues =
                switch (field.getMatch().getMatchValueCase()) {
                    case KEYWORD, KEYWORDS, INTEGER, INTEGERS, BOOLEAN -> true;
                    default -> false;
                };
        // Another test in the same condition would replace the match or widen it.
        return listsValues
                && field.toBuilder().clearKey().clearMatch().getAllFields().isEmpty()
                && tenantPaths.contains(PayloadPath.normalize("filter.key", field.getKey()));
    }
}
