package io.lynse.tests.linearizability;

import io.lynse.tests.linearizability.Checker.Verdict;
import io.lynse.tests.linearizability.Operation.Outcome;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** The initial state and the operations that clients observed. */
record CallHistory(Whole before, List<Operation<Call, CallResult>> operations) {

    CallHistory {
        operations = List.copyOf(operations);
    }

    /**
     * Checks each object separately, which is sufficient because linearizability is local (Herlihy and Wing, 1990). Reads cover all objects at once, so {@link #tornReads} checks them in addition.
     *
     * @return the first verdict that is not linearizable, if there is one
     */
    Verdict<Call, CallResult> check() {
        Verdict<Call, CallResult> verdict = Checker.check(new ControlModel(before.control()), about(propose -> Whole.counterOf(propose.command()).isEmpty(), Whole::control));
        for (var counter : before.counters().entrySet()) {
            if (!(verdict instanceof Verdict.Linearizable)) return verdict;
            Long id = counter.getKey();
            verdict = Checker.check(new CounterModel(counter.getValue()), about(
                    propose -> Whole.counterOf(propose.command()).equals(Optional.of(id)), seen -> seen.counter(id)));
        }
        return verdict;
    }

    /** Returns the operations on one object, including that object's part of every read. */
    private List<Operation<Call, CallResult>> about(Predicate<Call.Propose> concerns, Function<Whole, Object> part) {
        var found = new ArrayList<Operation<Call, CallResult>>();
        for (Operation<Call, CallResult> operation : operations) {
            switch (operation.call()) {
                case Call.Propose propose -> {
                    if (concerns.test(propose)) found.add(operation);
                }
                case Call.Read _ -> {
                    if (operation.outcome() instanceof Outcome.Answered<CallResult>(CallResult.Saw(Whole seen), _)) found.add(operation.answering(new CallResult.Saw(part.apply(seen))));
                }
            }
        }
        return found;
    }

    /** Returns two reads that each saw something newer than the other, if there are any. Such reads cannot both be atomic snapshots. */
    Optional<List<Whole>> tornReads() {
        var seen = new ArrayList<Whole>();
        for (Operation<Call, CallResult> operation : operations) {
            if (operation.outcome() instanceof Outcome.Answered<CallResult>(CallResult.Saw(Whole whole), _)) seen.add(whole);
        }
        seen.sort((one, other) -> Arrays.compare(one.ages(), other.ages()));
        for (int i = 1; i < seen.size(); i++) {
            long[] older = seen.get(i - 1).ages();
            long[] newer = seen.get(i).ages();
            for (int part = 0; part < older.length; part++) {
                if (older[part] > newer[part]) return Optional.of(List.of(seen.get(i - 1), seen.get(i)));
            }
        }
        return Optional.empty();
    }
}
