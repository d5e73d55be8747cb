package io.lynse.query.stage;

import io.lynse.model.text.Embedder;
import io.lynse.query.aggregate.GroupSource;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Row;
import io.lynse.query.lookup.LookupSession;
import io.lynse.query.syntax.Subquery;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** What the operator of one stage can use while a query runs. */
public interface StageContext {
    /** Returns the budget of the whole query, which its subqueries share. */
    QueryBudget budget();

    /** Returns a reusable row, which is emptied after each call of {@link RowOperator#accept}. */
    Row newRow();

    /** Returns the lookup tables of the whole query. */
    LookupSession lookups();

    /** Returns the embedding model of the coordinator. */
    Embedder embedder();

    /** Returns how many of this stage's first rows the later stages use, or Long.MAX_VALUE. */
    long rowsWanted();

    /** Returns the known columns of the input, or null if its rows are whole events. */
    @Nullable List<String> inputColumns();

    /** Sets the columns of this stage's output, in order, if they depend on the data. */
    void declareColumns(List<String> columns);

    /** Records that a value of the result is an estimate. */
    void markApproximate();

    /**
     * Runs a subquery over the time range of the request, and passes its rows to the consumer until
     * it returns false. Blocks.
     *
     * @return the columns of the result; empty for events
     */
    List<String> run(Subquery subquery, Predicate<Map<String, Object>> consumer);

    /** Returns the groups of a subquery whose last stage is an aggregation on the shards. */
    GroupSource groupsOf(Subquery subquery);
}
