package io.lynse.query.logql.pipeline;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.budget.Regexes;
import io.lynse.query.expression.TextFunctions;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.transform.ChunkFilter;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Keeps the lines that match one of the alternatives, or none of them if it is negated. */
public record LineFilter(List<Alternative> alternatives, boolean negated) implements PipelineStep {
    private static final Pattern NOT_ASCII = Pattern.compile("[^ -~]");

    /** Without case, k and s also match the Kelvin sign and the long s. */
    private static final Pattern NOT_ONLY_ASCII_IN_ANY_CASE = Pattern.compile("[^ -~]|[kKsS]");

    private static final Pattern PLAIN_ALTERNATIVES =
            Pattern.compile("(\\(\\?i\\))?([^\\\\.+*?()\\[\\]{}^$]*+)");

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
                    line -> TextFunctions.contains(line, text),
                    List.of(longestPart(text, NOT_ASCII)));
        }

        public static Alternative matching(LinePattern pattern) {
            return new Alternative(
                    pattern::matches,
                    List.of(longestPart(String.join("\n", pattern.literals()), NOT_ASCII)));
        }

        public static Alternative matching(com.google.re2j.Pattern regex) {
            Predicate<String> test = line -> Regexes.matcher(regex, line).find();
            Matcher plain = PLAIN_ALTERNATIVES.matcher(regex.pattern());
            if (!plain.matches()) return of(test);
            Pattern separator = plain.group(1) == null ? NOT_ASCII : NOT_ONLY_ASCII_IN_ANY_CASE;
            return new Alternative(
                    test,
                    Stream.of(plain.group(2).split("\\|", -1))
                            .map(text -> longestPart(text, separator))
                            .toList());
        }

        private static String longestPart(String text, Pattern separator) {
            return separator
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
