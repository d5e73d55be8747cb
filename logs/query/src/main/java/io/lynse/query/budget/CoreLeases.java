package io.lynse.query.budget;

import io.lynse.model.QueryControl;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Decides which query threads may compute. Thread-safe.
 *
 * <p>A free core goes to the query that has used the fewest time slices, and among those to the
 * newest query. Every fourth core goes to the thread that has waited longest, so short queries
 * cannot starve a long one.
 *
 * <p>A core is a lease, which its thread renews at each checkpoint. If a thread blocks or computes
 * without a checkpoint, a waiting thread takes its core. A slow client or a missing checkpoint
 * therefore delays other queries only briefly.
 */
final class CoreLeases {
    static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    static final long LEASE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int FIFO_INTERVAL = 4;

    private static final Comparator<Ticket> PRIORITY =
            Comparator.<Ticket>comparingLong(ticket -> ticket.account.cpuNanos() / SLICE_NANOS)
                    .thenComparingLong(ticket -> -ticket.queryNumber);

    /** The scheduling state of one thread of a query. */
    static final class Ticket {
        private final long queryNumber;

        /** Adds up the time of all threads and requests of the query in this process. */
        private final QueryControl account;

        private Thread thread = Thread.currentThread();
        private volatile boolean hasCore;
        private volatile boolean isWaiting;
        private volatile long grantedAtNanos;
        private volatile long renewedAtNanos;

        private Ticket(long queryNumber, QueryControl account) {
            this.queryNumber = queryNumber;
            this.account = account;
        }

        /** Returns a ticket for another thread of the same query. */
        Ticket sibling() {
            return new Ticket(queryNumber, account);
        }

        /** Returns the time for which the query has held cores. */
        long queryNanos() {
            return account.cpuNanos();
        }

        boolean hasCore() {
            return hasCore;
        }
    }

    private final int cores;
    private final LongSupplier nanoClock;
    private final AtomicLong queries = new AtomicLong();
    private final List<Ticket> running = new ArrayList<>();

    /** In order of arrival. The number of query threads bounds its size. */
    private final List<Ticket> waiting = new ArrayList<>();

    private long contendedGrants;

    /** The free cores, or the negated number of waiting threads. */
    private volatile int balance;

    CoreLeases(int cores, LongSupplier nanoClock) {
        this.cores = cores;
        this.nanoClock = nanoClock;
        balance = cores;
    }

    Ticket newQuery(QueryControl control) {
        return new Ticket(
                queries.incrementAndGet(),
                control.equals(QueryControl.NONE) ? new QueryControl() : control);
    }

    int waitingThreads() {
        return Math.max(0, -balance);
    }

    /** Takes a core if one is free. The ticket must have none. */
    boolean tryAcquire(Ticket ticket) {
        if (balance <= 0) return false;
        synchronized (this) {
            if (balance <= 0) return false;
            grant(ticket);
            balance--;
            return true;
        }
    }

    /**
     * Gives up the ticket's core if it has one, and waits until it gets a core. The lease can
     * expire before the thread wakes up. The thread then runs until its next checkpoint.
     *
     * @param checkRunning is called during the wait, and throws to end it
     */
    void acquire(Ticket ticket, Runnable checkRunning) {
        synchronized (this) {
            ticket.thread = Thread.currentThread();
            revoke(ticket);
            ticket.isWaiting = true;
            waiting.add(ticket);
            dispatch();
        }
        try {
            while (ticket.isWaiting) {
                LockSupport.parkNanos(this, LEASE_NANOS);
                if (!ticket.isWaiting) return;
                checkRunning.run();
                dispatch();
            }
        } catch (RuntimeException | Error ended) {
            release(ticket);
            throw ended;
        }
    }

    /** Renews the lease. Returns false if the thread must call {@link #acquire} to continue. */
    boolean renew(Ticket ticket) {
        if (!ticket.hasCore) return tryAcquire(ticket);
        long now = nanoClock.getAsLong();
        charge(ticket, now);
        ticket.renewedAtNanos = now;
        return balance >= 0 || now - ticket.grantedAtNanos < SLICE_NANOS;
    }

    /** Gives up the ticket's core or its place in the queue, if it has one. */
    synchronized void release(Ticket ticket) {
        if (!revoke(ticket)) waiting.remove(ticket);
        dispatch();
    }

    private synchronized void dispatch() {
        if (waiting.size() > cores - running.size()) {
            long now = nanoClock.getAsLong();
            for (Ticket ticket : List.copyOf(running)) {
                if (now - ticket.renewedAtNanos > LEASE_NANOS) revoke(ticket);
            }
        }
        while (running.size() < cores && !waiting.isEmpty()) {
            boolean inArrivalOrder = waiting.size() == 1 || ++contendedGrants % FIFO_INTERVAL == 0;
            Ticket next = inArrivalOrder ? waiting.getFirst() : Collections.min(waiting, PRIORITY);
            waiting.remove(next);
            grant(next);
            if (!next.thread.equals(Thread.currentThread())) LockSupport.unpark(next.thread);
        }
        balance = cores - running.size() - waiting.size();
    }

    private void grant(Ticket ticket) {
        long now = nanoClock.getAsLong();
        running.add(ticket);
        ticket.grantedAtNanos = now;
        ticket.renewedAtNanos = now;
        ticket.hasCore = true;
        ticket.isWaiting = false;
    }

    private boolean revoke(Ticket ticket) {
        if (!running.remove(ticket)) return false;
        ticket.hasCore = false;
        charge(ticket, nanoClock.getAsLong());
        return true;
    }

    /**
     * Charges the time since the last checkpoint, up to one slice. A longer gap is usually a
     * garbage collection or a busy machine, which must not make a short query look expensive.
     */
    private static void charge(Ticket ticket, long nowNanos) {
        ticket.account.addCpuNanos(Math.min(nowNanos - ticket.renewedAtNanos, SLICE_NANOS));
    }
}
