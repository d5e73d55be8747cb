package io.lynse.tests.linearizability;

import java.util.Optional;

/** Models the whole state as one object, so a read sees the lease, the names and the counters atomically. */
record WholeModel(Whole initial) implements Model<Whole, Call, CallResult> {

    @Override
    public Step<Whole, CallResult> apply(Whole state, Call call) {
        if (!(call instanceof Call.Propose(var command))) return new Step<>(state, new CallResult.Saw(state));
        Optional<Long> id = Whole.counterOf(command);
        if (id.isEmpty()) {
            Step<Control, CallResult> step = new ControlModel(state.control()).apply(state.control(), call);
            return new Step<>(state.with(step.next()), step.answer());
        }
        Counter counter = state.counter(id.get());
        Step<Counter, CallResult> step = new CounterModel(counter).apply(counter, call);
        return new Step<>(step.next().equals(counter) ? state : state.with(id.get(), step.next()), step.answer());
    }
}
