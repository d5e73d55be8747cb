package io.lynse.compute;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.lynse.model.request.QueryControl;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * Decides which threads of a process may compute: those of vector reads, Qdrant computations, log
 * queries and graph builds. The log, flushes, replication and health checks never request a core.
 * Thread-safe.
 *
 * <p><b>Shares.</b> Queries and builds are each guaranteed half of the cores, and at least one.
 * Either side borrows the cores that the other does not use. A thread within its side's share
 * starts at once, and the borrower pauses at a later checkpoint. Neither side therefore waits for
 * the other, and a query that waits for a build cannot deadlock.
 *
 * <p><b>Order.</b> Within a side, a free core goes to the query that has used the least CPU time,
 * then by rank, then to the longest wait. That rule alone would let a steady flow of small queries
 * starve all others, so every fourth choice takes the longest wait.
 *
 * <p><b>Small reads do not wait for log queries,</b> which rarely pause within a chunk. A pool task
 * of a small query starts beside such a thread, and that thread pauses when it can.
 *
 * <p><b>Leases.</b> A core from {@link #acquire} is a lease, which its thread renews at each
 * checkpoint. If the thread blocks, for example on a slow client or on a shard in the same process,
 * waiting work takes the core. The core of a {@link Task} does not expire, because a running task
 * holds heap that no budget counts.
 */
public final class CoreScheduler {

    static final long SLICE_NANOS = Duration.ofMillis(5).toNanos();
    static final long LEASE_NANOS = Duration.ofMillis(50).toNanos();

    /** CPU times are compared in this unit, so that all small queries are equal. */
    static final long PRIORITY_UNIT_NANOS = Duration.ofMillis(10).toNanos();

    /** Builds need throughput and no low latency, so their threads alternate less often. */
    private static final long BUILD_SLICE_NANOS = Duration.ofMillis(100).toNanos();

    /** For this long after a vector read, more of them are expected. */
    static final long READS_EXPECTED_NANOS = Duration.ofMillis(100).toNanos();

    private static final int CHOICES_PER_OLDEST = 4;

    private static final CoreScheduler PROCESS =
            new CoreScheduler(Runtime.getRuntime().availableProcessors());

    /** The threads of either the queries or the builds. Changed under the scheduler's monitor. */
    static final class Share {
        private final int guaranteedCores;
        private final long sliceNanos;
        private final List<CoreTicket> running = new ArrayList<>();

        /** In order of arrival. The pools' queues and thread limits bound its size. */
        private final SequencedSet<CoreTicket> waiting = new LinkedHashSet<>();

        private int choices;

        // Checkpoints read these without the monitor.
        private volatile int freeCores; // negative while borrowed cores must be returned
        private volatile int waitingCount;

        private Share(int guaranteedCores, long sliceNanos) {
            this.guaranteedCores = guaranteedCores;
            this.sliceNanos = sliceNanos;
        }
    }

    final Share queries;
    private final Share builds;
    private final int cores;
    private final LongSupplier nanoClock;
    private final AtomicLong queryNumbers = new AtomicLong();
    private volatile long readsExpectedUntilNanos;

    /** Creates a scheduler that is independent of {@linkplain #ofThisProcess the process's}. */
    public CoreScheduler(int cores) {
        this(cores, System::nanoTime);
    }

    CoreScheduler(int cores, LongSupplier nanoClock) {
        this.cores = cores;
        this.nanoClock = nanoClock;
        readsExpectedUntilNanos = nanoClock.getAsLong();
        queries = new Share(Math.ceilDiv(cores, 2), SLICE_NANOS);
        builds = new Share(Math.max(1, cores / 2), BUILD_SLICE_NANOS);
        publishCounts();
    }

    public static CoreScheduler ofThisProcess() {
        return PROCESS;
    }

    public int cores() {
        return cores;
    }

    /** Returns a ticket for the first thread of a query. A newer query has a higher rank. */
    public CoreTicket newQuery(QueryControl control) {
        return new CoreTicket(queries, control, queryNumbers.incrementAndGet());
    }

    /** Returns a ticket for one thread of a build. */
    public CoreTicket newBuildThread() {
        return new CoreTicket(builds, QueryControl.NONE, 0);
    }

    /** Returns whether queries want more cores than they may use. */
    public boolean isContended() {
        return queries.waitingCount > 0 || queries.freeCores < 0;
    }

    /** Records a read that runs on its caller's thread, without a core from this class. */
    void recordShortRead() {
        long until = nanoClock.getAsLong() + READS_EXPECTED_NANOS;
        // Most calls only read the field, so the cores can share its cache line.
        if (until - readsExpectedUntilNanos > SLICE_NANOS) readsExpectedUntilNanos = until;
    }

    /** Returns whether this process is serving short vector reads. */
    public boolean hasShortReads() {
        return readsExpectedUntilNanos - nanoClock.getAsLong() > 0;
    }

    /** Returns the number of cores that queries could take now. */
    int freeCores() {
        return Math.max(0, queries.freeCores);
    }

    int waitingCount() {
        return queries.waitingCount + builds.waitingCount;
    }

    /** Takes a core if one is free. The ticket must have none. */
    public boolean tryAcquire(CoreTicket ticket) {
        if (ticket.share.freeCores <= 0) return false;
        synchronized (this) {
            if (freeCores(ticket.share) <= 0) return false;
            grant(ticket);
            publishCounts();
            return true;
        }
    }

    /**
     * Gives up the ticket's core if it has one, and waits until it gets a core. The lease can
     * expire before the thread wakes up. The thread then runs until its next checkpoint.
     *
     * @param checkRunning is called during the wait, and throws to end it
     */
    public void acquire(CoreTicket ticket, Runnable checkRunning) {
        ticket.thread = Thread.currentThread();
        try {
            TaskQueue.startAll(enqueue(ticket, null));
            while (ticket.isWaiting) {
                LockSupport.parkNanos(this, LEASE_NANOS);
                if (!ticket.isWaiting) return;
                checkRunning.run();
                reassignExpiredLeases();
            }
        } catch (RuntimeException | Error ended) {
            release(ticket);
            throw ended;
        }
    }

    /** Renews the lease. Returns false if the thread must call {@link #acquire} to continue. */
    public boolean renew(CoreTicket ticket) {
        if (!ticket.hasCore) return tryAcquire(ticket);
        long now = nanoClock.getAsLong();
        charge(ticket, now);
        ticket.renewedAtNanos = now;
        Share share = ticket.share;
        long heldNanos = now - ticket.grantedAtNanos;
        if (share.freeCores < 0) return heldNanos < SLICE_NANOS;
        return share.waitingCount == 0 || heldNanos < share.sliceNanos;
    }

    /** Gives up the ticket's core or its place in the queue, if it has one. */
    public void release(CoreTicket ticket) {
        TaskQueue.startAll(remove(ticket));
    }

    /** The scheduler has no thread, so each thread that waits calls this periodically. */
    void reassignExpiredLeases() {
        if (waitingCount() > 0) TaskQueue.startAll(dispatch(null));
    }

    /**
     * Takes the ticket's core if it has one, and queues the ticket.
     *
     * @param deferredBatch the batch key of queued tasks that must not get this core
     * @return the tasks that the caller must start
     */
    synchronized List<Task> enqueue(CoreTicket ticket, @Nullable Object deferredBatch) {
        revoke(ticket);
        ticket.isWaiting = true;
        ticket.share.waiting.add(ticket);
        return dispatch(deferredBatch);
    }

    /** Removes a ticket, and returns the tasks that the caller must start. */
    synchronized List<Task> remove(CoreTicket ticket) {
        revoke(ticket);
        ticket.share.waiting.remove(ticket);
        return dispatch(null);
    }

    private synchronized List<Task> dispatch(@Nullable Object deferredBatch) {
        if (queries.waiting.size() > freeCores(queries)
                || builds.waiting.size() > freeCores(builds)) {
            expireLeases(queries);
            expireLeases(builds);
        }
        var startable = new ArrayList<Task>();
        boolean granted = grantNext(queries, deferredBatch, startable);
        while (granted) granted = grantNext(queries, null, startable);
        do {
            granted = grantBesideLogQuery(deferredBatch, startable);
        } while (granted);
        do {
            granted = grantNext(builds, null, startable);
        } while (granted);
        publishCounts();
        return startable;
    }

    @GuardedBy("this")
    private void expireLeases(Share share) {
        long now = nanoClock.getAsLong();
        for (int i = share.running.size() - 1; i >= 0; i--) {
            CoreTicket ticket = share.running.get(i);
            if (!(ticket instanceof Task) && now - ticket.renewedAtNanos > LEASE_NANOS)
                revoke(ticket);
        }
    }

    @GuardedBy("this")
    private boolean grantNext(Share share, @Nullable Object deferredBatch, List<Task> startable) {
        CoreTicket next = freeCores(share) > 0 ? choose(share, deferredBatch) : null;
        if (next != null) start(next, startable);
        return next != null;
    }

    @GuardedBy("this")
    private boolean grantBesideLogQuery(@Nullable Object deferredBatch, List<Task> startable) {
        if (queries.waiting.isEmpty() || freeCoresForSmallTasks() <= 0) return false;
        for (CoreTicket ticket : queries.waiting) {
            if (ticket instanceof Task task
                    && task.queryNanos() < PRIORITY_UNIT_NANOS
                    && (task.isStarted || task.queue.mayStart(task, deferredBatch))) {
                start(task, startable);
                return true;
            }
        }
        return false;
    }

    private int freeCoresForSmallTasks() {
        int free = freeCores(queries);
        for (CoreTicket ticket : queries.running) if (!(ticket instanceof Task)) free++;
        return free;
    }

    @GuardedBy("this")
    private void start(CoreTicket next, List<Task> startable) {
        next.share.waiting.remove(next);
        grant(next);
        if (next instanceof Task task && !task.isStarted) {
            task.queue.markStarted(task);
            startable.add(task);
        } else if (next.thread != Thread.currentThread()) {
            LockSupport.unpark(next.thread);
        }
    }

    private static @Nullable CoreTicket choose(Share share, @Nullable Object deferredBatch) {
        boolean takesOldest =
                share.waiting.size() <= 1 || ++share.choices % CHOICES_PER_OLDEST == 0;
        CoreTicket best = null;
        long bestUnits = 0;
        for (CoreTicket ticket : share.waiting) {
            if (ticket instanceof Task task
                    && !task.isStarted
                    && !task.queue.mayStart(task, deferredBatch)) continue;
            long units = ticket.queryNanos() / PRIORITY_UNIT_NANOS;
            if (takesOldest || (units == 0 && ticket instanceof Task)) return ticket;
            if (best == null
                    || units < bestUnits
                    || (units == bestUnits && ticket.rank > best.rank)) {
                best = ticket;
                bestUnits = units;
            }
        }
        return best;
    }

    private int freeCores(Share share) {
        Share other = share == queries ? builds : queries;
        int othersDemand = other.running.size() + other.waiting.size();
        return Math.max(share.guaranteedCores, cores - othersDemand) - share.running.size();
    }

    private void publishCounts() {
        assert queries.running.size() <= 2 * cores && builds.running.size() <= cores;
        queries.freeCores = freeCores(queries);
        queries.waitingCount = queries.waiting.size();
        builds.freeCores = freeCores(builds);
        builds.waitingCount = builds.waiting.size();
    }

    @GuardedBy("this")
    private void grant(CoreTicket ticket) {
        assert !ticket.hasCore : "a thread would hold two cores";
        assert (ticket instanceof Task ? freeCoresForSmallTasks() : freeCores(ticket.share)) > 0
                : "no core is free";
        long now = nanoClock.getAsLong();
        ticket.share.running.add(ticket);
        ticket.grantedAtNanos = now;
        ticket.renewedAtNanos = now;
        ticket.hasCore = true;
        ticket.isWaiting = false;
    }

    @GuardedBy("this")
    private void revoke(CoreTicket ticket) {
        if (!ticket.share.running.remove(ticket)) return;
        ticket.hasCore = false;
        // A pool charges its tasks by the CPU clock of their threads.
        if (!(ticket instanceof Task)) charge(ticket, nanoClock.getAsLong());
    }

    /**
     * Charges the time since the last checkpoint, up to one unit. A longer gap is usually a garbage
     * collection or a busy machine, which must not make a short query look expensive.
     */
    private static void charge(CoreTicket ticket, long nowNanos) {
        ticket.account.addCpuNanos(Math.min(nowNanos - ticket.renewedAtNanos, PRIORITY_UNIT_NANOS));
    }
}
