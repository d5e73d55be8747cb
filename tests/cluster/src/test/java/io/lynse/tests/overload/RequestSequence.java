package io.lynse.tests.overload;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The requests of a run. Each depends only on the seed and its number. Thread-safe. */
final class RequestSequence {
    private static final int DISCONNECT_PERCENT = 25;

    /**
     * A request of the sequence.
     *
     * @param disconnectAfter how long the client waits, or null if it waits for the response
     */
    record Numbered(int number, Kind kind, Request request, @Nullable Duration disconnectAfter) {
        private static final int PRINTED_CHARS_MAX = 1500;

        @Override
        public String toString() {
            String text = request.description();
            return "request %d (%s, %d bytes%s): %s"
                    .formatted(
                            number,
                            kind,
                            request.body().size(),
                            disconnectAfter == null
                                    ? ""
                                    : ", disconnects after " + disconnectAfter.toMillis() + " ms",
                            text.length() > PRINTED_CHARS_MAX
                                    ? text.substring(0, PRINTED_CHARS_MAX) + "..."
                                    : text);
        }
    }

    private final long seed;
    private final List<Request> recipes;
    private final List<Kind> cycle = new ArrayList<>();

    RequestSequence(long seed, Set<Kind> kinds) {
        this.seed = seed;
        recipes = kinds.contains(Kind.RECIPE) ? Recipes.opening() : List.of();
        // A shuffled cycle gives every kind its share, also in a short run.
        for (Kind kind : EnumSet.copyOf(kinds))
            cycle.addAll(Collections.nCopies(kind.weight, kind));
        Collections.shuffle(cycle, new SplittableRandom(seed));
    }

    Numbered get(int number) {
        if (number < recipes.size()) {
            Request recipe = recipes.get(number);
            boolean abandoned = number >= recipes.size() - Recipes.ABANDONED_QUERIES;
            return new Numbered(
                    number, Kind.RECIPE, recipe, abandoned ? Recipes.ABANDONED_AFTER : null);
        }
        RandomGenerator random = new SplittableRandom(seed + number * 1_000_003L).split();
        Kind kind = cycle.get(number % cycle.size());
        Request request = kind.generator.apply(random);
        boolean disconnects = random.nextInt(100) < DISCONNECT_PERCENT;
        return new Numbered(
                number,
                kind,
                request,
                disconnects ? Duration.ofMillis(Grammar.logUniform(20, 3000, random)) : null);
    }
}
