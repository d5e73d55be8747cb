package io.lynse.model.page;

import org.jspecify.annotations.Nullable;

/**
 * Requests the first rows of a set that follow a position in insertion order.
 *
 * @param after the position of the previous page's last row, or null for the first page
 * @param limit the maximum number of rows, at least 1
 */
public record PageRequest(
        RowScope scope,
        @Nullable RowCursor after,
        int limit,
        boolean withVectors,
        boolean withFields,
        boolean withAttachments) {
    public PageRequest {
        if (limit < 1) throw new IllegalArgumentException("limit must be at least 1: " + limit);
    }
}
