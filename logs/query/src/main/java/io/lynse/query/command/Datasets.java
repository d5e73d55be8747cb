package io.lynse.query.command;

import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Subquery;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The subqueries of a command that adds their rows to a result.
 *
 * @param rowsMax how many rows of each subquery the command uses
 */
record Datasets(List<Subquery> subqueries, long rowsMax) {
    /** Reads a subquery and its options. */
    static Datasets readOne(Arguments arguments, String... otherOptions) {
        declareOptions(arguments, otherOptions);
        return withOptions(List.of(arguments.subquery()), arguments);
    }

    /** Reads subqueries and names of streams, with or without commas. */
    static Datasets readSeveral(Arguments arguments) {
        declareOptions(arguments);
        var subqueries = new ArrayList<Subquery>();
        do {
            subqueries.add(arguments.atSubquery() ? arguments.subquery() : arguments.stream());
        } while (arguments.symbol(",") || arguments.atSubquery() || arguments.atField());
        return withOptions(subqueries, arguments);
    }

    /** In Splunk, two of these end a subsearch early. Here, it finishes or the query fails. */
    private static void declareOptions(Arguments arguments, String... others) {
        arguments.options(
                Stream.concat(Stream.of("maxout", "maxtime", "timeout"), Stream.of(others))
                        .toArray(String[]::new));
    }

    private static Datasets withOptions(List<Subquery> subqueries, Arguments arguments) {
        int rowsMax = arguments.option("maxout", 0);
        return new Datasets(List.copyOf(subqueries), rowsMax == 0 ? Long.MAX_VALUE : rowsMax);
    }

    /** Returns the columns that are known before the subqueries run. */
    List<String> columns() {
        return subqueries.stream().flatMap(each -> each.columns().stream()).distinct().toList();
    }

    /** Runs one subquery after the other while the output is open, and returns their columns. */
    List<String> runInOrder(StageContext context, RowGate output) {
        var columns = new LinkedHashSet<String>();
        for (Subquery subquery : subqueries)
            columns.addAll(output.isOpen() ? run(subquery, context, output) : subquery.columns());
        return List.copyOf(columns);
    }

    List<String> run(
            Subquery subquery, StageContext context, Predicate<Map<String, Object>> consumer) {
        var count = new AtomicLong();
        return context.run(
                subquery,
                new RowGate(row -> consumer.test(row) && count.incrementAndGet() < rowsMax));
    }
}
