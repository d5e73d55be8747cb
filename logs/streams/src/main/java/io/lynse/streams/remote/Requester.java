package io.lynse.streams.remote;

import io.lynse.model.request.QueryControl;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;

import java.util.function.Supplier;

/**
 * The query on whose behalf a thread reads.
 *
 * @param control counts the requests and their bytes
 * @param id distinguishes queries for the cache's eviction policy, which tolerates collisions
 */
record Requester(QueryControl control, int id) {
    private static final Requester NONE = new Requester(QueryControl.NONE, 0);
    private static final ScopedValue<Requester> INHERITED = ScopedValue.newInstance();

    static Requester current() {
        QueryBudget budget = QueryWork.currentBudget();
        if (budget == null) return INHERITED.orElse(NONE);
        QueryControl control = budget.deadline().control();
        return new Requester(
                control,
                System.identityHashCode(control.equals(QueryControl.NONE) ? budget : control));
    }

    /** Runs a read for this query on a thread that is not a query thread. */
    <T> T call(Supplier<T> read) {
        return ScopedValue.where(INHERITED, this).call(read::get);
    }
}
