package io.lynse.tests.linearizability;

import io.lynse.tests.linearizability.HistoryOperation.Outcome;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Checks whether a history is linearizable: whether some sequential order of its calls respects
 * real time and gives every call the result that it got.
 *
 * <p>The search is that of Wing and Gong (Testing and Verifying Concurrent Objects, 1993) with
 * Lowe's memoization (Testing for Linearizability, 2017), as in Porcupine and Knossos. It appends
 * calls to the order one at a time, backtracks when none fits, and never explores the same pair of
 * ordered calls and state twice.
 *
 * <p>A call with an unknown outcome can take effect at any point after its invocation, or never. It
 * is tried after the completed calls, and only where it changes the state, because elsewhere it
 * explains nothing.
 *
 * <p>The worst case is exponential in the number of concurrent and unknown calls. The search has a
 * budget, and a history that exhausts it is reported as undecided.
 */
final class Checker<S, C, A> {

    /**
     * The search budget. A configuration takes a few hundred bytes for a history of a thousand
     * calls.
     */
    private static final int CONFIGURATIONS_MAX = 2_000_000;

    sealed interface Verdict<C, A> {

        /**
         * The history is linearizable.
         *
         * @param order a valid order of the calls that are known to have taken effect
         */
        record Linearizable<C, A>(List<HistoryOperation<C, A>> order) implements Verdict<C, A> {}

        /**
         * No valid order exists.
         *
         * @param longest the longest valid prefix that was found
         * @param stuck the call that must come next but does not fit, with its result
         */
        record Violation<C, A>(List<HistoryOperation<C, A>> longest, HistoryOperation<C, A> stuck)
                implements Verdict<C, A> {}

        record Undecided<C, A>(int configurations) implements Verdict<C, A> {}
    }

    private record Configuration<S>(BitSet ordered, S state) {}

    /** One position in the order: the state at that point, and the calls that may come next. */
    private static final class Frame<S> {
        final S state;
        final int[] candidates;
        int tried;

        Frame(S state, int[] candidates) {
            this.state = state;
            this.candidates = candidates;
        }

        int chosen() {
            return candidates[tried - 1];
        }
    }

    private final Model<S, C, A> model;
    private final List<HistoryOperation<C, A>> history; // sorted by invocation time
    private final List<Frame<S>> stack = new ArrayList<>();
    private final BitSet ordered = new BitSet();
    private final Set<Configuration<S>> visited = new HashSet<>();
    private int remaining; // completed calls that are not yet in the order

    private Checker(Model<S, C, A> model, List<HistoryOperation<C, A>> history) {
        this.model = model;
        this.history =
                history.stream()
                        .sorted(Comparator.comparingLong(HistoryOperation::invoked))
                        .toList();
        this.remaining = (int) history.stream().filter(Checker::isCompleted).count();
    }

    static <S, C, A> Verdict<C, A> check(
            Model<S, C, A> model, List<HistoryOperation<C, A>> history) {
        return new Checker<>(model, history).search();
    }

    private Verdict<C, A> search() {
        stack.add(new Frame<>(model.initial(), candidates()));
        Verdict.@Nullable Violation<C, A> deepest = null;
        while (remaining > 0) {
            Frame<S> current = stack.getLast();
            if (current.tried == current.candidates.length) {
                if (deepest == null || deepest.longest().size() < stack.size() - 1) {
                    deepest = new Verdict.Violation<>(order(), firstToReturn());
                }
                if (stack.size() == 1) return deepest;
                stack.removeLast();
                removeFromOrder(stack.getLast().chosen());
                continue;
            }
            int call = current.candidates[current.tried++];
            S next = tryApply(current.state, history.get(call));
            if (next == null) continue;
            addToOrder(call);
            if (!visited.add(new Configuration<>((BitSet) ordered.clone(), next))) {
                removeFromOrder(call);
                continue;
            }
            if (visited.size() > CONFIGURATIONS_MAX) return new Verdict.Undecided<>(visited.size());
            stack.add(new Frame<>(next, candidates()));
        }
        return new Verdict.Linearizable<>(order());
    }

    /** Returns the state after the call, or null if the call cannot come next. */
    private @Nullable S tryApply(S state, HistoryOperation<C, A> operation) {
        Model.Step<S, A> step = model.apply(state, operation.call());
        boolean fits =
                switch (operation.outcome()) {
                    case Outcome.Completed<A>(A result, _) -> result.equals(step.result());
                    case Outcome.Unknown<A> _ -> !step.next().equals(state);
                };
        return fits ? step.next() : null;
    }

    private void addToOrder(int call) {
        ordered.set(call);
        if (isCompleted(history.get(call))) remaining--;
    }

    private void removeFromOrder(int call) {
        ordered.clear(call);
        if (isCompleted(history.get(call))) remaining++;
    }

    /**
     * Returns the unordered calls that were invoked before any other unordered call returned.
     * Completed calls come first.
     */
    private int[] candidates() {
        long horizon = Long.MAX_VALUE;
        var invoked = IntStream.builder();
        for (int call = ordered.nextClearBit(0);
                call < history.size() && history.get(call).invoked() <= horizon;
                call = ordered.nextClearBit(call + 1)) {
            invoked.add(call);
            horizon = Math.min(horizon, returned(history.get(call)));
        }
        long until = horizon;
        int[] all = invoked.build().filter(call -> history.get(call).invoked() <= until).toArray();
        return IntStream.concat(
                        IntStream.of(all).filter(call -> isCompleted(history.get(call))),
                        IntStream.of(all).filter(call -> !isCompleted(history.get(call))))
                .toArray();
    }

    private List<HistoryOperation<C, A>> order() {
        return stack.subList(0, stack.size() - 1).stream()
                .map(frame -> history.get(frame.chosen()))
                .toList();
    }

    private HistoryOperation<C, A> firstToReturn() {
        return IntStream.range(0, history.size())
                .filter(call -> !ordered.get(call))
                .mapToObj(history::get)
                .min(Comparator.comparingLong(Checker::returned))
                .orElseThrow();
    }

    private static boolean isCompleted(HistoryOperation<?, ?> operation) {
        return operation.outcome() instanceof Outcome.Completed;
    }

    private static long returned(HistoryOperation<?, ?> operation) {
        return operation.outcome() instanceof Outcome.Completed<?>(_, long returned)
                ? returned
                : Long.MAX_VALUE;
    }
}
