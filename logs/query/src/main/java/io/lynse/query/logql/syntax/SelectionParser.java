package io.lynse.query.logql.syntax;

import com.google.re2j.Pattern;

import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.label.Quantities;
import io.lynse.query.logql.label.StoredLabel;
import io.lynse.query.logql.metric.Grouping;
import io.lynse.query.logql.metric.MetricExpr;
import io.lynse.query.logql.metric.RangeFunction;
import io.lynse.query.logql.pipeline.AddressRange;
import io.lynse.query.logql.pipeline.Conversion;
import io.lynse.query.logql.pipeline.FormatStep;
import io.lynse.query.logql.pipeline.JsonParser;
import io.lynse.query.logql.pipeline.LabelDemand;
import io.lynse.query.logql.pipeline.LabelFilter;
import io.lynse.query.logql.pipeline.LineFilter;
import io.lynse.query.logql.pipeline.LinePattern;
import io.lynse.query.logql.pipeline.LiteralRegex;
import io.lynse.query.logql.pipeline.LogSelection;
import io.lynse.query.logql.pipeline.LogfmtParser;
import io.lynse.query.logql.pipeline.PipelineOptimizer;
import io.lynse.query.logql.pipeline.PipelineStep;
import io.lynse.query.logql.pipeline.RegexpParser;
import io.lynse.query.logql.pipeline.TextTemplate;
import io.lynse.query.logql.pipeline.WildcardRegex;
import io.lynse.query.syntax.ComparisonOperator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Parses one stream selector with its pipeline, and with its range if it has one. */
final class SelectionParser {
    static final int CONDITIONS_MAX = 300;

    private static final LabelFilter ALWAYS = new LabelFilter.All(List.of());

    private final LogQlScanner in;
    private final boolean hasRange;
    private final List<PipelineStep> steps = new ArrayList<>();
    private final List<LabelFilter> afterUnwrap = new ArrayList<>();
    private List<LabelFilter.Text> selector = List.of();
    private @Nullable String unwrapped;
    private Conversion conversion = Conversion.NUMBER;
    private long rangeNanos;
    private long offsetNanos;
    private int conditions;

    SelectionParser(LogQlScanner in, boolean hasRange) {
        this.in = in;
        this.hasRange = hasRange;
    }

    LogSelection selection() {
        return new LogSelection(selector, PipelineOptimizer.optimize(steps, null, true));
    }

    MetricExpr.Range range(RangeFunction function, double parameter) {
        if (rangeNanos == 0) throw in.unexpected("a range such as [5m]");
        var unwrap =
                unwrapped == null
                        ? null
                        : new MetricExpr.Unwrap(
                                unwrapped,
                                conversion,
                                new LabelFilter.All(List.copyOf(afterUnwrap)));
        return new MetricExpr.Range(
                function,
                parameter,
                selector,
                List.copyOf(steps),
                unwrap,
                rangeNanos,
                offsetNanos,
                Grouping.ALL_LABELS);
    }

    /** Reads the text. The range can precede or follow the pipeline. */
    SelectionParser read() {
        if (in.at("(")) {
            in.inParentheses(this::read);
        } else {
            in.expect("{");
            if (!in.at("}")) selector = in.list(",", () -> matcher(in.name()));
            in.expect("}");
            if (selector.stream().anyMatch(each -> each.name().equals(StoredLabel.TENANT)))
                in.context().newSyntax().run();
        }
        readSteps();
        if (hasRange && rangeNanos == 0 && in.take("[")) {
            int start = in.mark();
            rangeNanos = duration();
            if (rangeNanos <= 0) throw in.invalid(start, "the range must be positive");
            if (in.at(":")) throw in.invalid(in.mark(), "subqueries are not supported");
            in.expect("]");
            if (in.take("offset")) offsetNanos = duration();
            readSteps();
        }
        return this;
    }

    private long duration() {
        return in.quantity("a duration such as 5m", Quantities::nanos);
    }

    private void count() {
        if (++conditions > CONDITIONS_MAX)
            throw in.tooLarge(CONDITIONS_MAX + " stages and conditions");
    }

