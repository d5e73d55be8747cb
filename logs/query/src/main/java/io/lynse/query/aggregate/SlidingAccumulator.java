package io.lynse.query.aggregate;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/**
 * An accumulator of constant size over a sliding window, in amortized constant time per row.
 *
 * <p>This is a queue of two stacks. New rows are added to one state. When the oldest row must leave
 * and there are no older rows, each of the new rows gets the state of itself and all rows after it.
 * A result merges two states. Nothing is subtracted, so rounding errors do not accumulate.
 */
final class SlidingAccumulator implements RunningState {
    private static final int ROW_BYTES = 112;
    private static final int STATE_BYTES = 40;

    private record Input(@Nullable Object value, RowTime time) {}

    private final AggregateCall call;
    private final AccumulatorKind kind;
    private final TableMemory memory;

    /** The encoded state of each older row with the older rows after it. The oldest is first. */
    private final ArrayDeque<byte[]> older = new ArrayDeque<>(1);

    private final ArrayDeque<Input> newer = new ArrayDeque<>(1);
    private Accumulator newerState;

    SlidingAccumulator(AggregateCall call, TableMemory memory) {
        this.call = call;
        this.memory = memory;
        kind = AccumulatorKind.of(call.kind());
        newerState = newAccumulator();
    }

    /** An accumulator only holds values of the window's rows, whose memory is reserved. */
    private Accumulator newAccumulator() {
        return kind.create(TableMemory.uncounted());
    }

    @Override
    public void add(@Nullable Object value, RowTime time) {
        memory.add(ROW_BYTES + QueryBudget.sizeOf(value));
        newer.addLast(new Input(value, time));
        kind.addTo(newerState, value, time);
    }

    @Override
    public void removeOldest() {
        if (older.isEmpty()) moveNewerRows();
        memory.add(-STATE_BYTES - (long) older.removeFirst().length);
    }

    private void moveNewerRows() {
        Accumulator suffix = newAccumulator();
        var out = new ValueOutput();
        while (!newer.isEmpty()) {
            Input input = newer.removeLast();
            kind.addTo(suffix, input.value, input.time);
            suffix.write(out);
            byte[] state = out.take();
            memory.add(STATE_BYTES - ROW_BYTES - QueryBudget.sizeOf(input.value) + state.length);
            older.addFirst(state);
        }
        newerState = newAccumulator();
    }

    @Override
    public @Nullable Object result() {
        if (older.isEmpty()) return newerState.result(call);
        var out = new ValueOutput();
        newerState.write(out);
        Accumulator all = newAccumulator();
        all.merge(new ValueInput(older.getFirst()));
        all.merge(new ValueInput(out.take()));
        return all.result(call);
    }
}
