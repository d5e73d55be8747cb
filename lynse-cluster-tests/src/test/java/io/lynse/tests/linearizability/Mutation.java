package io.lynse.tests.linearizability;

import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseImage;
import io.lynse.tests.linearizability.CallResult.Changed;
import io.lynse.tests.linearizability.CallResult.Saw;
import io.lynse.tests.linearizability.Operation.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Corrupts a linearizable history by changing a result or omitting a call. No valid order can explain the mutated history, because a counter's next id only grows, by amounts with distinct sums, and each lease epoch has one holder. */
enum Mutation {

    /** A read misses an allocation that completed before the read began. */
    STALE_READ {
        @Override
        Optional<List<Operation<Call, CallResult>>> apply(CallHistory history, Random random) {
            return pair(history, random, Mutation::isAllocation, Mutation::isRead, Operation::precedes).map(found -> {
                long id = counter(found.first());
                return replaced(history, found.second(), seen(found.second(), id, firstId(found.first())));
            });
        }
    },

    /** A read sees an allocation that began after the read returned. */
    READ_OF_THE_FUTURE {
        @Override
        Optional<List<Operation<Call, CallResult>>> apply(CallHistory history, Random random) {
            return pair(history, random, Mutation::isRead, Mutation::isAllocation, Operation::precedes).map(found -> {
                long id = counter(found.second());
                return replaced(history, found.first(), seen(found.first(), id, firstId(found.second()) + count(found.second())));
            });
        }
    },

    /** A read sees a state that never existed. */
    PHANTOM_READ {
        @Override
        Optional<List<Operation<Call, CallResult>>> apply(CallHistory history, Random random) {
            return pair(history, random, Mutation::isAllocation, Mutation::isRead, Operation::precedes).map(found -> {
                long id = counter(found.first());
                Whole saw = saw(found.second());
                return replaced(history, found.second(), seen(found.second(), id, saw.counter(id).nextId() + 1));
            });
        }
    },

    /** Two sequential reads have their results swapped. */
    READS_SWAPPED {
        @Override
        Optional<List<Operation<Call, CallResult>>> apply(CallHistory history, Random random) {
            return pair(history, random, Mutation::isRead, Mutation::isRead, (first, second) -> first.precedes(second)
                    && !saw(first).counters().equals(saw(second).counters())).map(found -> {
                        var swapped = replaced(history, found.first(), new Saw(saw(found.second())));
                        return replaced(new CallHistory(history.before(), swapped), found.second(), new Saw(saw(found.first())));
                    });
        }
    },

    /** The same ids are allocated twice. */
    IDS_GIVEN_TWICE {
        @Override
        Optional<List<Operation<Call, CallResult>>> apply(CallHistory history, Random random) {
            return pair(history, random, Mutation::isAllocation, Mutation::isAllocation, (first, second) -> first.precedes(second) && counter(first) == counter(second))
                    .map(found -> replaced(history, found.second(), new Changed(firstId(found.first()))));
        }
    },

    /** A lease acquisition that succeeded, and that a read observed, is reported as rejected. The call was made only once, so no call with an unknown outcome can explain the read. */
    REFUSED_THOUGH_DONE {
        @Override
        Optional<List<Operation<Call, CallResult>>> apply(CallHistory history, Random random) {
            return pair(history, random, took -> tookLease(took) && once(history, took.call()), Mutation::isRead, (took, read) ->
                    answer(took).equals(new Changed(saw(read).control().lease()))).map(found -> replaced(history, found.first(), CallResult.REFUSED));
        }

        private static boolean once(CallHistory history, Call call) {
            return history.operations().stream().filter(operation -> operation.call().equals(call)).count() == 1;
        }
    },

    /** Two clients both acquire the same lease epoch. */
    TWO_HOLDERS {
        @Override
        Optional<List<Operation<Call, CallResult>>> apply(CallHistory history, Random random) {
            return pair(history, random, Mutation::tookLease, Mutation::wasRefusedLease, (took, refused) -> acquire(took).seen().equals(acquire(refused).seen()))
                    .map(found -> replaced(history, found.second(), new Changed(
                            new LeaseImage(acquire(found.second()).seen().next(), acquire(found.second()).holder(), 0))));
        }
    },

