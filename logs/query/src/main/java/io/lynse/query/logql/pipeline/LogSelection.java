package io.lynse.query.logql.pipeline;

import io.lynse.error.LynseException;
import io.lynse.events.model.LogEvent;
import io.lynse.model.collection.Names;
import io.lynse.query.expression.Row;
import io.lynse.query.logql.label.DetectedLevel;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.label.StoredLabel;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.transform.ChunkFilter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A stream selector with its pipeline, as stages of the query plan. A filter that sees the event as
 * it is stored runs on whole chunks. All other steps form one row stage. A chunk finds only the
 * candidates of a line filter. Their lines are tested in the row stage if possible, so that a line
 * is restored once, and not at all beyond the limit of a query. Thread-safe.
 */
public final class LogSelection {
    /** Writes what later stages need of a line into its row. */
    public interface Output {
        /** Returns false to drop the row. */
        boolean write(LabeledLine line, Row row);

        boolean mayWrite(String field);

        /** Returns false to drop a line before any step reads it. */
        default boolean needs(LabeledLine line) {
            return true;
        }

        /** Returns whether later stages can skip the row stage if that stage drops no rows. */
        default boolean isOptional() {
            return false;
        }

        default boolean dropsRows() {
            return false;
        }

        /** See {@link RowStage#sharedField}. */
        default @Nullable String sharedField() {
            return null;
        }

        /** Returns null if the output can read more than a {@link LabelUse} allows. */
        default @Nullable LabelUse labelUse() {
            return null;
        }
    }

    private final List<LabelFilter.Text> selector;
    private final List<LabelFilter.Text> tenants;
    private final List<Stage> filters = new ArrayList<>();
    private final List<PipelineStep> lineTests = new ArrayList<>();
    private final List<PipelineStep> rowSteps = new ArrayList<>();

    public LogSelection(List<LabelFilter.Text> selector, List<PipelineStep> steps) {
        this.selector =
                selector.stream().filter(each -> !each.name().equals(StoredLabel.TENANT)).toList();
        tenants = selector.stream().filter(each -> each.name().equals(StoredLabel.TENANT)).toList();
        selector.stream()
                .filter(each -> !each.test().equals(LabelFilter.Text.ANY_VALUE))
                .sorted(Comparator.comparingInt(LogSelection::cost))
                .forEach(each -> filters.add(matcherStage(each)));
        steps.forEach(this::add);
    }

    private static ChunkStage matcherStage(LabelFilter.Text matcher) {
        StoredLabel label = StoredLabel.inSelector(matcher.name());
        return new ChunkStage(
                label.filter(matcher.onlyValue(), matcher.test()),
                label.matchesRequestSource(matcher.onlyValue())
                        ? null
                        : new LabelUse(List.of(label), false, null));
    }

    /** Returns null unless the stage belongs to a selection, and needs no line and no field. */
    public static @Nullable LabelUse labelUse(Stage stage) {
        if (stage instanceof ChunkStage filter) return filter.labelUse;
        return stage instanceof LineStage line && line.steps.isEmpty()
                ? line.output.labelUse()
                : null;
    }

    /** An equality can rule out a whole chunk, and the level can need the line. */
    private static int cost(LabelFilter.Text matcher) {
        if (matcher.name().equals(DetectedLevel.LABEL)) return 2;
        return matcher.onlyValue() == null ? 1 : 0;
    }

    private void add(PipelineStep step) {
        // Grafana adds this step to its volume queries. A stored event has no error.
        if (rowSteps.isEmpty() && step instanceof FormatStep.Drop drop && drop.dropsOnlyErrors())
            return;
        ChunkFilter filter =
                switch (step) {
                    case LabelFilter labels when rowSteps.isEmpty() -> labels.chunkFilter();
                    case LineFilter lines
                            when rowSteps.stream().noneMatch(PipelineStep::changesText) ->
                            addLineFilter(lines);
                    default -> null;
                };
        LabelUse use =
                step instanceof LabelFilter labels
                        ? LabelUse.inPipeline(labels.labelsRead(), null)
                        : null;
        if (filter == null) rowSteps.add(step);
        else filters.add(new ChunkStage(filter, use));
    }

