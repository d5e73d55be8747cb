package io.lynse.query.syntax;

import com.google.re2j.Pattern;

import java.util.List;
import java.util.Locale;

/** One command of a pipeline. Field names are as written, so they can be aliases. */
public sealed interface Stage {
    /** Returns the name of the command, in lower case. */
    default String command() {
        if (this instanceof Top top && top.rare()) return "rare";
        return getClass().getSimpleName().toLowerCase(Locale.ROOT);
    }

    /** Returns the fields that the command sets, except those whose names depend on the data. */
    default List<String> createdFields() {
        return switch (this) {
            case Eval eval -> eval.assignments().stream().map(Assignment::field).toList();
            case Bin bin -> List.of(bin.target());
            case Rename rename -> List.of(rename.to());
            case FillNull fill -> fill.fields();
            case Rex rex -> List.copyOf(Pattern.compile(rex.regex()).namedGroups().keySet());
            case Stats stats -> stats.aggregates().stream().map(AggregateCall::name).toList();
            case Timechart chart -> chart.aggregates().stream().map(AggregateCall::name).toList();
            case Top _ -> List.of("count", "percent");
            case Filtering _, Table _, Fields _, Parse _, Sort _, Head _, Tail _, Dedup _ ->
                    List.of();
        };
    }

    /** A command whose output for a row does not depend on other rows. */
    sealed interface RowWise extends Stage {}

    /** A command that only drops rows. */
    sealed interface Filtering extends RowWise {}

    record Search(SearchCondition condition) implements Filtering {}

    record Where(Expr condition) implements Filtering {}

    /** Each assignment sees the results of the assignments before it. */
    record Eval(List<Assignment> assignments) implements RowWise {}

    record Assignment(String field, Expr value) {}

    record Bin(String field, long spanNanos, String target) implements RowWise {}

    record Table(List<String> fields) implements RowWise {}

    record Fields(boolean remove, List<String> fields) implements RowWise {}

    record Rename(String from, String to) implements RowWise {}

    record FillNull(Object value, List<String> fields) implements RowWise {}

    record Rex(String field, String regex) implements RowWise {}

    /**
     * Extracts fields from the text of a field.
     *
     * @param prefix empty, or the text to put before each name, including the dot
     */
    record Parse(Format format, String field, String prefix) implements RowWise {
        public enum Format {
            JSON,
            LOGFMT,
            COMBINED
        }
    }

    /** The names of the group keys and of the aggregates are all different. */
    record Stats(List<AggregateCall> aggregates, List<String> by) implements Stage {}

    /**
     * The group keys and the aggregates have different names, and none is {@code _time}.
     *
     * @param offsetNanos how long after a multiple of the span each bucket starts; less than the
     *     span
     */
    record Timechart(
            long spanNanos, long offsetNanos, List<AggregateCall> aggregates, List<String> by)
            implements Stage {}

    record Top(boolean rare, int count, String field, List<String> by) implements Stage {}

    record Sort(List<SortKey> keys) implements Stage {}

    record SortKey(String field, boolean descending) {}

    record Head(int count) implements Stage {}

    record Tail(int count) implements Stage {}

    record Dedup(List<String> fields) implements Stage {}
}
