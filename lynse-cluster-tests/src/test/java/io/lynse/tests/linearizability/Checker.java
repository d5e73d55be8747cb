package io.lynse.tests.linearizability;

import io.lynse.tests.linearizability.Operation.Outcome;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a history is linearizable: whether some sequential order of its calls respects real time and gives every call the result that it got.
 *
 * <p>The search is that of Wing and Gong (Testing and Verifying Concurrent Objects, 1993) with Lowe's memoization (Testing for Linearizability, 2017), as in Porcupine and Knossos. It appends calls to the order one at a time, backtracks when none fits, and never explores the same pair of ordered calls and state twice.
 *
 * <p>A call with an unknown outcome can take effect at any point after its invocation, or never. It is tried after the completed calls, and only where it changes the state, because elsewhere it explains nothing.
 *
 * <p>The worst case is exponential in the number of concurrent and unknown calls. The search has a budget, and a history that exhausts it is reported as undecided.
 */
final class Checker<S, C, A> {

    /** The search budget. A configuration takes a few hundred bytes for a history of a thousand calls. */
    private static final int CONFIGURATIONS_MAX = 2_000_000;

    sealed interface Verdict<C, A> {

        /**
         * The history is linearizable.
         *
         * @param order a valid order of the calls that are known to have taken effect
         */
        record Linearizable<C, A>(List<Operation<C, A>> order) implements Verdict<C, A> {}

        /**
         * No valid order exists.
         *
         * @param longest the longest valid prefix that was found
         * @param stuck the call that must come next but does not fit, with its result
         */
        record Violation<C, A>(List<Operation<C, A>> longest, Operation<C, A> stuck) implements Verdict<C, A> {}

        record Undecided<C, A>(int configurations) implements Verdict<C, A> {}
    }

    private record Configuration<S>(BitSet ordered, S state) {}

    /** One position in the order: the state at that point, and the calls that may come next. */
    private static final class Place<S> {
        final S state;
        final int[] candidates;
        int tried;

        Place(S state, int[] candidates) {
            this.state = state;
            this.candidates = candidates;
        }

        int chosen() {
            return candidates[tried - 1];
        }
    }

    private final Model<S, C, A> model;
    private final List<Operation<C, A>> history; // sorted by invocation time
    private final List<Place<S>> places = new ArrayList<>();
    private final BitSet ordered = new BitSet();
    private final Set<Configuration<S>> tried = new HashSet<>();
    private int left; // completed calls that are not yet in the order

    private Checker(Model<S, C, A> model, List<Operation<C, A>> history) {
        this.model = model;
        this.history = history.stream().sorted(Comparator.comparingLong(Operation::invoked)).toList();
        this.left = (int) history.stream().filter(Checker::isAnswered).count();
    }

    static <S, C, A> Verdict<C, A> check(Model<S, C, A> model, List<Operation<C, A>> history) {
        return new Checker<>(model, history).search();
    }

    private Verdict<C, A> search() {
        places.add(new Place<>(model.initial(), candidates()));
        Verdict.@Nullable Violation<C, A> deepest = null;
        while (left > 0) {
            Place<S> here = places.getLast();
            if (here.tried == here.candidates.length) {
                if (deepest == null || deepest.longest().size() < places.size() - 1) deepest = new Verdict.Violation<>(order(), firstToReturn());
                if (places.size() == 1) return deepest;
                places.removeLast();
                remove(places.getLast().chosen());
                continue;
            }
            int call = here.candidates[here.tried++];
            S next = after(here.state, history.get(call));
            if (next == null) continue;
            put(call);
            if (!tried.add(new Configuration<>((BitSet) ordered.clone(), next))) {
                remove(call);
                continue;
            }
            if (tried.size() > CONFIGURATIONS_MAX) return new Verdict.Undecided<>(tried.size());
            places.add(new Place<>(next, candidates()));
        }
        return new Verdict.Linearizable<>(order());
    }

    /** Returns the state after the call, or null if the call cannot come next. */
    private @Nullable S after(S state, Operation<C, A> operation) {
        Model.Step<S, A> step = model.apply(state, operation.call());
        boolean fits = switch (operation.outcome()) {
            case Outcome.Answered<A>(A answer, _) -> answer.equals(step.answer());
            case Outcome.Unknown<A> _ -> !step.next().equals(state);
        };
        return fits ? step.next() : null;
    }

    private void put(int call) {
        ordered.set(call);
        if (isAnswered(history.get(call))) left--;
    }

    private void remove(int call) {
        ordered.clear(call);
        if (isAnswered(history.get(call))) left++;
    }

    /** Returns the unordered calls that were invoked before any other unordered call returned. Completed calls come first. */
    private int[] candidates() {
        long horizon = Long.MAX_VALUE;
        var begun = IntStream.builder();
        for (int call = ordered.nextClearBit(0); call < history.size() && history.get(call).invoked() <= horizon; call = ordered.nextClearBit(call + 1)) {
            begun.add(call);
            horizon = Math.min(horizon, returned(history.get(call)));
        }
        long until = horizon;
        int[] all = begun.build().filter(call -> history.get(call).invoked() <= until).toArray();
        return IntStream.concat(
                IntStream.of(all).filter(call -> isAnswered(history.get(call))),
                IntStream.of(all).filter(call -> !isAnswered(history.get(call)))).toArray();
    }

    private List<Operation<C, A>> order() {
        return places.subList(0, places.size() - 1).stream().map(place -> history.get(place.chosen())).toList();
    }

    private Operation<C, A> firstToReturn() {
        return IntStream.range(0, history.size()).filter(call -> !ordered.get(call)).mapToObj(history::get)
                .min(Comparator.comparingLong(Checker::returned)).orElseThrow();
    }

    private static boolean isAnswered(Operation<?, ?> operation) {
        return operation.outcome() instanceof Outcome.Answered;
    }

    private static long returned(Operation<?, ?> operation) {
        return operation.outcome() instanceof Outcome.Answered<?>(_, long returned) ? returned : Long.MAX_VALUE;
    }
}
