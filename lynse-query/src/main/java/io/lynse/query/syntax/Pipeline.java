package io.lynse.query.syntax;

import io.lynse.query.api.QueryHint;

import java.util.List;

/**
 * A parsed query.
 *
 * @param sources stream names, in which {@code *} matches any text; empty if the query names none
 * @param stages the leading search, if there is one, and then the commands
 * @param timeBounds the bounds in the text, all of which apply
 * @param doubts the parts of the text that have another meaning in other query languages
 * @param version the first version of the language that gives the text this meaning: 1 for that of
 *     release 0.2.0, otherwise 2
 */
public record Pipeline(
        List<String> sources,
        List<Stage> stages,
        List<TimeBound> timeBounds,
        List<Doubt> doubts,
        int version) {
    public static final String DEFAULT_SOURCE = "main";

    /**
     * An inclusive start or an exclusive end of the time range.
     *
     * @param position in the text, in code points from 1
     */
    public record TimeBound(boolean isStart, TimeExpression time, int position) {}

    /**
     * A hint about the text.
     *
     * @param evenWithRows whether a result with rows can also be a sign of the misunderstanding
     */
    public record Doubt(QueryHint hint, boolean evenWithRows) {}

    public Pipeline {
        sources = List.copyOf(sources);
        stages = List.copyOf(stages);
        timeBounds = List.copyOf(timeBounds);
        doubts = List.copyOf(doubts);
    }

    public List<String> sourcesOrDefault() {
        return sources.isEmpty() ? List.of(DEFAULT_SOURCE) : sources;
    }
}
