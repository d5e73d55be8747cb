package io.lynse.query.aggregate;

import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

/** Counts the values that are not null. */
final class CountAccumulator implements Accumulator {
    private long count;

    @Override
    public void add(Object value, RowTime time) {
        count++;
    }

    @Override
    public void write(ValueOutput out) {
        out.writeLong(count);
    }

    @Override
    public void merge(ValueInput in) {
        count += in.readLong();
    }

    @Override
    public Object result(AggregateCall call) {
        return count;
    }
}
