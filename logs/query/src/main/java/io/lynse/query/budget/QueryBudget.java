package io.lynse.query.budget;

import com.google.re2j.Pattern;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.query.api.QueryException;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** The memory and the time that one query may use on one node. Thread-safe. */
public final class QueryBudget implements AutoCloseable {
    private static final int OBJECT_BYTES = 48;
    private static final long BACKOFF_MILLIS = 50;

    /** Identifies the refusal in a shard's response, so all releases must use the same text. */
    private static final String CONTENTION = "Other queries are using the node's query memory.";

    private final MemoryBudget memory;
    private final MemoryBudget.Share share;
    private final Deadline deadline;
    private final QueryControl.Registration tracking;
    private final AtomicInteger subsearchThreads = new AtomicInteger();
    private final @Nullable QueryBudget parent;
    private final Set<QueryBudget> parts = ConcurrentHashMap.newKeySet();

    /** The memory of the whole query, including its parts. */
    private final AtomicLong queryBytes;

    private volatile boolean cancelled;

    private volatile boolean derivesLevel = true;

    // The state of Regexes.
    final Map<String, Pattern> patterns = new ConcurrentHashMap<>();
    final AtomicLong patternBytes = new AtomicLong();

    /**
     * @param memory the budget that all queries share
     */
    public QueryBudget(MemoryBudget memory, Deadline deadline) {
        this(memory, deadline, null);
    }

    private QueryBudget(MemoryBudget memory, Deadline deadline, @Nullable QueryBudget parent) {
        this.parent = parent;
        queryBytes = parent == null ? new AtomicLong() : parent.queryBytes;
        this.memory = memory;
        this.share = memory.share();
        this.deadline = deadline;
        tracking = deadline.control().track(share);
    }

    /**
     * Returns a budget for memory that is released together, at the latest with this budget. A
     * large part does not keep the rest of the query from using the headroom for small requests.
     */
    public QueryBudget newPart() {
        var part = new QueryBudget(memory, deadline, this);
        parts.add(part);
        return part;
    }

    /** Estimates the heap size of a value, or of a map or list of values. */
    public static long sizeOf(@Nullable Object value) {
        // Every computed value passes here, so the common cases stay small enough to be inlined.
        if (value instanceof String text) return OBJECT_BYTES + 2L * text.length();
        if (value instanceof Number || value instanceof Boolean) return OBJECT_BYTES / 2;
        return value == null ? 0 : sizeOfComposite(value);
    }

    private static long sizeOfComposite(Object value) {
        return switch (value) {
            case List<?> list -> {
                long bytes = OBJECT_BYTES;
                for (Object element : list) bytes += Long.BYTES + sizeOf(element);
                QueryWork.count(4L * list.size());
                yield bytes;
            }
            case Map<?, ?> map -> {
                long bytes = 2 * OBJECT_BYTES;
                for (Map.Entry<?, ?> entry : map.entrySet())
                    bytes += OBJECT_BYTES + sizeOf(entry.getKey()) + sizeOf(entry.getValue());
                yield bytes;
            }
            default -> OBJECT_BYTES / 2;
        };
    }

    /** Returns the error for a query that needs more than a limit allows. */
    public static QueryException exceeded(String limit) {
        return new QueryException(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "The query needs more than " + limit + ".",
                "Narrow the time range or the search, or group by fields with fewer values.");
    }

    /**
     * Reserves memory. Throws QUERY_MEMORY_EXCEEDED if this query alone exceeds the shared budget,
     * and TOO_MANY_REQUESTS if other queries hold the missing part.
     */
    public void reserve(long bytes) {
        try {
            share.grow(bytes);
        } catch (LynseException refused) {
            throw refusal(memory, heldBytes() + bytes);
        }
        queryBytes.addAndGet(bytes);
    }

    /** Returns whether a node has refused memory because other queries hold it. */
    public static boolean isContention(QueryException failure) {
        return CONTENTION.equals(failure.getMessage());
    }

    /** Pauses before a retry. Throws the refusal if the deadline leaves no time for the retry. */
    public void backOff(QueryException refusal) {
        checkDeadline();
        if (deadline.remainingMillis() < 2 * BACKOFF_MILLIS) throw refusal;
        QueryWork.releaseCore();
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BACKOFF_MILLIS));
    }

    /** Returns the part of the shared budget that no query holds. */
    public long freeBytes() {
        return Math.max(0, memory.bytesMax() - memory.usedBytes());
    }

    /** Returns the error for a query that needs this much of a budget in total, and was refused. */
    public static QueryException refusal(MemoryBudget memory, long bytes) {
        if (bytes < 0 || bytes > memory.bytesMax())
            return exceeded(memory.bytesMax() + " bytes of memory on one node");
        return new QueryException(
                QueryException.Code.TOO_MANY_REQUESTS, CONTENTION, "Retry later.");
    }

    /** Returns the size of the budget that all queries share. */
    public long bytesMax() {
        return memory.bytesMax();
    }

    /** Returns the memory that this query has reserved. */
    public long heldBytes() {
        return queryBytes.get();
    }

    public void release(long bytes) {
        share.shrink(bytes);
        queryBytes.addAndGet(-bytes);
    }

    public Deadline deadline() {
        return deadline;
    }

    /** Returns the number of threads that run subsearches of this query, for its limit. */
    public AtomicInteger subsearchThreads() {
        return subsearchThreads;
    }

    /** Makes {@code detected_level} a plain stored field, on all threads of this query. */
    public void disableDerivedLevel() {
        derivesLevel = false;
    }

    public boolean derivesLevel() {
        return parent == null ? derivesLevel : parent.derivesLevel();
    }

    /** Ends the query, also if its deadline has no control. */
    void cancel(LynseError reason) {
        cancelled = true;
        deadline.control().cancel(reason);
    }

    /** Throws QUERY_TIMEOUT if the deadline has passed, or if the query was cancelled. */
    public void checkDeadline() {
        if (cancelled || (parent != null && parent.cancelled)) throw cancelled();
        if (!deadline.passed()) return;
        // A shard can cancel a query for its memory, and the coordinator must report that reason.
        if (deadline.control().reason() instanceof LynseError.Overloaded yielded)
            throw new QueryException(
                    QueryException.Code.TOO_MANY_REQUESTS, yielded.message(), null);
        throw timeout();
    }

    /**
     * Counts one iteration of a loop as {@link QueryWork}. Checks the deadline in one of 256
     * iterations, because reading the clock is slow.
     */
    public void checkDeadline(long iteration) {
        QueryWork.count(QueryWork.ITEM_STEPS);
        if ((iteration & 0xff) == 0xff) checkDeadline();
    }

    public static QueryException timeout() {
        return new QueryException(
                QueryException.Code.QUERY_TIMEOUT,
                "The query did not finish within its time limit.",
                "Narrow the time range or the search.");
    }

    public static QueryException cancelled() {
        return new QueryException(
                QueryException.Code.QUERY_TIMEOUT, "The query was cancelled.", null);
    }

    /** Releases all memory of this budget and of its parts. */
    @Override
    public void close() {
        parts.forEach(QueryBudget::close);
        if (parent != null) parent.parts.remove(this);
        queryBytes.addAndGet(-share.bytes());
        share.close();
        tracking.close();
    }
}
