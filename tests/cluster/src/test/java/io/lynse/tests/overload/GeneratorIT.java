package io.lynse.tests.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.api.QueryException;
import io.lynse.query.command.Commands;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.syntax.ScalarFunction;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class GeneratorIT {
    private static final List<String> QUERIES =
            IntStream.range(0, 1500)
                    .mapToObj(seed ->
                            QueryRequests.PIPE.generate("query", new SplittableRandom(seed)))
                    .toList();

    /** Every name that the queries use as a command, a function or an operator. */
    private static final Set<String> WORDS =
            QUERIES.stream()
                    .flatMap(Pattern.compile("\\W+")::splitAsStream)
                    .collect(Collectors.toSet());

    @Test
    void theQueriesUseEveryCommandThatOnlyReads() {
        assertThat(Commands.all().keySet())
                .filteredOn(name -> !WORDS.contains(name))
                .containsExactly("delete", "outputlookup", "similar");
    }

    @Test
    void theQueriesUseEveryFunction() {
        assertThat(ScalarFunction.values())
                .as("functions that overload/pipe.txt lacks")
                .filteredOn(function -> !WORDS.contains(function.name().toLowerCase(Locale.ROOT)))
                .isEmpty();
    }

    @Test
    void nearlyAllQueriesAreValid() {
        var errors = new ArrayList<String>();
        for (String query : QUERIES) {
            try {
                var _ = QueryPlanner.plan(query);
            } catch (QueryException refused) {
                errors.add(refused.getMessage());
            }
        }
        assertThat(errors).hasSizeLessThan(QUERIES.size() / 100);
    }

    @Test
    void aRequestDependsOnlyOnTheSeedAndItsNumber() {
        Set<Kind> kinds = Set.of(Kind.PIPE, Kind.LOGQL);
        var sequence = new RequestSequence(7, kinds);
        Request earlier = sequence.get(4).request();

        assertThat(sequence.get(5)).isEqualTo(new RequestSequence(7, kinds).get(5));
        assertThat(sequence.get(5).request())
                .isNotEqualTo(earlier)
                .isNotEqualTo(new RequestSequence(8, kinds).get(5).request());
    }
}
