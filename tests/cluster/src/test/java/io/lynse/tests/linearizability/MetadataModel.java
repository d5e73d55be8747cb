package io.lynse.tests.linearizability;

import java.util.Optional;

/**
 * Models the whole state as one object, so a read sees the lease, the names and the counters
 * atomically.
 */
record MetadataModel(MetadataState initial) implements Model<MetadataState, Call, CallResult> {

    @Override
    public Step<MetadataState, CallResult> apply(MetadataState state, Call call) {
        if (!(call instanceof Call.Propose(var command))) {
            return new Step<>(state, new CallResult.Observed(state));
        }
        Optional<Long> id = MetadataState.counterOf(command);
        if (id.isEmpty()) {
            Step<ControlState, CallResult> step =
                    new ControlModel(state.control()).apply(state.control(), call);
            return new Step<>(state.with(step.next()), step.result());
        }
        Counter counter = state.counter(id.get());
        Step<Counter, CallResult> step = new CounterModel(counter).apply(counter, call);
        return new Step<>(
                step.next().equals(counter) ? state : state.with(id.get(), step.next()),
                step.result());
    }
}
