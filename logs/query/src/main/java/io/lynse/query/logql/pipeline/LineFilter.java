package io.lynse.query.logql.pipeline;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.TextFunctions;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.label.TemplatePlans;
import io.lynse.query.source.LineTemplate;
import io.lynse.query.transform.ChunkFilter;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Keeps the lines that match one of the alternatives, or none of them if it is negated. */
public record LineFilter(List<Alternative> alternatives, boolean negated)
        implements PipelineStep, TemplatePlans.Planner<Boolean> {
    private static final Pattern NOT_ASCII = Pattern.compile("[^ -~]");

    /**
     * One operand of a filter.
     *
     * @param needles ASCII texts in lower case. Each match contains one of them in some case.
     * @param isText whether the test is a search for one exact text
     */
    public record Alternative(Predicate<String> test, List<String> needles, boolean isText) {
        public static Alternative of(Predicate<String> test) {
            return new Alternative(test, List.of(""), false);
        }

        public static Alternative containing(String text) {
            return new Alternative(
                    line -> TextFunctions.contains(line, text),
                    List.of(longestAsciiPart(text)),
                    true);
        }

        public static Alternative matching(LinePattern pattern) {
            return new Alternative(
                    pattern::matches,
                    List.of(longestAsciiPart(String.join("\n", pattern.literals()))),
                    false);
        }

        public static Alternative matching(com.google.re2j.Pattern regex) {
            LiteralRegex literals = LiteralRegex.parse(regex.pattern());
            if (literals == null)
                return new Alternative(
                        WildcardRegex.test(regex.pattern(), regex, true),
                        RegexNeedles.of(regex.pattern()),
                        false);
            LiteralRegex search = literals.forSearch();
            // Without case, k and s also match the Kelvin sign and the long s.
            return new Alternative(
                    search::matches,
                    search.literals().stream()
                            .map(each ->
                                    longestAsciiPart(
                                            search.ignoresCase()
                                                    ? each.text().replaceAll("[ks]", "\n")
                                                    : each.text()))
                            .toList(),
                    false);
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
        boolean isInTemplate = alternatives.getFirst().isText && line.plan(this) != null;
        return (isInTemplate || matches(line.line())) != negated;
    }

    /** Returns true if a literal of the template matches, and with it each line, or else null. */
    @Override
    public @Nullable Boolean plan(LineTemplate template) {
        for (String literal : template.literals()) {
            for (Alternative each : alternatives) {
                if (each.isText && each.test.test(literal)) return true;
            }
        }
        return null;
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

    /** Returns a filter that keeps at least the lines that match an alternative. */
    ChunkFilter candidates() {
        return ChunkFilter.ofNeedles(needles());
    }

    /** Returns whether a search of the chunk lets most lines pass without being read. */
    boolean excludesByNeedles() {
        return negated && !needles().contains("");
    }

    private List<String> needles() {
        return alternatives.stream().flatMap(each -> each.needles.stream()).toList();
    }
}
