package io.lynse.query.command;

import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.QueryNotes;
import io.lynse.query.syntax.Subquery;

import java.util.List;
import java.util.Map;

/**
 * A parsed query.
 *
 * @param pipelines the main pipeline and the subqueries, by their {@link Subquery#position}
 * @param doubts the parts of the text that have another meaning in other query languages
 * @param version the first version of the language that gives the text this meaning: 1 for that of
 *     release 0.2.0
 * @param usesNow whether the stages depend on the start of the query
 */
public record ParsedQuery(
        Map<Integer, Pipeline> pipelines,
        List<QueryNotes.Doubt> doubts,
        int version,
        boolean usesNow) {
    public Pipeline pipeline(int position) {
        Pipeline pipeline = pipelines.get(position);
        if (pipeline == null) throw new IllegalArgumentException("no pipeline at " + position);
        return pipeline;
    }

    public Pipeline main() {
        return pipeline(Subquery.MAIN);
    }

    /** Returns the stages of the main pipeline. */
    public List<Stage> stages() {
        return main().stages();
    }
}
