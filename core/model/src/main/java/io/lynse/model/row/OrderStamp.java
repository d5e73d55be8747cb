package io.lynse.model.row;

import java.util.Comparator;

/**
 * A row's position in insertion order. A row keeps its stamp across upserts. Head, tail, query and
 * paging use this order, both on one node and across shard groups.
 *
 * @param clock the {@link HybridClock} timestamp of the node that accepted the request
 * @param position the row's position in its request, from 0
 */
public record OrderStamp(long clock, int position) implements Comparable<OrderStamp> {

    private static final Comparator<OrderStamp> ORDER =
            Comparator.comparingLong(OrderStamp::clock).thenComparingInt(OrderStamp::position);

    @Override
    public int compareTo(OrderStamp other) {
        return ORDER.compare(this, other);
    }
}
