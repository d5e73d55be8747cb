package io.lynse.compute;

import io.lynse.model.request.QueryControl;

import org.jspecify.annotations.Nullable;

/** The state of one thread in a {@link CoreScheduler}. */
public sealed class CoreTicket permits Task {

    final CoreScheduler.Share share;

    /** Adds up the time of all threads and requests of the query in this process. */
    final QueryControl account;

    /** Among tickets with equal CPU time, the highest rank runs first. */
    final long rank;

    volatile @Nullable Thread thread;
    volatile boolean hasCore;
    volatile boolean isWaiting;
    volatile long grantedAtNanos;
    volatile long renewedAtNanos;

    CoreTicket(CoreScheduler.Share share, QueryControl query, long rank) {
        this.share = share;
        this.rank = rank;
        account = query.equals(QueryControl.NONE) ? new QueryControl() : query;
    }

    /** Returns a ticket for another thread of the same query. */
    public CoreTicket sibling() {
        return new CoreTicket(share, account, rank);
    }

    /** Returns the time for which the query has held cores. */
    public long queryNanos() {
        return account.cpuNanos();
    }

    public boolean hasCore() {
        return hasCore;
    }
}
