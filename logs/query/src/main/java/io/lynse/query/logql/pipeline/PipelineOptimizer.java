package io.lynse.query.logql.pipeline;

import io.lynse.query.logql.label.LabeledLine;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Removes the work from a pipeline whose result nothing reads. As in Loki, a step that does not run
 * reports no error. One rewrite of Loki also changes the result, and is made here too.
 */
public final class PipelineOptimizer {
    private PipelineOptimizer() {}

    /**
     * @param outputLabels the labels that the query reads after the last step, or null for all
     * @param outputReadsLine whether the query reads the line after the last step
     */
    public static List<PipelineStep> optimize(
            List<PipelineStep> steps, @Nullable Set<String> outputLabels, boolean outputReadsLine) {
        List<PipelineStep> used =
                withoutUnreadFormats(splitConjunctions(repeatErrorFilters(steps)), outputReadsLine);
        Set<String> read = labelsRead(used);
        if (outputLabels == null || read == null) return withTrial(used);
        read.addAll(outputLabels);
        return withoutUnreadFormats(narrow(used, LabelDemand.of(read)), outputReadsLine);
    }

    /**
     * Loki runs a single comparison as soon as a parser extracts its label. In {@code json |
     * __error__="" | status > 400}, the first filter therefore drops a line whose status is not a
     * number. Dashboards rely on that, so such a filter runs again after the comparison.
     */
    private static List<PipelineStep> repeatErrorFilters(List<PipelineStep> steps) {
        var result = new ArrayList<PipelineStep>();
        boolean followsParser = false;
        PipelineStep errorFilter = null;
        for (PipelineStep step : steps) {
            result.add(step);
            if (step instanceof LineParser) {
                followsParser =
                        !(step instanceof JsonParser.Paths
                                || step instanceof LogfmtParser.NamedPairs);
                errorFilter = null;
            } else if (followsParser
                    && step instanceof LabelFilter.Text text
                    && text.name().equals(LabeledLine.ERROR)
                    && text.test().test("")
                    && !text.test().test(LabelFilter.Compare.ERROR)) {
                errorFilter = step;
            } else if (errorFilter != null && step instanceof LabelFilter.Compare) {
                result.add(errorFilter);
            } else if (step instanceof FormatStep) {
                errorFilter = null;
            }
        }
        return result;
    }

    /** Separate conditions can run on whole chunks, and the first that fails skips the others. */
    private static List<PipelineStep> splitConjunctions(List<? extends PipelineStep> steps) {
        var result = new ArrayList<PipelineStep>();
        for (PipelineStep step : steps) {
            if (step instanceof LabelFilter.All all)
                result.addAll(splitConjunctions(all.operands()));
            else result.add(step);
        }
        return result;
    }

    private static List<PipelineStep> withoutUnreadFormats(
            List<PipelineStep> steps, boolean outputReadsLine) {
        var result = new ArrayList<PipelineStep>();
        boolean isLineRead = outputReadsLine;
        for (PipelineStep step : steps.reversed()) {
            if (step instanceof FormatStep && step.changesText() && !isLineRead) continue;
            isLineRead |= !(step instanceof LabelFilter || removesLabels(step));
            result.add(step);
        }
        return result.reversed();
    }

    /** Returns the labels that the steps read in a new set, or null if they can read any label. */
    private static @Nullable Set<String> labelsRead(List<PipelineStep> steps) {
        var names = new HashSet<String>();
        for (PipelineStep step : steps) {
            // A condition of drop or keep affects only the label that it tests.
            if (removesLabels(step) || step instanceof FormatStep.Decolorize) continue;
            Set<String> read = step.labelsRead();
            if (read == null) return null;
            names.addAll(read);
        }
        return names;
    }

    private static boolean removesLabels(PipelineStep step) {
        return step instanceof FormatStep.Drop || step instanceof FormatStep.Keep;
    }

    private static List<PipelineStep> narrow(List<PipelineStep> steps, LabelDemand demand) {
        var result = new ArrayList<PipelineStep>();
        for (PipelineStep step : steps) {
            PipelineStep narrowed =
                    step instanceof LineParser parser ? parser.narrowedTo(demand) : step;
            if (narrowed != null) result.add(narrowed);
        }
        return result;
    }

    /** Avoids the extraction of all labels from the lines that the next label filters drop. */
    private static List<PipelineStep> withTrial(List<PipelineStep> steps) {
        int start = 0;
        while (start < steps.size() && leavesLineUnchanged(steps.get(start))) start++;
        var trial = new ArrayList<PipelineStep>();
        int usefulSteps = 0;
        boolean extractsAll = false;
        for (PipelineStep step : steps.subList(start, steps.size())) {
            if (step instanceof LineFilter) continue;
            if (step.changesText() || (step instanceof FormatStep && !removesLabels(step))) break;
            trial.add(step);
            extractsAll |= step instanceof LineParser parser && parser.extractsAllKeys();
            if (extractsAll
                    && step instanceof LabelFilter filter
                    && !filter.labelsRead().stream().allMatch(LabeledLine::isErrorLabel))
                usefulSteps = trial.size();
        }
        List<PipelineStep> useful = trial.subList(0, usefulSteps);
        Set<String> read = labelsRead(useful);
        if (useful.isEmpty() || read == null) return steps;
        // An address filter passes a line with an error, which a parser that stops early can miss.
        if (useful.stream().anyMatch(PipelineOptimizer::testsAddress)) read.add(LabeledLine.ERROR);
        var result = new ArrayList<>(steps);
        result.add(start, new Trial(narrow(useful, LabelDemand.exactly(read))));
        return result;
    }

    private static boolean leavesLineUnchanged(PipelineStep step) {
        return step instanceof LineFilter
                || step instanceof LabelFilter.Text
                || step instanceof LabelFilter.Address;
    }

    private static boolean testsAddress(PipelineStep step) {
        return switch (step) {
            case LabelFilter.All all ->
                    all.operands().stream().anyMatch(each -> testsAddress(each));
            case LabelFilter.Any any ->
                    any.operands().stream().anyMatch(each -> testsAddress(each));
            default -> step instanceof LabelFilter.Address;
        };
    }

    /** Drops an unchanged line if the steps drop a copy of the line. */
    private record Trial(List<PipelineStep> steps) implements PipelineStep {
        @Override
        public boolean apply(LabeledLine line) {
            LabeledLine copy = line.original();

            for (PipelineStep step : steps) {
                if (!step.apply(copy)) return false;
            }
            return true;
        }

        @Override
        public boolean dropsLines() {
            return true;
        }
    }
}
