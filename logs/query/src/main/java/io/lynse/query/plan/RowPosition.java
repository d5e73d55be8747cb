package io.lynse.query.plan;

import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The position of a row in a {@link RowOrder}. It is unique within a shard, and equal on all
 * members of the shard's group, so it serves as the cursor of a paged scan.
 *
 * @param keys the values of the sort keys
 * @param rank the stored time of the event, or its sequence number in {@link RowOrder#ARRIVAL}
 */
public record RowPosition(List<@Nullable Object> keys, long rank, long sequence) {
    public static RowPosition read(ValueInput in) {
        return new RowPosition(in.readValues(), in.readLong(), in.readLong());
    }

    public void write(ValueOutput out) {
        out.writeValues(keys).writeLong(rank).writeLong(sequence);
    }
}
