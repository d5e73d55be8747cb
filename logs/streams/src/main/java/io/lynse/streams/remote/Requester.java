package io.lynse.streams.remote;

import io.lynse.model.request.QueryControl;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;

import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The query on whose behalf a thread reads.
 *
 * @param control counts the requests and their bytes
 * @param id distinguishes queries for the cache's eviction policy, which tolerates collisions
 * @param isAbandoned whether the query no longer needs the result of a {@link #call}
 */
record Requester(QueryControl control, int id, BooleanSupplier isAbandoned) {
    private static final Requester NONE = new Requester(QueryControl.NONE, 0, () -> false);
    private static final ScopedValue<Requester> INHERITED = ScopedValue.newInstance();

    static Requester current() {
        QueryBudget budget = QueryWork.currentBudget();
        if (budget == null) return INHERITED.orElse(NONE);
        QueryControl control = budget.deadline().control();
        return new Requester(
                control,
                System.identityHashCode(control.equals(QueryControl.NONE) ? budget : control),
                NONE.isAbandoned);
    }

    /** Runs a read for this query on a thread that is not a query thread. */
    <T> T call(Supplier<T> read, BooleanSupplier abandoned) {
        return ScopedValue.where(INHERITED, new Requester(control, id, abandoned)).call(read::get);
    }

    /** Throws if the current thread reads for a query that has ended. */
    static void checkNeeded() {
        if (current().isAbandoned.getAsBoolean()) throw QueryBudget.cancelled();
    }
}
