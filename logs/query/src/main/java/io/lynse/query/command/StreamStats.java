package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.aggregate.RunningAggregates;
import io.lynse.query.aggregate.RunningAggregates.Window;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.expression.CompiledExpression;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The command {@code streamstats}, which adds the aggregates of the rows so far to each row.
 *
 * @param current whether the aggregates of a row include the row itself
 */
record StreamStats(
        List<AggregateCall> aggregates,
        List<String> by,
        Window window,
        boolean current,
        Resets resets)
        implements Stage {
    private static final Pattern RESET =
            Pattern.compile("(?i)reset_(?:before|after)\\s*+=|reset\\s++(?:before|after)\\b");
    private static final Pattern RESET_ON_CHANGE = Pattern.compile("(?i)reset\\s++onchange\\b");

    /** Splunk's manual puts only the parentheses around a condition in quotes. */
    private static final Pattern IN_QUOTED_PARENTHESES = Pattern.compile("(?s)\"\\(\".+?\"\\)\"");

    /** The conditions that empty the windows of all groups. */
    record Resets(@Nullable Expr before, @Nullable Expr after, boolean onChange) {
        static final Resets NONE = new Resets(null, null, false);
    }

    static List<Stage> parse(Arguments arguments) {
        arguments.options(
                "window", "current", "global", "time_window", "reset_on_change", "allnum");
        Resets resets = readResets(arguments, Resets.NONE);
        Word start = arguments.here();
        List<AggregateCall> aggregates = arguments.aggregates("reset");
        resets = readResets(arguments, resets);
        List<String> by = arguments.keyword("by") ? arguments.fields("reset") : List.of();
        resets = readResets(arguments, resets);
        if (arguments.option("reset_on_change", false))
            resets = new Resets(resets.before, resets.after, true);
        EventStats.check(arguments, start, aggregates, by);
        Word span = arguments.option("time_window");
        var window =
                new Window(
                        arguments.option("window", 0),
                        arguments.option("global", !arguments.command().equals("running")),
                        span == null ? null : Duration.ofNanos(span.durationNanos()));
        return List.of(
                new StreamStats(aggregates, by, window, arguments.option("current", true), resets));
    }

    private static Resets readResets(Arguments arguments, Resets known) {
        Resets resets = known;
        while (true) {
            if (arguments.tryMatch(RESET_ON_CHANGE) != null)
                resets = new Resets(resets.before, resets.after, true);
            Word name = arguments.tryMatch(RESET);
            if (name == null) return resets;
            boolean isBefore = name.text().toLowerCase(Locale.ROOT).contains("before");
            if ((isBefore ? resets.before : resets.after) != null)
                throw name.invalid("this reset is given twice", "Combine the conditions with or.");
            Expr condition = readCondition(arguments);
            resets =
                    isBefore
                            ? new Resets(condition, resets.after, resets.onChange)
                            : new Resets(resets.before, condition, resets.onChange);
        }
    }

    private static Expr readCondition(Arguments arguments) {
        if (!arguments.atSymbol('"')) return arguments.condition();
        Word enclosed = arguments.tryMatch(IN_QUOTED_PARENTHESES);
        Word word = enclosed != null ? enclosed : arguments.string();
        String text = word.text();
        if (enclosed != null) text = text.substring(3, text.length() - 3).replace("\\\"", "\"");
        try {
            var inner = new Arguments(text, arguments.notes());
            Expr condition = inner.condition();
            if (!inner.atEnd() || inner.atSymbol('|')) throw inner.unexpected();
            return condition;
        } catch (QueryException invalid) {
            throw word.invalid(
                    word.quoted() + " is not a condition",
                    "Write it without quotes, as in reset_after=(action=\"logout\").");
        }
    }

    @Override
    public Collection<String> reads() {
        var fields = new LinkedHashSet<>(Aggregation.of(by, aggregates).reads());
        if (window.span() != null) fields.add(LogEvent.TIME);
        if (resets.before != null) fields.addAll(CompiledExpression.of(resets.before).fields());
        if (resets.after != null) fields.addAll(CompiledExpression.of(resets.after).fields());
        return fields;
    }

    @Override
    public List<String> expects() {
        return Stage.super.expects().stream().filter(field -> !writes().contains(field)).toList();
    }

    @Override
    public List<String> writes() {
        return Stats.names(aggregates);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        return new Operator(this, context, next);
    }

    private static final class Operator implements RowOperator {
        private final StreamStats stage;
        private final RowOperator next;
        private final CommandMemory memory;
        private final RunningAggregates groups;
        private final @Nullable CompiledExpression resetBefore;
        private final @Nullable CompiledExpression resetAfter;
        private final Row row;
        private List<List<Object>> previousKeys = List.of();
        private @Nullable Instant previousTime;

        /** The sign of the changes of time so far. */
        private int direction;

        Operator(StreamStats stage, StageContext context, RowOperator next) {
            this.stage = stage;
            this.next = next;
            row = context.newRow();
            memory =
                    new CommandMemory(
                            context.budget(),
                            "streamstats",
                            "Use a smaller window, group by fields with fewer values, or narrow"
                                    + " the time range or the search.");
            groups = new RunningAggregates(stage.aggregates, stage.by, stage.window, memory);
            resetBefore = compile(stage.resets.before);
            resetAfter = compile(stage.resets.after);
        }

        private static @Nullable CompiledExpression compile(@Nullable Expr condition) {
            return condition == null ? null : CompiledExpression.of(condition);
        }

        @Override
        public boolean accept(Map<String, Object> fields) {
            memory.checkDeadline();
            List<List<Object>> keys = groups.keysOf(row.reset(fields));
            if (stage.resets.onChange && !keys.isEmpty()) {
                if (!keys.equals(previousKeys)) groups.clear();
                previousKeys = keys;
            }
            if (resetBefore != null && resetBefore.isTrue(row)) groups.clear();
            if (stage.window.span() != null) groups.advanceTo(orderedTime());
            if (stage.current) groups.add(row, keys);
            groups.writeResults(keys, fields);
            if (!stage.current) groups.add(row, keys);
            if (resetAfter != null && resetAfter.isTrue(row.reset(fields))) groups.clear();
            return next.accept(fields);
        }

        private Instant orderedTime() {
            Instant time = Values.time(row.get(LogEvent.TIME));
            if (time == null) throw unsuitable("a row has no _time", "Keep the field _time.");
            int change = previousTime == null ? 0 : Integer.signum(time.compareTo(previousTime));
            if (change * direction < 0)
                throw unsuitable("the rows are not in order of _time", "Add sort _time before it.");
            if (change != 0) direction = change;
            previousTime = time;
            return time;
        }

        private static QueryException unsuitable(String reason, String suggestion) {
            return new QueryException(
                    QueryException.Code.INVALID_QUERY,
                    "The command streamstats cannot apply time_window, because " + reason + ".",
                    suggestion);
        }

        @Override
        public void finish() {
            groups.clear();
            next.finish();
        }
    }
}