    /** Returns the part of the filter that runs on whole chunks. */
    private ChunkFilter addLineFilter(LineFilter filter) {
        if (filter.excludesByNeedles())
            return filter.candidates()
                    .and(ChunkFilter.ofRows(row -> !filter.apply(new LabeledLine(row))))
                    .negate();
        lineTests.add(filter);
        return filter.candidates();
    }

    private static boolean passes(List<PipelineStep> steps, LabeledLine line) {
        for (int i = 0; i < steps.size(); i++) {
            if (!steps.get(i).apply(line)) return false;
        }
        return true;
    }

    /** Returns the matchers of the selector, except those of the tenant. */
    public List<LabelFilter.Text> selector() {
        return selector;
    }

    /**
     * Returns the pattern of the streams to read. The filters still test each event. For a tenant,
     * {@code index} is a label like any other, so it does not choose the stream.
     */
    public String source() {
        Stream<LabelFilter.Text> matchers =
                tenants.isEmpty()
                        ? selector.stream().filter(each -> each.name().equals(LogEvent.INDEX))
                        : tenants.stream();
        return matchers.map(LabelFilter.Text::onlyValue)
                .filter(value -> value != null && isStreamName(value))
                .findFirst()
                .orElse("*");
    }

    private static boolean isStreamName(String value) {
        try {
            return Names.stream(value).equals(value);
        } catch (LynseException invalid) {
            return false;
        }
    }

    /** Returns whether the {@link #filters} are the whole pipeline. */
    public boolean onlyFilters() {
        return rowSteps.isEmpty();
    }

    public List<Stage> filters() {
        var all = new ArrayList<>(filters);
        if (!lineTests.isEmpty())
            all.add(
                    new ChunkStage(
                            ChunkFilter.ofRows(row -> passes(lineTests, new LabeledLine(row))),
                            null));
        return all;
    }

    boolean changesText() {
        return rowSteps.stream().anyMatch(PipelineStep::changesText);
    }

    /** Returns the stages, which must be the first of their pipeline. */
    public List<Stage> stages(Output output) {
        // As in Loki, the tenant is a label only in a query that can read several tenants.
        boolean showsTenant = tenants.stream().anyMatch(each -> each.onlyValue() == null);
        var stages = new ArrayList<>(output.isOptional() ? filters() : filters);
        var steps = new ArrayList<>(rowSteps);
        if (!output.isOptional()) steps.addAll(0, lineTests);
        stages.add(new LineStage(steps, output, showsTenant));
        return stages;
    }

    private record ChunkStage(ChunkFilter chunkFilter, @Nullable LabelUse labelUse)
            implements RowStage {
        @Override
        public @Nullable Collection<String> reads() {
            return null;
        }

        @Override
        public boolean dropsRows() {
            return true;
        }

        @Override
        public Predicate<Row> compile() {
            return chunkFilter::accepts;
        }
    }

    private record LineStage(List<PipelineStep> steps, Output output, boolean showsTenant)
            implements RowStage {
        @Override
        public @Nullable Collection<String> reads() {
            return null;
        }

        @Override
        public boolean mayWrite(String field) {
            return output.mayWrite(field);
        }

        @Override
        public @Nullable String sharedField() {
            return output.sharedField();
        }

        @Override
        public boolean dropsRows() {
            return output.dropsRows() || steps.stream().anyMatch(PipelineStep::dropsLines);
        }

        @Override
        public Predicate<Row> compile() {
            return row -> {
                var line = new LabeledLine(row);
                if (showsTenant) line.showTenant();
                return output.needs(line) && passes(steps, line) && output.write(line, row);
            };
        }
    }
}