    private void readSteps() {
        while (in.at("|", "!")) {
            count();
            int start = in.mark();
            boolean filtersLines = in.at("|=", "|~", "|>", "!");
            if (!filtersLines) in.expect("|");
            if (!filtersLines && atLabelFilter()) {
                LabelFilter filter = labelFilter(false);
                if (unwrapped != null) afterUnwrap.add(filter);
                else if (!filter.equals(ALWAYS)) steps.add(filter);
            } else if (unwrapped != null) {
                throw in.invalid(start, "only label filters can follow unwrap");
            } else if (filtersLines) {
                readLineFilter();
            } else if (in.take("unwrap")) {
                if (!hasRange)
                    throw in.invalid(start, "unwrap needs a range function, such as sum_over_time");
                readUnwrap();
            } else {
                steps.add(namedStep());
            }
        }
    }

    private boolean atLabelFilter() {
        if (!in.atName()) return true;
        int start = in.mark();
        // In json != "x", the operator starts a line filter.
        boolean isComplete = in.at("json", "logfmt", "unpack", "decolorize");
        in.name();
        boolean isFilter = in.at("=", "<", ">") || (!isComplete && in.at("!", ".", "-"));
        in.reset(start);
        return isFilter;
    }

    private void readLineFilter() {
        boolean negated = in.at("!");
        Supplier<Optional<LineFilter.Alternative>> alternative;
        if (in.take("|=") || in.take("!=")) {
            alternative = this::textAlternative;
        } else if (in.take("|~") || in.take("!~")) {
            alternative = this::regexAlternative;
        } else if (in.take("|>") || in.take("!>")) {
            alternative =
                    () ->
                            Optional.of(
                                    LineFilter.Alternative.matching(
                                            in.string(LinePattern::filter)));
        } else {
            throw in.unexpected("!=, !~ or !>");
        }
        // An empty dashboard variable gives an operand that matches every line. As in Loki, a
        // filter ignores such an operand, unless the filter is negated.
        List<Optional<LineFilter.Alternative>> operands = in.list("or", alternative);
        List<LineFilter.Alternative> selective =
                operands.stream().flatMap(Optional::stream).toList();
        if (negated && selective.size() < operands.size())
            steps.add(new LineFilter(List.of(LineFilter.Alternative.containing("")), true));
        else if (!selective.isEmpty()) steps.add(new LineFilter(selective, negated));
    }

    /** Returns nothing for an operand that matches every line. */
    private Optional<LineFilter.Alternative> textAlternative() {
        if (in.at("ip")) return Optional.of(LineFilter.Alternative.of(addresses()));
        return Optional.of(in.string())
                .filter(text -> !text.isEmpty())
                .map(LineFilter.Alternative::containing);
    }

    /** Returns nothing for an operand that matches every line. */
    private Optional<LineFilter.Alternative> regexAlternative() {
        return Optional.of(regex())
                .filter(regex -> !isEmptyOrWildcard(regex.pattern()))
                .map(LineFilter.Alternative::matching);
    }

    private static boolean isEmptyOrWildcard(String regex) {
        LiteralRegex literals = LiteralRegex.parse(regex);
        return literals != null && literals.isEmptyOrWildcard();
    }

    private Pattern regex() {
        count();
        return in.regex("");
    }

    private Predicate<String> addresses() {
        in.expect("ip");
        AddressRange range = in.inParentheses(() -> in.string(AddressRange::parse));
        return range::occursIn;
    }

    private void readUnwrap() {
        int start = in.mark();
        unwrapped = in.name();
        if (!in.at("(")) return;
        in.reset(start);
        if (in.take("duration") || in.take("duration_seconds")) conversion = Conversion.DURATION;
        else if (in.take("bytes")) conversion = Conversion.SIZE;
        else throw in.unsupported("conversion", "Use duration, duration_seconds or bytes.");
        unwrapped = in.inParentheses(in::name);
    }

