package io.lynse.query.budget;

import io.lynse.compute.CoreTicket;
import io.lynse.compute.DeferrableWork;
import io.lynse.compute.StarvationBackoff;
import io.lynse.query.api.QueryException;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Counts the work and the temporary memory of the query that runs on the current thread. Outside
 * the {@link QueryThreads}, the static methods do nothing.
 *
 * <p><b>Work.</b> Code whose time depends on its input calls {@link #count}. A step is about the
 * cost of reading one character. After a fixed number of steps, the thread reaches a checkpoint: it
 * fails if the query has ended, and it pauses if another query needs the core.
 *
 * <p><b>Memory.</b> Code that computes a value calls {@link #allocate}. The bytes stay charged to
 * the query's budget until an enclosing {@link #releaseTo}, which follows each expression and each
 * row. A command that keeps a value beyond its row must reserve the memory itself.
 */
public final class QueryWork {
    /** The steps for one row or one element, apart from its text. */
    public static final int ITEM_STEPS = 64;

    private static final long CHECKPOINT_STEPS = 1 << 15;

    /** A thread reserves in units of this size. The first unit is free, so most rows need none. */
    private static final long UNIT_BYTES = 64 << 10;

    /** A chunk is read without a pause for this long, because a paused thread keeps it decoded. */
    private static final long UNPAUSED_CHUNK_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    private static final long DECODED_CHUNK_BYTES = 2 << 20;

    /** If there is no memory for a pause, the query fails after this many attempts in one chunk. */
    private static final int REFUSED_PAUSES_MAX = 5;

    /** The scan to which a chunk belongs. */
    public interface Scan {
        /** Is called at each checkpoint, and throws to stop the thread. */
        void checkRunning();

        /** Is called before the thread waits, usually for a download. */
        void onBlocked();
    }

    private final QueryBudget budget;
    private final CoreTicket ticket;
    private final StarvationBackoff backoff = new StarvationBackoff();

    /** Short vector reads take no core from the scheduler, so only this makes room for them. */
    private final DeferrableWork deferral =
            new DeferrableWork(QueryThreads.SCHEDULER::hasShortReads);

    private @Nullable Scan scan;
    private long stepsLeft = CHECKPOINT_STEPS;
    private long allocatedBytes;
    private long reservedBytes;

    /** Code that translates errors of the query's text must not hide a timeout or a refusal. */
    private @Nullable QueryException failure;

    private boolean holdsUnchargedChunk;
    private long chunkStartNanos;
    private long chunkMark;
    private long chunkBytes;
    private int refusedPauses;

    QueryWork(QueryBudget budget, CoreTicket ticket) {
        this.budget = budget;
        this.ticket = ticket;
    }

    static @Nullable QueryWork current() {
        return Thread.currentThread() instanceof QueryThreads.Worker worker ? worker.work : null;
    }

    static QueryWork required() {
        QueryWork work = current();
        if (work == null) throw new IllegalStateException("this thread runs no log query");
        return work;
    }

    QueryBudget budget() {
        return budget;
    }

    CoreTicket ticket() {
        return ticket;
    }

    /** Runs a part of the query on the current thread, which is a query thread. */
    <T> T run(Supplier<T> part) {
        var worker = (QueryThreads.Worker) Thread.currentThread();
        QueryWork outer = worker.work;
        worker.work = this;
        try {
            if (!ticket.hasCore()) QueryThreads.SCHEDULER.acquire(ticket, this::requireRunning);
            return part.get();
        } catch (QueryException thrown) {
            throw failure == null ? thrown : failure;
        } catch (StackOverflowError tooDeep) {
            throw new QueryException(
                    QueryException.Code.QUERY_TOO_LARGE,
                    "The query is nested too deeply.",
                    "Use fewer nested commands, subqueries or groups.");
        } finally {
            worker.work = outer;
            shrinkTo(0);
        }
    }

    /** Returns the budget of the current request, or null outside the {@link QueryThreads}. */
    public static @Nullable QueryBudget currentBudget() {
        QueryWork work = current();
        return work == null ? null : work.budget;
    }

    /** Counts work. Can pause, and throws if the query has ended. */
    public static void count(long steps) {
        QueryWork work = current();
        if (work != null && (work.stepsLeft -= steps) < 0) work.checkpoint();
    }

    /** Throws if the query has ended. Code that waits calls this at short intervals. */
    public static void checkRunning() {
        QueryWork work = current();
        if (work != null) work.requireRunning();
    }

    /** Frees the core before a wait. The thread takes a core again at its next checkpoint. */
    public static void releaseCore() {
        QueryWork work = current();
        if (work == null) return;
        if (work.ticket.hasCore()) QueryThreads.SCHEDULER.release(work.ticket);
        if (work.scan != null) work.scan.onBlocked();
    }

    /** Charges the heap size of a computed value, if possible before the value is created. */
    public static void allocate(long bytes) {
        QueryWork work = current();
        if (work == null) return;
        work.growTo(work.allocatedBytes += bytes);
        if ((work.stepsLeft -= bytes >> 2) < 0) work.checkpoint();
    }

    /** Releases the allocations since a {@link #mark}, and charges their result instead. */
    public static void replaceSince(long mark, long resultBytes) {
        QueryWork work = current();
        if (work == null) return;
        work.release(mark + resultBytes);
        work.growTo(work.allocatedBytes);
        if ((work.stepsLeft -= resultBytes >> 2) < 0) work.checkpoint();
    }

    /** Requires room for one buffer that grows. Unlike allocations, calls do not add up. */
    public static void requireRoom(long bytes) {
        QueryWork work = current();
        if (work != null) work.growTo(work.allocatedBytes + bytes);
    }

    /** Returns the argument for a later {@link #releaseTo}. */
    public static long mark() {
        QueryWork work = current();
        return work == null ? 0 : work.allocatedBytes;
    }

    /** Releases the allocations since a {@link #mark}. */
    public static void releaseTo(long mark) {
        QueryWork work = current();
        if (work != null) work.release(mark);
    }

    /** Releases the allocations for the previous event of the chunk that the thread reads. */
    public static void nextEvent() {
        QueryWork work = current();
        if (work == null) return;
        work.release(work.chunkMark);
        if ((work.stepsLeft -= ITEM_STEPS) < 0) work.checkpoint();
    }

    /**
     * Reads one chunk on a query thread. If the thread must pause in the chunk, the query is
     * charged for the decoded chunk.
     */
    public static void readChunk(Scan scan, Runnable read) {
        QueryWork work = required();
        work.scan = scan;
        work.chunkMark = work.allocatedBytes;
        try {
            work.checkpoint();
            work.holdsUnchargedChunk = true;
            work.chunkStartNanos = System.nanoTime();
            work.refusedPauses = 0;
            read.run();
        } finally {
            work.scan = null;
            work.holdsUnchargedChunk = false;
            work.allocatedBytes = work.chunkMark;
            work.shrinkTo(work.chunkMark);
            if (work.chunkBytes > 0) work.budget.release(work.chunkBytes);
            work.chunkBytes = 0;
        }
    }

    private void checkpoint() {
        stepsLeft = CHECKPOINT_STEPS;
        requireRunning();
        if (QueryThreads.SCHEDULER.renew(ticket)) {
            deferral.sleepIfDue();
            return;
        }
        backoff.endSlice(ticket.queryNanos());
        if (!holdsUnchargedChunk || chargeChunk())
            QueryThreads.SCHEDULER.acquire(ticket, this::requireRunning);
        backoff.startSlice();
        deferral.startSlice();
    }

    /** Returns whether the thread may pause. */
    private boolean chargeChunk() {
        long now = System.nanoTime();
        if (now - chunkStartNanos < UNPAUSED_CHUNK_NANOS) return false;
        long bytes = Math.min(DECODED_CHUNK_BYTES, budget.bytesMax() / 16);
        try {
            budget.reserve(bytes);
        } catch (QueryException refused) {
            if (++refusedPauses == REFUSED_PAUSES_MAX) throw failed(refused);
            chunkStartNanos = now;
            return false;
        }
        chunkBytes = bytes;
        holdsUnchargedChunk = false;
        return true;
    }

    private void requireRunning() {
        if (scan != null) scan.checkRunning();
        try {
            budget.checkDeadline();
        } catch (QueryException ended) {
            throw failed(ended);
        }
    }

    private void growTo(long bytes) {
        if (bytes > reservedBytes + UNIT_BYTES) reserveUnits(bytes);
    }

    private void reserveUnits(long bytes) {
        long target = bytes / UNIT_BYTES * UNIT_BYTES;
        reserve(target - reservedBytes);
        reservedBytes = target;
    }

    void reserve(long bytes) {
        try {
            budget.reserve(bytes);
        } catch (QueryException refused) {
            if (refused.code() != QueryException.Code.QUERY_MEMORY_EXCEEDED) throw failed(refused);
            throw failed(
                    new QueryException(
                            refused.code(),
                            "With the values that it computes for one row, the query needs more"
                                    + " than "
                                    + budget.bytesMax()
                                    + " bytes of memory on one node.",
                            "Compute fewer or smaller values, or narrow the search."));
        }
    }

    private void release(long mark) {
        allocatedBytes = mark;
        // One spare unit keeps similar rows from reserving and releasing each time.
        if (reservedBytes > mark + UNIT_BYTES) shrinkTo(mark);
    }

    private void shrinkTo(long bytes) {
        long target = bytes / UNIT_BYTES * UNIT_BYTES;
        if (target >= reservedBytes) return;
        budget.release(reservedBytes - target);
        reservedBytes = target;
    }

    private QueryException failed(QueryException thrown) {
        failure = thrown;
        return thrown;
    }
}
