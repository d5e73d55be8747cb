package io.lynse.tests.linearizability;

import io.lynse.metadata.Command;
import io.lynse.model.collection.CollectionId;

/** Sequential model of id allocation and of fixing the dimension, for one collection. */
record CounterModel(Counter initial) implements Model<Counter, Call, CallResult> {

    @Override
    public Step<Counter, CallResult> apply(Counter state, Call call) {
        return switch (call) {
            case Call.Read _ -> new Step<>(state, new CallResult.Observed(state));
            case Call.Propose(Command.AllocateIds(CollectionId _, long count, long atLeast)) -> {
                long first = Math.max(state.nextId(), atLeast);
                yield new Step<>(
                        new Counter(first + count, state.dimension()),
                        new CallResult.Changed(first));
            }
            case Call.Propose(Command.FixDimension(CollectionId _, int dimension)) -> {
                if (state.dimension() == dimension) yield new Step<>(state, CallResult.UNCHANGED);
                yield state.dimension() == 0
                        ? new Step<>(
                                new Counter(state.nextId(), dimension),
                                new CallResult.Changed(dimension))
                        : new Step<>(state, CallResult.REJECTED);
            }
            case Call.Propose(Command other) ->
                    throw new IllegalArgumentException("unexpected command: " + other);
        };
    }
}
