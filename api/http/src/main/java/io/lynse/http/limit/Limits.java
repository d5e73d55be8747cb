package io.lynse.http.limit;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

/**
 * The maximum counts in one request. A value of 0 disables the limit.
 *
 * @param topKMax the limit for {@code k}, {@code n}, {@code max_results} and {@code
 *     candidate_limit}
 * @param batchMax the limit for the number of vectors, queries and ids
 */
public record Limits(int topKMax, int batchMax) {

    /**
     * Checks a result count and returns it.
     *
     * @throws LynseException InvalidArgument if it is too large
     */
    public int topK(String field, int value) {
        return checked(field, value, "max_top_k", topKMax);
    }

    /**
     * Checks a batch size and returns it.
     *
     * @throws LynseException InvalidArgument if it is too large
     */
    public int batch(String field, int count) {
        return checked(field, count, "max_batch_vectors", batchMax);
    }

    private static int checked(String field, int value, String limit, int max) {
        if (max > 0 && value > max) {
            throw new LynseException(
                    new LynseError.InvalidArgument(
                            field,
                            "Invalid argument: "
                                    + field
                                    + " "
                                    + value
                                    + " exceeds server "
                                    + limit
                                    + " "
                                    + max));
        }
        return value;
    }
}
