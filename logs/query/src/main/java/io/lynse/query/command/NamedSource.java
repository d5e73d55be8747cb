package io.lynse.query.command;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.stage.SourceStage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Subquery;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The source {@code from $name}. */
record NamedSource(Subquery subquery) implements SourceStage {
    @Override
    public List<String> writes() {
        return subquery.columns();
    }

    @Override
    public boolean mayWrite(String field) {
        return true;
    }

    @Override
    public QueryOutcome.Type typeAfter(QueryOutcome.Type input) {
        return subquery.type();
    }

    @Override
    public void generate(StageContext context, Predicate<Map<String, Object>> consumer) {
        context.declareColumns(context.run(subquery, consumer));
    }
}