    private PipelineStep namedStep() {
        if (in.take("json"))
            return in.atName()
                    ? new JsonParser.Paths(extractions(JsonParser.Paths::parse), LabelDemand.ALL)
                    : new JsonParser.AllMembers(LabelDemand.ALL);
        if (in.take("logfmt")) return logfmt();
        if (in.take("regexp")) return regexp();
        if (in.take("pattern")) return in.string(LinePattern::parser);
        if (in.take("unpack")) return new JsonParser.Packed(LabelDemand.ALL);
        if (in.take("decolorize")) return new FormatStep.Decolorize();
        if (in.take("line_format")) return new FormatStep.LineFormat(template());
        if (in.take("label_format")) return labelFormat();
        if (in.take("drop")) return new FormatStep.Drop(in.list(",", this::nameOrMatcher));
        if (in.take("keep")) return new FormatStep.Keep(in.list(",", this::nameOrMatcher));
        throw in.unsupported(
                "stage",
                "Use a label filter, json, logfmt, regexp, pattern, unpack, decolorize,"
                        + " line_format, label_format, drop, keep or unwrap.");
    }

    /** Reads {@code name="expression", name}. A name alone is its own expression. */
    private <T> List<Map.Entry<String, T>> extractions(Function<String, T> parser) {
        var expressions = new ArrayList<Map.Entry<String, T>>();
        do {
            count();
            String name = in.name();
            expressions.add(Map.entry(name, in.take("=") ? in.string(parser) : parser.apply(name)));
        } while (in.take(","));
        return List.copyOf(expressions);
    }

    private PipelineStep logfmt() {
        boolean strict = false;
        boolean keepsEmpty = false;
        while (in.at("--")) {
            if (in.take("--strict")) strict = true;
            else if (in.take("--keep-empty")) keepsEmpty = true;
            else throw in.unexpected("--strict or --keep-empty");
        }
        return in.atName()
                ? LogfmtParser.NamedPairs.of(extractions(key -> key), strict)
                : new LogfmtParser.AllPairs(strict, keepsEmpty, LabelDemand.ALL);
    }

    private PipelineStep regexp() {
        int start = in.mark();
        Pattern regex = in.regex("");
        if (regex.namedGroups().isEmpty())
            throw in.invalid(start, "regexp needs a named group, such as (?P<status>\\d+)");
        return new RegexpParser(regex);
    }

    private TextTemplate template() {
        TextTemplate template = in.string(text -> TextTemplate.parse(text, in.context().now()));
        if (!template.onlyInserts()) in.context().newSyntax().run();
        return template;
    }

    private PipelineStep labelFormat() {
        var assignments = new LinkedHashMap<String, FormatStep.LabelSource>();
        do {
            int start = in.mark();
            String name = in.name();
            if (assignments.containsKey(name) || LabeledLine.isErrorLabel(name))
                throw in.invalid(
                        start, "label_format cannot set a label twice, or set an error label");
            in.expect("=");
            assignments.put(name, in.atString() ? template() : new FormatStep.Renamed(in.name()));
        } while (in.take(","));
        return new FormatStep.LabelFormat(assignments);
    }

    private LabelFilter.Text nameOrMatcher() {
        String name = in.name();
        return in.at("=", "!=", "!~") ? matcher(name) : new LabelFilter.Text(name, _ -> true, null);
    }

    private LabelFilter.Text matcher(String name) {
        boolean negated = in.at("!");
        if (in.take("=~") || in.take("!~")) return regexMatcher(name, negated, "(?s)");
        count();
        if (in.at(".", "-"))
            throw in.invalid(
                    in.mark(), "write an underscore for each dot or hyphen in the name of a label");
        if (!in.take("=") && !in.take("!=")) throw in.unexpected("=, !=, =~ or !~");
        if (in.at("ip")) {
            Predicate<String> addresses = addresses();
            return new LabelFilter.Text(
                    name, value -> !value.isEmpty() && addresses.test(value) != negated, null);
        }
        String wanted = in.string();
        return new LabelFilter.Text(
                name, value -> value.equals(wanted) != negated, negated ? null : wanted);
    }

