package io.lynse.tests.linearizability;

import io.lynse.tests.linearizability.Checker.Verdict;
import io.lynse.tests.linearizability.HistoryOperation.Outcome;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The initial state and the operations that clients observed. */
record CallHistory(MetadataState initial, List<HistoryOperation<Call, CallResult>> operations) {

    CallHistory {
        operations = List.copyOf(operations);
    }

    /**
     * Checks each object separately, which is sufficient because linearizability is local (Herlihy
     * and Wing, 1990). Reads cover all objects at once, so {@link #tornReads} checks them in
     * addition.
     *
     * @return the first verdict that is not linearizable, if there is one
     */
    Verdict<Call, CallResult> check() {
        Verdict<Call, CallResult> verdict =
                Checker.check(
                        new ControlModel(initial.control()),
                        project(
                                propose -> MetadataState.counterOf(propose.command()).isEmpty(),
                                MetadataState::control));
        for (var counter : initial.counters().entrySet()) {
            if (!(verdict instanceof Verdict.Linearizable)) return verdict;
            Long id = counter.getKey();
            verdict =
                    Checker.check(
                            new CounterModel(counter.getValue()),
                            project(
                                    propose ->
                                            MetadataState.counterOf(propose.command())
                                                    .equals(Optional.of(id)),
                                    seen -> seen.counter(id)));
        }
        return verdict;
    }

    /** Returns the operations on one object, including that object's part of every read. */
    private List<HistoryOperation<Call, CallResult>> project(
            Predicate<Call.Propose> concerns, Function<MetadataState, Object> part) {
        var found = new ArrayList<HistoryOperation<Call, CallResult>>();
        for (HistoryOperation<Call, CallResult> operation : operations) {
            switch (operation.call()) {
                case Call.Propose propose -> {
                    if (concerns.test(propose)) found.add(operation);
                }
                case Call.Read _ -> {
                    if (operation.outcome()
                            instanceof
                            Outcome.Completed<CallResult>(
                                    CallResult.Observed(MetadataState seen),
                                    _)) {
                        found.add(operation.withResult(new CallResult.Observed(part.apply(seen))));
                    }
                }
            }
        }
        return found;
    }

    /**
     * Returns two reads that each saw something newer than the other, if there are any. Such reads
     * cannot both be atomic snapshots.
     */
    Optional<List<MetadataState>> tornReads() {
        var seen = new ArrayList<MetadataState>();
        for (HistoryOperation<Call, CallResult> operation : operations) {
            if (operation.outcome()
                    instanceof
                    Outcome.Completed<CallResult>(CallResult.Observed(MetadataState state), _)) {
                seen.add(state);
            }
        }
        seen.sort((one, other) -> Arrays.compare(one.versions(), other.versions()));
        for (int i = 1; i < seen.size(); i++) {
            long[] older = seen.get(i - 1).versions();
            long[] newer = seen.get(i).versions();
            for (int part = 0; part < older.length; part++) {
                if (older[part] > newer[part]) {
                    return Optional.of(List.of(seen.get(i - 1), seen.get(i)));
                }
            }
        }
        return Optional.empty();
    }
}
