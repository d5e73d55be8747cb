package io.lynse.qdrant.strict;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.TenantFilterSetting;
import io.lynse.qdrant.model.VectorSpace;
import io.qdrant.client.grpc.Collections.HnswConfigDiff;
import io.qdrant.client.grpc.Collections.StrictModeConfig;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Points.CreateFieldIndexCollection;
import io.qdrant.client.grpc.Points.SearchParams;

import org.springframework.util.function.SingletonSupplier;

import java.util.List;
import java.util.function.Function;

/** The limits of strict mode that depend only on a request and on the collection's settings. */
final class RequestChecks {
    private final StrictModeConfig limits;
    private final Schema schema;
    private final Function<String, HnswConfigDiff> hnsw;
    private final SingletonSupplier<DeclaredIndexes> indexes;

    /**
     * Creates the checks.
     *
     * @param hnsw returns the HNSW settings of a dense vector
     */
    RequestChecks(StrictModeConfig limits, Schema schema, Function<String, HnswConfigDiff> hnsw) {
        this.limits = limits;
        this.schema = schema;
        this.hnsw = hnsw;
        indexes = SingletonSupplier.of(() -> new DeclaredIndexes(schema.payloadIndexes()));
    }

    /** Throws Qdrant's 400 for the first limit that a request exceeds. */
    void check(Message request) {
        FieldDescriptor timeout = request.getDescriptorForType().findFieldByName("timeout");
        if (timeout != null)
            Violations.requireAtMost(
                    "timeout",
                    (Long) request.getField(timeout),
                    limits.hasMaxTimeout(),
                    Integer.toUnsignedLong(limits.getMaxTimeout()));
        Violations.requireAtMost(
                "search batch size",
                Reads.batchOf(request).size(),
                limits.hasSearchMaxBatchsize(),
                limits.getSearchMaxBatchsize());
        if (TenantFilterSetting.isRequired(limits)) new TenantFilterCheck(schema).check(request);
        Reads.of(request).forEach(this::check);
        Write.of(request).forEach(this::check);
        if (request instanceof CreateFieldIndexCollection index)
            checkIndexCount(index.getFieldName());
    }

    private void check(Read read) {
        Violations.requireAtMost(
                "limit",
                read.limit(),
                limits.hasMaxQueryLimit(),
                Integer.toUnsignedLong(limits.getMaxQueryLimit()));
        boolean needsIndexes =
                limits.hasUnindexedFilteringRetrieve() && !limits.getUnindexedFilteringRetrieve();
        check(read.filter(), needsIndexes);
        check(read.params().getIdf().getCorpus(), needsIndexes);
        if (needsIndexes && read.groupBy() != null)
            indexes.obtain().requireForGrouping(read.groupBy());
        if (needsIndexes && read.query().hasFormula())
            indexes.obtain().require(read.query().getFormula().getExpression());

        SearchParams params = read.params();
        Violations.requireAtMost(
                "hnsw_ef",
                params.getHnswEf(),
                limits.hasSearchMaxHnswEf(),
                Integer.toUnsignedLong(limits.getSearchMaxHnswEf()));
        // The limit is stored as a float, and must allow the double that it was rounded from.
        float oversampling = (float) params.getQuantization().getOversampling();
        if (params.getQuantization().hasOversampling()
                && limits.hasSearchMaxOversampling()
                && oversampling > limits.getSearchMaxOversampling())
            throw Violations.exceeded(
                    "oversampling", oversampling, limits.getSearchMaxOversampling());
        if (limits.hasSearchAllowExact() && !limits.getSearchAllowExact()) {
            if (params.getExact())
                throw Violations.of("Exact search disabled!", "Set exact=false.");
            if (read.searchedVector() != null) checkFullScan(read.searchedVector(), read.filter());
        }
    }

    /**
     * Lynse builds a graph for any {@code m}. Applications set it to 0 so that strict mode refuses
     * a search that does not name a tenant.
     */
    private void checkFullScan(String vector, Filter filter) {
        VectorSpace space = schema.vectors().get(vector);
        if (space == null || space instanceof VectorSpace.Sparse) return;
        HnswConfigDiff graph = hnsw.apply(vector);
        if (graph.getM() != 0) return;
        String forbidden =
                "Request is forbidden" + (vector.isEmpty() ? "" : " on '" + vector + "'");
        if (!indexes.obtain().selectsTenant(filter))
            throw Violations.of(
                    forbidden + " because global vector indexing is disabled (hnsw_config.m = 0)",
                    "Use tenant-specific filter, enable global vector indexing or enable strict"
                            + " mode `search_allow_exact` option");
        if (graph.getPayloadM() == 0)
            throw Violations.of(
                    forbidden
                            + " because vector indexing is disabled (hnsw_config.m = 0 and"
                            + " hnsw_config.payload_m = 0)",
                    "Set m or payload_m above 0, or allow exact searches with"
                            + " `search_allow_exact`.");
    }

    private void check(Write write) {
        Violations.requireAtMost(
                write.kind() == Write.Kind.UPSERT ? "upsert limit" : "update limit",
                write.vectors().size(),
                limits.hasUpsertMaxBatchsize(),
                limits.getUpsertMaxBatchsize());
        if (limits.hasSparseConfig() || limits.hasMultivectorConfig())
            write.vectors().forEach(vectors -> WrittenVectors.check(vectors, limits));
        check(
                write.selector().getFilter(),
                limits.hasUnindexedFilteringUpdate() && !limits.getUnindexedFilteringUpdate());
    }

    private void check(Filter filter, boolean needsIndexes) {
        List<Filters.Leaf> leaves = Filters.leaves(filter);
        if (leaves.isEmpty()) return;
        if (needsIndexes) indexes.obtain().require(filter);
        if (Violations.exceeds(
                leaves.size(), limits.hasFilterMaxConditions(), limits.getFilterMaxConditions()))
            throw Violations.of(
                    "Filter condition limit reached (%s > %s)"
                            .formatted(leaves.size(), limits.getFilterMaxConditions()),
                    "Use fewer conditions.");
        int largest = leaves.stream().mapToInt(Filters.Leaf::size).max().orElse(0);
        if (Violations.exceeds(largest, limits.hasConditionMaxSize(), limits.getConditionMaxSize()))
            throw Violations.of(
                    "Condition size limit reached (%s > %s)"
                            .formatted(largest, limits.getConditionMaxSize()),
                    "List fewer values or ids in one condition.");
    }

    /** Declaring an existing index again does not add one. */
    private void checkIndexCount(String path) {
        if (!schema.payloadIndexes().containsKey(path)
                && Violations.exceeds(
                        schema.payloadIndexes().size() + 1L,
                        limits.hasMaxPayloadIndexCount(),
                        limits.getMaxPayloadIndexCount()))
            throw Violations.of(
                    "Collection already has the maximum number of payload indices (%s)"
                            .formatted(limits.getMaxPayloadIndexCount()),
                    "Please delete an existing index before creating a new one.");
    }
}
