package io.lynse.query.syntax;

import java.util.List;

/**
 * A parsed query.
 *
 * @param sources stream names, in which {@code *} matches any text; empty if the query names none
 * @param stages the leading search, if there is one, and then the commands
 */
public record Pipeline(List<String> sources, List<Stage> stages) {
    public static final String DEFAULT_SOURCE = "main";

    public Pipeline {
        sources = List.copyOf(sources);
        stages = List.copyOf(stages);
    }

    public List<String> sourcesOrDefault() {
        return sources.isEmpty() ? List.of(DEFAULT_SOURCE) : sources;
    }
}
