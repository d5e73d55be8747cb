package io.lynse.query.command;

import io.lynse.query.expression.CompiledExpression;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The command {@code head}. */
public record Head(int count) implements Stage {
    static final int DEFAULT_COUNT = 10;

    static List<Stage> parse(Arguments arguments) {
        arguments.options("limit", "null", "keeplast");
        if (!arguments.keyword("while") && !arguments.atSymbol('('))
            return List.of(new Head(limit(arguments, arguments.tryCount(), DEFAULT_COUNT)));
        arguments.notes().requireThirdVersion();
        Expr condition = arguments.condition();
        int limit = limit(arguments, arguments.tryCount(), -1);
        var stage =
                new While(
                        condition,
                        arguments.option("null", false),
                        arguments.option("keeplast", false));
        return limit < 0 ? List.of(stage) : List.of(stage, new Head(limit));
    }

    /** Returns the count that was read, or else the value of the option {@code limit}. */
    static int limit(Arguments arguments, @Nullable Integer count, int defaultCount) {
        Word limit = arguments.option("limit");
        if (limit == null) return count == null ? defaultCount : count;
        if (count != null) throw limit.invalid("the count is given twice", "Remove one.");
        return limit.count();
    }

    @Override
    public Collection<String> reads() {
        return List.of();
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var seen = new AtomicLong();
        return RowOperator.of(
                row -> seen.incrementAndGet() <= count && next.accept(row) && seen.get() < count,
                next::finish);
    }

    /**
     * Keeps the rows before the first one that fails the condition.
     *
     * @param acceptsNull whether a null result counts as true
     * @param keepsLast whether the row that fails is kept
     */
    record While(Expr condition, boolean acceptsNull, boolean keepsLast) implements Stage {
        @Override
        public Collection<String> reads() {
            return CompiledExpression.of(condition).fields();
        }

        @Override
        public RowOperator operator(StageContext context, RowOperator next) {
            CompiledExpression test = CompiledExpression.of(condition);
            Row row = context.newRow();
            var ended = new AtomicBoolean();
            return RowOperator.of(
                    fields -> {
                        if (ended.get()) return false;
                        row.reset(fields);
                        if (test.isTrue(row) || (acceptsNull && test.evaluate(row) == null))
                            return next.accept(fields);
                        ended.set(true);
                        if (keepsLast) next.accept(fields);
                        return false;
                    },
                    next::finish);
        }
    }
}
