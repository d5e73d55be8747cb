package io.lynse.query.command;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.expression.Row;
import io.lynse.query.pattern.LineMask;
import io.lynse.query.pattern.PatternMiner;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Splunk's command {@code cluster}. Its clusters are the groups of {@code patterns}.
 *
 * @param countField null if the result has no counts
 * @param keepsAll whether the stage labels every row. Otherwise it follows {@link MaskCounts}.
 */
record Cluster(
        String field,
        double similarity,
        String labelField,
        @Nullable String countField,
        boolean keepsAll)
        implements Stage {
    private static final int ROW_BYTES = 96;

    private record MaskedRow(Map<String, Object> fields, @Nullable String mask) {}

    static List<Stage> parse(Arguments arguments) {
        Word start = arguments.here();
        arguments.options(
                "field",
                "t",
                "showcount",
                "countfield",
                "labelfield",
                "labelonly",
                "match",
                "delims");
        Word match = arguments.option("match");
        if (match != null && !match.text().equalsIgnoreCase("termlist"))
            throw match.invalid(
                    "cluster supports only match=termlist",
                    "Remove the option match. Lines are compared word by word, in order.");
        Word delimiters = arguments.option("delims");
        if (delimiters != null)
            throw delimiters.invalid(
                    "the option delims is not supported",
                    "Remove it, or replace the delimiters with spaces in an eval command.");
        String labelField = name(arguments.option("labelfield"), "cluster_label");
        String countField =
                arguments.option("showcount", true)
                        ? name(arguments.option("countfield"), "cluster_count")
                        : null;
        var cluster =
                new Cluster(
                        Patterns.field(arguments),
                        Patterns.similarity(arguments.option("t")),
                        labelField,
                        countField,
                        arguments.option("labelonly", false));
        arguments.requireDistinct(start, cluster.writes(), List.of());
        return cluster.keepsAll
                ? List.of(cluster)
                : MaskCounts.stages(cluster.field, true, MaskCounts.Split.NONE, cluster);
    }

    private static String name(@Nullable Word option, String defaultName) {
        return option == null ? defaultName : option.field();
    }

    @Override
    public Collection<String> reads() {
        return List.of(field);
    }

    @Override
    public List<String> writes() {
        return countField == null ? List.of(labelField) : List.of(countField, labelField);
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        return keepsAll
                ? labelAll(context.budget(), context.newRow(), next)
                : labelExamples(context.budget(), next);
    }

    private RowOperator labelExamples(QueryBudget budget, RowOperator next) {
        var masks = new MaskCounts(budget);
        return RowOperator.of(
                masks::add,
                () -> {
                    List<PatternMiner.Pattern> patterns = masks.mine(similarity);
                    for (int i = 0; i < patterns.size(); i++) {
                        budget.checkDeadline(i);
                        if (!next.accept(
                                labelled(masks.exampleOf(patterns.get(i)).fields(), patterns, i)))
                            break;
                    }
                    next.finish();
                });
    }

    private RowOperator labelAll(QueryBudget budget, Row row, RowOperator next) {
        var rows = new ArrayList<MaskedRow>();
        var counts = new HashMap<String, Long>();

        return RowOperator.of(
                fields -> {
                    String text = MaskCounts.text(row.reset(fields), field);
                    String mask = text == null ? null : LineMask.of(text).encode();
                    budget.reserve(
                            ROW_BYTES + QueryBudget.sizeOf(fields) + QueryBudget.sizeOf(mask));
                    if (mask != null) counts.merge(mask, 1L, Long::sum);
                    rows.add(new MaskedRow(fields, mask));
                    return true;
                },
                () -> {
                    emit(rows, PatternMiner.mine(counts, similarity, budget), budget, next);
                    next.finish();
                });
    }

    private void emit(
            List<MaskedRow> rows,
            List<PatternMiner.Pattern> patterns,
            QueryBudget budget,
            RowOperator next) {
        var indexOfMask = new HashMap<String, Integer>();
        for (int i = 0; i < patterns.size(); i++) {
            for (String mask : patterns.get(i).masks()) indexOfMask.put(mask, i);
        }
        long emitted = 0;
        for (MaskedRow row : rows) {
            budget.checkDeadline(emitted++);
            String mask = row.mask();
            if (!next.accept(
                    mask == null
                            ? row.fields()
                            : labelled(
                                    row.fields(),
                                    patterns,
                                    Objects.requireNonNull(indexOfMask.get(mask))))) return;
        }
    }

    private Map<String, Object> labelled(
            Map<String, Object> fields, List<PatternMiner.Pattern> patterns, int index) {
        var row = new LinkedHashMap<>(fields);
        if (countField != null) row.put(countField, patterns.get(index).count());
        row.put(labelField, index + 1L);
        return row;
    }
}
