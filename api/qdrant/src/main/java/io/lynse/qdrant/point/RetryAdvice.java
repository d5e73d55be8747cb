package io.lynse.qdrant.point;

import io.lynse.model.change.Presence;

import java.util.List;

/**
 * Describes how a client can finish a request that has stopped. One operation is idempotent, but a
 * batch is not: a repeated operation would see the results of the operations after it.
 */
final class RetryAdvice {
    private RetryAdvice() {}

    /**
     * Returns the state of each operation, and what to send next.
     *
     * @param completed the number of operations that are fully written
     * @param uncertain the number of following operations that may be written for some points
     */
    static String of(List<PointWrite> operations, int completed, int uncertain) {
        if (operations.size() == 1)
            return "A part of it may be written. Send it again to write the rest.";
        int next = completed + uncertain;
        String state =
                "Operations are numbered from 0. Completed: %s; possibly written in part: %s; not started: %s. "
                        .formatted(
                                range(0, completed),
                                range(completed, next),
                                range(next, operations.size()));
        if (isIdempotent(operations.subList(completed, next))) {
            return state
                    + (completed == 0 ? "Send" : "Do not repeat the whole batch. Send only")
                    + " the operations from "
                    + completed
                    + " on.";
        }
        return state
                + "Do not repeat the whole batch. Each point has all or none of its changes from"
                + " "
                + range(completed, next)
                + ". Read these points, and repeat these operations only for the unchanged points."
                + (next < operations.size()
                        ? " Then send the operations from " + next + " on."
                        : "");
    }

    /** Returns whether running the operations twice certainly equals running them once. */
    static boolean isIdempotent(List<PointWrite> operations) {
        return operations.size() <= 1
                || operations.stream().allMatch(RetryAdvice::ignoresStoredPoints);
    }

    private static boolean ignoresStoredPoints(PointWrite write) {
        return write instanceof PointWrite.Delete
                || (write instanceof PointWrite.Upsert(var rows)
                        && rows.presence() == Presence.ANY
                        && rows.where() == null);
    }

    private static String range(int from, int toExclusive) {
        if (from == toExclusive) return "none";
        return from + 1 == toExclusive
                ? "operation " + from
                : "operations " + from + " to " + (toExclusive - 1);
    }
}