    /**
     * @param flags the flags of a regular expression that is more than a list of literals
     */
    private LabelFilter.Text regexMatcher(String name, boolean negated, String flags) {
        Predicate<String> test = regexTest(flags);
        return new LabelFilter.Text(name, negated ? test.negate() : test, null);
    }

    private Predicate<String> regexTest(String flags) {
        count();
        int start = in.mark();
        String text = in.string();
        Set<String> values = LiteralAlternatives.parse(text);
        if (values != null) return values::contains;
        if (text.equals(".*")) return LabelFilter.Text.ANY_VALUE;
        if (text.equals(".+") || text.equals("(.+)")) return value -> !value.isEmpty();
        in.reset(start);
        Pattern regex = in.regex(flags);
        LiteralRegex literals = LiteralRegex.parse(text);
        if (literals != null) return literals::matches;
        return WildcardRegex.test(text, regex, false);
    }

    /**
     * @param followsOr whether an {@code or} precedes this text within its parentheses
     */
    private LabelFilter labelFilter(boolean followsOr) {
        var any = new ArrayList<LabelFilter>();
        do {
            boolean isAfterOr = followsOr || !any.isEmpty();
            List<LabelFilter> all = in.list("and", () -> conditionWithRest(isAfterOr));
            any.add(all.size() == 1 ? all.getFirst() : new LabelFilter.All(all));
        } while (in.take("or"));
        return any.size() == 1 ? any.getFirst() : new LabelFilter.Any(List.copyOf(any));
    }

    /**
     * In Loki's grammar, a comma or a blank joins the condition before it with the whole rest of
     * the filter: {@code a or b, c or d} means {@code a or (b and (c or d))}.
     */
    private LabelFilter conditionWithRest(boolean followsOr) {
        LabelFilter first = condition();
        if (!in.take(",") && !in.at("(") && !(in.atName() && !in.at("and", "or"))) return first;
        // Release 0.3.0 refuses this form.
        if (followsOr) in.context().newSyntax().run();
        return new LabelFilter.All(List.of(first, labelFilter(followsOr)));
    }

    private LabelFilter condition() {
        if (in.at("(")) return in.inParentheses(() -> labelFilter(false));
        String name = in.name();
        if (in.at("=~", "!~")) return regexCondition(name);
        int start = in.mark();
        boolean needsQuantity = in.at("<", ">", "==");
        ComparisonOperator operator = comparison();
        if (operator == null || !(needsQuantity || in.atQuantity())) {
            boolean testsAddress = in.at("ip");
            in.reset(start);
            return testsAddress
                    ? new LabelFilter.Address(
                            matcher(name), operator == ComparisonOperator.NOT_EQUAL)
                    : matcher(name);
        }
        count();
        return in.quantity(
                "a number, a duration or a size", literal -> compare(name, operator, literal));
    }

    /**
     * Unlike in a selector, an empty expression matches every value, and a dot does not match a
     * line break. Grafana sends the empty expression for an empty variable.
     */
    private LabelFilter regexCondition(String name) {
        boolean negated = in.at("!");
        in.expect(negated ? "!~" : "=~");
        int start = in.mark();
        if (isEmptyOrWildcard(in.string())) {
            count();
            return negated ? new LabelFilter.Text(name, _ -> false, null) : ALWAYS;
        }
        in.reset(start);
        return regexMatcher(name, negated, "");
    }

    private static @Nullable LabelFilter compare(
            String name, ComparisonOperator operator, String literal) {
        for (Conversion type : Conversion.values()) {
            Double limit = type.convertLiteral(literal);
            if (limit != null) return new LabelFilter.Compare(name, type, operator, limit);
        }
        return null;
    }

    private @Nullable ComparisonOperator comparison() {
        if (in.take("==") || in.take("=")) return ComparisonOperator.EQUAL;
        if (in.take("!=")) return ComparisonOperator.NOT_EQUAL;
        if (in.take(">=")) return ComparisonOperator.GREATER_OR_EQUAL;
        if (in.take("<=")) return ComparisonOperator.LESS_OR_EQUAL;
        if (in.take(">")) return ComparisonOperator.GREATER;
        return in.take("<") ? ComparisonOperator.LESS : null;
    }
}