    /** An allocation took effect although it was reported as not executed. */
    DONE_THOUGH_DENIED {
        @Override
        Optional<List<Operation<Call, CallResult>>> apply(CallHistory history, Random random) {
            return pair(history, random, Mutation::isAllocation, Mutation::isRead, (given, read) ->
                    saw(read).counter(counter(given)).nextId() == firstId(given) + count(given)).map(found -> {
                var left = new ArrayList<>(history.operations());
                left.remove(found.first());
                return left;
            });
        }
    };

    private record Pair(Operation<Call, CallResult> first, Operation<Call, CallResult> second) {}

    /** Returns the mutated operations, or empty if the mutation does not apply to this history. */
    abstract Optional<List<Operation<Call, CallResult>>> apply(CallHistory history, Random random);

    private static Optional<Pair> pair(
            CallHistory history, Random random, Predicate<Operation<Call, CallResult>> first, Predicate<Operation<Call, CallResult>> second,
            BiPredicate<Operation<Call, CallResult>, Operation<Call, CallResult>> both) {
        var shuffled = new ArrayList<>(history.operations().stream().filter(operation -> operation.outcome() instanceof Outcome.Answered).toList());
        Collections.shuffle(shuffled, random);
        List<Operation<Call, CallResult>> seconds = shuffled.stream().filter(second).toList();
        for (Operation<Call, CallResult> one : shuffled) {
            if (!first.test(one)) continue;
            for (Operation<Call, CallResult> other : seconds) {
                if (one != other && both.test(one, other)) return Optional.of(new Pair(one, other));
            }
        }
        return Optional.empty();
    }

    private static List<Operation<Call, CallResult>> replaced(CallHistory history, Operation<Call, CallResult> wrong, CallResult answer) {
        var operations = new ArrayList<>(history.operations());
        operations.set(operations.indexOf(wrong), wrong.answering(answer));
        return operations;
    }

    private static CallResult answer(Operation<Call, CallResult> operation) {
        if (operation.outcome() instanceof Outcome.Answered<CallResult>(CallResult answer, _)) return answer;
        throw new IllegalArgumentException("operation did not complete: " + operation);
    }

    private static boolean isRead(Operation<Call, CallResult> operation) {
        return operation.call() instanceof Call.Read;
    }

    private static Whole saw(Operation<Call, CallResult> read) {
        if (answer(read) instanceof Saw(Whole state)) return state;
        throw new IllegalArgumentException("not a read: " + read);
    }

    private static CallResult seen(Operation<Call, CallResult> read, long counter, long nextId) {
        Whole saw = saw(read);
        return new Saw(saw.with(counter, new Counter(nextId, saw.counter(counter).dimension())));
    }

    private static boolean isAllocation(Operation<Call, CallResult> operation) {
        return operation.call() instanceof Call.Propose(Command.AllocateIds _);
    }

    private static Command.AllocateIds allocation(Operation<Call, CallResult> operation) {
        if (operation.call() instanceof Call.Propose(Command.AllocateIds allocate)) return allocate;
        throw new IllegalArgumentException("not an allocation: " + operation);
    }

    private static long counter(Operation<Call, CallResult> operation) {
        return allocation(operation).collection().value();
    }

    private static long count(Operation<Call, CallResult> operation) {
        return allocation(operation).count();
    }

    private static long firstId(Operation<Call, CallResult> operation) {
        if (answer(operation) instanceof Changed(Long first)) return first;
        throw new IllegalArgumentException("not an allocation: " + operation);
    }

    private static Command.AcquireLease acquire(Operation<Call, CallResult> operation) {
        if (operation.call() instanceof Call.Propose(Command.AcquireLease acquire)) return acquire;
        throw new IllegalArgumentException("not a lease acquisition: " + operation);
    }

    private static boolean tookLease(Operation<Call, CallResult> operation) {
        return operation.call() instanceof Call.Propose(Command.AcquireLease _) && answer(operation) instanceof Changed;
    }

    private static boolean wasRefusedLease(Operation<Call, CallResult> operation) {
        return operation.call() instanceof Call.Propose(Command.AcquireLease _) && answer(operation) instanceof CallResult.Refused;
    }
}
