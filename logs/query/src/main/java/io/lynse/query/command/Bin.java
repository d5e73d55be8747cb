package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.expression.Buckets;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Span;
import io.lynse.query.syntax.Spans;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** The command {@code bin}, which rounds a time or a number down to the start of its bucket. */
public record Bin(String field, Span span, String target) implements RowStage {
    static List<Stage> parse(Arguments arguments) {
        arguments.options("span", "aligntime", "bins", "minspan");
        String field = arguments.field();
        String target = arguments.alias(field);
        return List.of(new Bin(field, Spans.of(arguments, field), target));
    }

    boolean roundsEventTime() {
        return field.equals(LogEvent.TIME) && target.equals(field);
    }

    @Override
    public Collection<String> reads() {
        return List.of(field);
    }

    @Override
    public List<String> writes() {
        return List.of(target);
    }

    @Override
    public Predicate<Row> compile() {
        return RowStage.changing(row -> row.set(target, Buckets.start(row.get(field), span)));
    }
}
