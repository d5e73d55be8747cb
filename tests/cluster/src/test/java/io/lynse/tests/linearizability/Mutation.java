package io.lynse.tests.linearizability;

import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseImage;
import io.lynse.tests.linearizability.CallResult.Changed;
import io.lynse.tests.linearizability.CallResult.Observed;
import io.lynse.tests.linearizability.HistoryOperation.Outcome;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Corrupts a linearizable history by changing a result or omitting a call. No valid order can
 * explain the mutated history, because a counter's next id only grows, by amounts with distinct
 * sums, and each lease epoch has one holder.
 */
enum Mutation {

    /** A read misses an allocation that completed before the read began. */
    STALE_READ {
        @Override
        Optional<List<HistoryOperation<Call, CallResult>>> apply(
                CallHistory history, Random random) {
            return findPair(
                            history,
                            random,
                            Mutation::isAllocation,
                            Mutation::isRead,
                            HistoryOperation::precedes)
                    .map(found -> {
                        long id = counter(found.first());
                        return withResult(
                                history,
                                found.second(),
                                readWithNextId(found.second(), id, firstId(found.first())));
                    });
        }
    },

    /** A read sees an allocation that began after the read returned. */
    READ_OF_THE_FUTURE {
        @Override
        Optional<List<HistoryOperation<Call, CallResult>>> apply(
                CallHistory history, Random random) {
            return findPair(
                            history,
                            random,
                            Mutation::isRead,
                            Mutation::isAllocation,
                            HistoryOperation::precedes)
                    .map(found -> {
                        long id = counter(found.second());
                        return withResult(
                                history,
                                found.first(),
                                readWithNextId(
                                        found.first(),
                                        id,
                                        firstId(found.second()) + count(found.second())));
                    });
        }
    },

    /** A read sees a state that never existed. */
    PHANTOM_READ {
        @Override
        Optional<List<HistoryOperation<Call, CallResult>>> apply(
                CallHistory history, Random random) {
            return findPair(
                            history,
                            random,
                            Mutation::isAllocation,
                            Mutation::isRead,
                            HistoryOperation::precedes)
                    .map(found -> {
                        long id = counter(found.first());
                        MetadataState observed = observed(found.second());
                        return withResult(
                                history,
                                found.second(),
                                readWithNextId(
                                        found.second(), id, observed.counter(id).nextId() + 1));
                    });
        }
    },

    /** Two sequential reads have their results swapped. */
    READS_SWAPPED {
        @Override
        Optional<List<HistoryOperation<Call, CallResult>>> apply(
                CallHistory history, Random random) {
            return findPair(
                            history,
                            random,
                            Mutation::isRead,
                            Mutation::isRead,
                            (first, second) ->
                                    first.precedes(second)
                                            && !observed(first)
                                                    .counters()
                                                    .equals(observed(second).counters()))
                    .map(found -> {
                        var swapped =
                                withResult(
                                        history,
                                        found.first(),
                                        new Observed(observed(found.second())));
                        return withResult(
                                new CallHistory(history.initial(), swapped),
                                found.second(),
                                new Observed(observed(found.first())));
                    });
        }
    },

    /** The same ids are allocated twice. */
    IDS_ALLOCATED_TWICE {
        @Override
        Optional<List<HistoryOperation<Call, CallResult>>> apply(
                CallHistory history, Random random) {
            return findPair(
                            history,
                            random,
                            Mutation::isAllocation,
                            Mutation::isAllocation,
                            (first, second) ->
                                    first.precedes(second) && counter(first) == counter(second))
                    .map(found ->
                            withResult(
                                    history, found.second(), new Changed(firstId(found.first()))));
        }
    },

    /**
     * A lease acquisition that succeeded, and that a read observed, is reported as rejected. The
     * call was made only once, so no call with an unknown outcome can explain the read.
     */
    APPLIED_BUT_REJECTED {
        @Override
        Optional<List<HistoryOperation<Call, CallResult>>> apply(
                CallHistory history, Random random) {
            return findPair(
                            history,
                            random,
                            acquired ->
                                    acquiredLease(acquired) && calledOnce(history, acquired.call()),
                            Mutation::isRead,
                            (acquired, read) ->
                                    result(acquired)
                                            .equals(new Changed(observed(read).control().lease())))
                    .map(found -> withResult(history, found.first(), CallResult.REJECTED));
        }

        private static boolean calledOnce(CallHistory history, Call call) {
            return history.operations().stream()
                            .filter(operation -> operation.call().equals(call))
                            .count()
                    == 1;
        }
    },

    /** Two clients both acquire the same lease epoch. */
    TWO_HOLDERS {
        @Override
        Optional<List<HistoryOperation<Call, CallResult>>> apply(
                CallHistory history, Random random) {
            return findPair(
                            history,
                            random,
                            Mutation::acquiredLease,
                            Mutation::isRejectedAcquisition,
                            (acquired, rejected) ->
                                    acquire(acquired).seen().equals(acquire(rejected).seen()))
                    .map(found ->
                            withResult(
                                    history,
                                    found.second(),
                                    new Changed(
                                            new LeaseImage(
                                                    acquire(found.second()).seen().next(),
                                                    acquire(found.second()).holder(),
                                                    0))));
        }
    },

