package io.lynse.query.command;

import io.lynse.query.expression.CompiledExpression;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.transform.ChunkFilter;

import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** The command {@code where}. */
public record Where(Expr condition) implements Filter {
    static List<Stage> parse(Arguments arguments) {
        return List.of(new Where(arguments.condition()));
    }

    @Override
    public Collection<String> reads() {
        return CompiledExpression.of(condition).fields();
    }

    @Override
    public Predicate<Row> compile() {
        return CompiledExpression.of(condition)::isTrue;
    }

    @Override
    public ChunkFilter chunkFilter() {
        return ChunkFilter.of(condition);
    }
}
