package io.lynse.query.logql.pipeline;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.Regexes;
import io.lynse.query.expression.TextFunctions;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.transform.ChunkFilter;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Keeps the lines that match one of the alternatives, or none of them if it is negated. */
public record LineFilter(List<Alternative> alternatives, boolean negated) implements PipelineStep {
    private static final Pattern NOT_ASCII = Pattern.compile("[^ -~]");

    /**
     * One operand of a filter.
     *
     * @param needles ASCII texts in lower case. Each match contains one of them in some case.
     */
    public record Alternative(Predicate<String> test, List<String> needles) {
        public static Alternative of(Predicate<String> test) {
            return new Alternative(test, List.of(""));
        }

        public static Alternative containing(String text) {
            return new Alternative(
                    line -> TextFunctions.contains(line, text), List.of(longestAsciiPart(text)));
        }

        public static Alternative matching(LinePattern pattern) {
            return new Alternative(
                    pattern::matches,
                    List.of(longestAsciiPart(String.join("\n", pattern.literals()))));
        }

        public static Alternative matching(com.google.re2j.Pattern regex) {
            LiteralRegex literals = LiteralRegex.parse(regex.pattern());
            if (literals == null)
                return new Alternative(
                        line -> Regexes.matcher(regex, line).find(),
                        RegexNeedles.of(regex.pattern()));
            LiteralRegex search = literals.forSearch();
            // Without case, k and s also match the Kelvin sign and the long s.
            return new Alternative(
                    search::matches,
                    search.literals().stream()
                            .map(
                                    each ->
                                            longestAsciiPart(
                                                    search.ignoresCase()
                                                            ? each.text().replaceAll("[ks]", "\n")
                                                            : each.text()))
                            .toList());
        }

        private static String longestAsciiPart(String text) {
            return NOT_ASCII
                    .splitAsStream(text)
                    .max(Comparator.comparingInt(String::length))
                    .orElse("")
                    .toLowerCase(Locale.ROOT);
        }
    }

    @Override
    public boolean apply(LabeledLine line) {
        return matches(line.line()) != negated;
    }

    @Override
    public boolean dropsLines() {
        return true;
    }

    @Override
    public Set<String> labelsRead() {
        return Set.of();
    }

    private boolean matches(String line) {
        for (Alternative each : alternatives) {
            QueryWork.count(QueryWork.ITEM_STEPS + line.length());
            if (each.test.test(line)) return true;
        }
        return false;
    }

    ChunkFilter chunkFilter() {
        List<String> needles =
                alternatives.stream().flatMap(each -> each.needles.stream()).toList();
        ChunkFilter filter = ChunkFilter.ofStoredLine(needles, this::matches);
        return negated ? filter.negate() : filter;
    }
}
