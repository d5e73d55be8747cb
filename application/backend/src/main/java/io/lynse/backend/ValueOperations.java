package io.lynse.backend;

import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionName;
import io.lynse.model.Condition;
import io.lynse.model.Deadline;
import io.lynse.model.OrderedId;
import io.lynse.model.ReadContext;
import io.lynse.model.ValueCount;
import io.lynse.model.ValueOrder;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Counts and orders the live rows by the elements at a path. Paths and elements are those of the
 * typed filter operators. A limit must be at least 1. See {@link Backend} for the common contract.
 */
public interface ValueOperations {
    /**
     * Returns the most frequent strings, integers and booleans in {@link ValueCount#ORDER}. The
     * counts are exact, and a row counts once for each of its distinct elements. Fails with
     * InvalidArgument if the rows have more than {@link io.lynse.model.FacetCounter#VALUES_MAX}
     * distinct values.
     */
    List<ValueCount> facet(
            CollectionName name,
            String path,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline);

    /** Returns the first rows in an order. A row with several values can appear several times. */
    List<OrderedId> orderBy(
            CollectionName name,
            ValueOrder order,
            @Nullable Condition where,
            int limit,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline);
}
