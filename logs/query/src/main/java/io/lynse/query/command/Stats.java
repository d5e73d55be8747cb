package io.lynse.query.command;

import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.stage.AggregateStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import java.util.List;

/** The command {@code stats}. The names of the keys and of the aggregates are all different. */
public record Stats(List<AggregateCall> aggregates, List<String> by) implements AggregateStage {
    static List<Stage> parse(Arguments arguments) {
        Word start = arguments.here();
        List<AggregateCall> aggregates = arguments.aggregates();
        var stats = new Stats(aggregates, arguments.groups());
        arguments.requireDistinct(start, stats.by, names(aggregates));
        return stats.aggregation().hasWildcards()
                ? List.of(stats, new MatchedColumns(stats))
                : List.of(stats);
    }

    static List<String> names(List<AggregateCall> aggregates) {
        return aggregates.stream().map(AggregateCall::name).toList();
    }

    @Override
    public Aggregation aggregation() {
        return Aggregation.of(by, aggregates);
    }
}
