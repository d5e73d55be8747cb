package io.lynse.query.budget;

import io.lynse.query.api.QueryException;

/**
 * The part of a query's budget that one command holds. Not thread-safe.
 *
 * <p>A command that keeps rows grows until it is refused. It is therefore refused when its query
 * holds three quarters of the node's budget, so that other queries can run until it fails.
 */
public final class CommandMemory {
    private final QueryBudget budget;
    private final String command;
    private final String advice;
    private long heldBytes;
    private long steps;

    /**
     * @param advice what the user can change if the command needs too much memory
     */
    public CommandMemory(QueryBudget budget, String command, String advice) {
        this.budget = budget;
        this.command = command;
        this.advice = advice;
    }

    /** Reserves memory, or throws an error that names the command. */
    public void reserve(long bytes) {
        long bytesMax = budget.bytesMax() - budget.bytesMax() / 4;
        if (bytes > bytesMax - budget.heldBytes()) {
            throw new QueryException(
                    QueryException.Code.QUERY_MEMORY_EXCEEDED,
                    "The command %s needs more than the %d bytes of memory that one query may hold."
                            .formatted(command, bytesMax),
                    advice);
        }
        try {
            budget.reserve(bytes);
        } catch (QueryException refused) {
            throw new QueryException(
                    refused.code(),
                    "The command %s needs memory that other queries are using.".formatted(command),
                    "Retry later. " + advice);
        }
        heldBytes += bytes;
    }

    public void release(long bytes) {
        budget.release(bytes);
        heldBytes -= bytes;
    }

    public void releaseAll() {
        release(heldBytes);
    }

    /** Counts one iteration of a loop, and checks the deadline in some of them. */
    public void checkDeadline() {
        budget.checkDeadline(steps++);
    }
}
