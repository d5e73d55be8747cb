package io.lynse.streams;

import io.lynse.error.LynseException;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.streams.block.StreamView;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.streams.summary.SummaryObject;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The blocks of a replica after one log entry. A block that is not listed has expired if its first
 * sequence number is at most {@code lastSequence}.
 *
 * @param lastSequence the sequence number of the last event, even if it has expired, or 0
 */
public record StreamInventory(long lastSequence, List<InventoryBlock> blocks) {
    static final StreamInventory EMPTY = new StreamInventory(0, List.of());

    /**
     * An open or sealed block.
     *
     * @param firstSequence identifies the block within its shard group
     * @param objects the segments of a remote block; empty for a local block
     */
    public record InventoryBlock(
            String stream,
            long firstSequence,
            List<SegmentObject> objects,
            @Nullable SummaryObject summary) {}

    /**
     * Returns the blocks exactly as of the lease's LSN.
     *
     * @throws LynseException Unavailable if the streams were unavailable at that LSN
     */
    public static StreamInventory of(CheckpointLease lease) {
        if (!(lease.catalog().catalogOf(StoredCollection.RESERVED_ID)
                instanceof StreamCatalog catalog)) return EMPTY;
        StreamInventory inventory = catalog.inventory();
        if (inventory == null)
            throw StreamView.unavailable("the log streams are unavailable on this node");
        return inventory;
    }
}