    /** An allocation took effect although it was reported as not executed. */
    APPLIED_BUT_NOT_RECORDED {
        @Override
        Optional<List<HistoryOperation<Call, CallResult>>> apply(
                CallHistory history, Random random) {
            return findPair(
                            history,
                            random,
                            Mutation::isAllocation,
                            Mutation::isRead,
                            (allocated, read) ->
                                    observed(read).counter(counter(allocated)).nextId()
                                            == firstId(allocated) + count(allocated))
                    .map(found -> {
                        var left = new ArrayList<>(history.operations());
                        left.remove(found.first());
                        return left;
                    });
        }
    };

    private record Pair(
            HistoryOperation<Call, CallResult> first, HistoryOperation<Call, CallResult> second) {}

    /** Returns the mutated operations, or empty if the mutation does not apply to this history. */
    abstract Optional<List<HistoryOperation<Call, CallResult>>> apply(
            CallHistory history, Random random);

    private static Optional<Pair> findPair(
            CallHistory history,
            Random random,
            Predicate<HistoryOperation<Call, CallResult>> first,
            Predicate<HistoryOperation<Call, CallResult>> second,
            BiPredicate<HistoryOperation<Call, CallResult>, HistoryOperation<Call, CallResult>>
                    relation) {
        var shuffled =
                new ArrayList<>(
                        history.operations().stream()
                                .filter(operation ->
                                        operation.outcome() instanceof Outcome.Completed)
                                .toList());
        Collections.shuffle(shuffled, random);
        List<HistoryOperation<Call, CallResult>> seconds =
                shuffled.stream().filter(second).toList();
        for (HistoryOperation<Call, CallResult> one : shuffled) {
            if (!first.test(one)) continue;
            for (HistoryOperation<Call, CallResult> other : seconds) {
                if (one != other && relation.test(one, other)) {
                    return Optional.of(new Pair(one, other));
                }
            }
        }
        return Optional.empty();
    }

    private static List<HistoryOperation<Call, CallResult>> withResult(
            CallHistory history, HistoryOperation<Call, CallResult> target, CallResult result) {
        var operations = new ArrayList<>(history.operations());
        operations.set(operations.indexOf(target), target.withResult(result));
        return operations;
    }

    private static CallResult result(HistoryOperation<Call, CallResult> operation) {
        if (operation.outcome() instanceof Outcome.Completed<CallResult>(CallResult result, _)) {
            return result;
        }
        throw new IllegalArgumentException("operation did not complete: " + operation);
    }

    private static boolean isRead(HistoryOperation<Call, CallResult> operation) {
        return operation.call() instanceof Call.Read;
    }

    private static MetadataState observed(HistoryOperation<Call, CallResult> read) {
        if (result(read) instanceof Observed(MetadataState state)) return state;
        throw new IllegalArgumentException("not a read: " + read);
    }

    private static CallResult readWithNextId(
            HistoryOperation<Call, CallResult> read, long counter, long nextId) {
        MetadataState observed = observed(read);
        return new Observed(
                observed.with(counter, new Counter(nextId, observed.counter(counter).dimension())));
    }

    private static boolean isAllocation(HistoryOperation<Call, CallResult> operation) {
        return operation.call() instanceof Call.Propose(Command.AllocateIds _);
    }

    private static Command.AllocateIds allocation(HistoryOperation<Call, CallResult> operation) {
        if (operation.call() instanceof Call.Propose(Command.AllocateIds allocate)) return allocate;
        throw new IllegalArgumentException("not an allocation: " + operation);
    }

    private static long counter(HistoryOperation<Call, CallResult> operation) {
        return allocation(operation).collection().value();
    }

    private static long count(HistoryOperation<Call, CallResult> operation) {
        return allocation(operation).count();
    }

    private static long firstId(HistoryOperation<Call, CallResult> operation) {
        if (result(operation) instanceof Changed(Long first)) return first;
        throw new IllegalArgumentException("not an allocation: " + operation);
    }

    private static Command.AcquireLease acquire(HistoryOperation<Call, CallResult> operation) {
        if (operation.call() instanceof Call.Propose(Command.AcquireLease acquire)) return acquire;
        throw new IllegalArgumentException("not a lease acquisition: " + operation);
    }

    private static boolean acquiredLease(HistoryOperation<Call, CallResult> operation) {
        return operation.call() instanceof Call.Propose(Command.AcquireLease _)
                && result(operation) instanceof Changed;
    }

    private static boolean isRejectedAcquisition(HistoryOperation<Call, CallResult> operation) {
        return operation.call() instanceof Call.Propose(Command.AcquireLease _)
                && result(operation) instanceof CallResult.Rejected;
    }
}
