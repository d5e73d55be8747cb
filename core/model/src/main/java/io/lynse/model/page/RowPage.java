package io.lynse.model.page;

import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.row.Rows;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One page of rows, in insertion order.
 *
 * @param attachments one element per row, or empty if attachments were not requested
 * @param hasMore whether further rows follow this page
 */
public record RowPage(Rows rows, List<RowAttachments> attachments, boolean hasMore) {
    /** Returns the position after which the next page starts, or null if this is the last page. */
    public @Nullable RowCursor next() {
        if (!hasMore) return null;
        int last = rows.size() - 1;
        return new RowCursor(rows.stamps()[last], rows.ids().get(last));
    }
}
