package io.lynse.query.expression;

import io.lynse.events.model.LogEvent;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.syntax.ComparisonOperator;
import io.lynse.query.syntax.DecimalText;
import io.lynse.query.syntax.SearchCondition;

import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A search that is ready for evaluation on single rows. Words, phrases and terms match the line or
 * one of the {@link FieldLookup#searchedValues}, as {@link EscapeDecoder} reads them. Thread-safe.
 */
public final class CompiledSearch {
    private final Set<String> fields = new LinkedHashSet<>();
    private final Predicate<FieldLookup> root;

    private CompiledSearch(SearchCondition condition) {
        root = compile(condition);
    }

    public static CompiledSearch of(SearchCondition condition) {
        return new CompiledSearch(condition);
    }

    /**
     * Returns the names of the fields that the search reads, as written. A search for text is
     * listed as {@code _raw}, although it also reads the other fields.
     */
    public Set<String> fields() {
        return Collections.unmodifiableSet(fields);
    }

    public boolean matches(FieldLookup row) {
        long mark = QueryWork.mark();
        boolean matches = root.test(row);
        QueryWork.releaseTo(mark);
        return matches;
    }

    private Predicate<FieldLookup> compile(SearchCondition condition) {
        QueryWork.count(QueryWork.ITEM_STEPS);
        return switch (condition) {
            case SearchCondition.All(var operands) -> combine(operands, false);
            case SearchCondition.Any(var operands) -> combine(operands, true);
            case SearchCondition.Not(var operand) -> compile(operand).negate();
            case SearchCondition.Text(String text) ->
                    onText(text, WildcardPattern.of("*" + CaseFolding.fold(text) + "*")::matches);
            case SearchCondition.ExactText(String text) ->
                    onExactText(text, WildcardPattern.of("*" + text + "*")::matches);
            case SearchCondition.Holds(var expression) -> {
                CompiledExpression test = CompiledExpression.of(expression);
                fields.addAll(test.fields());
                yield test::isTrue;
            }
            case SearchCondition.Term(String token) -> onText(token, term(CaseFolding.fold(token)));
            case SearchCondition.FieldIn(String field, var values) ->
                    onField(field, equalsAny(values));
            case SearchCondition.FieldTest(String field, var operator, String value) ->
                    onField(field, comparison(operator, value));
        };
    }

    private Predicate<FieldLookup> combine(List<SearchCondition> conditions, boolean deciding) {
        List<Predicate<FieldLookup>> operands = conditions.stream().map(this::compile).toList();
        return row -> {
            for (Predicate<FieldLookup> operand : operands) {
                if (operand.test(row) == deciding) return deciding;
            }
            return !deciding;
        };
    }

    private Predicate<FieldLookup> onText(String searched, Predicate<String> foldedTest) {
        return onExactText(searched, text -> foldedTest.test(CaseFolding.fold(text)));
    }

    private Predicate<FieldLookup> onExactText(String searched, Predicate<String> test) {
        fields.add(LogEvent.RAW);
        // Text with an escape may be a copy of a line as it was sent.
        boolean alsoAsSent = EscapeDecoder.mayHaveEscapes(searched);
        Predicate<Object> valueTest =
                value -> {
                    String text = Values.text(value);
                    return (alsoAsSent && test.test(text)) || EscapeDecoder.anyReading(text, test);
                };
        return row -> {
            Object line = row.get(LogEvent.RAW);
            if (line != null && valueTest.test(line)) return true;
            for (Object value : row.searchedValues()) {
                if (ChunkReader.isSearchable(value) && valueTest.test(value)) return true;
            }
            return false;
        };
    }

    private Predicate<FieldLookup> onField(String field, Predicate<Object> test) {
        fields.add(field);
        return row -> {
            long mark = QueryWork.mark();
            Object value = row.get(field);
            boolean matches = value != null && Multivalues.any(value, test);
            QueryWork.releaseTo(mark);
            return matches;
        };
    }

    private static Predicate<Object> comparison(ComparisonOperator operator, String operand) {
        if (operator == ComparisonOperator.EQUAL) return equalsAny(List.of(operand));
        if (operator == ComparisonOperator.NOT_EQUAL) return equalsAny(List.of(operand)).negate();
        Object parsed = Values.sortKey(operand);
        return value -> Boolean.TRUE.equals(Values.compare(value, operator, parsed));
    }

    /** A double or a time has several spellings, so these are also compared by value. */
    private static Predicate<Object> equalsAny(List<String> operands) {
        var texts = new HashSet<String>();
        var doublesAndTimes = new HashSet<Object>();
        for (String operand : operands) {
            texts.add(CaseFolding.fold(operand));
            Number number = DecimalText.parse(operand);
            if (number != null && Values.compareNumbers(number, number.doubleValue()) == 0)
                doublesAndTimes.add(number.doubleValue());
            Instant time = Values.time(operand);
            if (time != null) doublesAndTimes.add(time);
        }
        List<WildcardPattern> patterns =
                texts.stream().filter(text -> text.contains("*")).map(WildcardPattern::of).toList();
        return value -> {
            if (doublesAndTimes.contains(value)) return true;
            String text = Values.text(value);
            String folded = CaseFolding.fold(text);
            if (matchesAny(patterns, folded) || texts.contains(folded)) return true;
            // An array, and JSON inside a string, are stored with their escapes.
            return !patterns.isEmpty()
                    && EscapeDecoder.mayHaveEscapes(text)
                    && EscapeDecoder.anyReading(
                            text, reading -> matchesAny(patterns, CaseFolding.fold(reading)));
        };
    }

    private static boolean matchesAny(List<WildcardPattern> patterns, String text) {
        for (WildcardPattern pattern : patterns) {
            if (pattern.matches(text)) return true;
        }
        return false;
    }

    private static Predicate<String> term(String token) {
        if (!token.contains("*")) return line -> containsDelimited(line, token);
        WildcardPattern pattern = WildcardPattern.of(token);
        return line -> hasMatchingToken(line, pattern);
    }

    private static boolean containsDelimited(String line, String token) {
        TextFunctions.requireSearchable(line, token);
        for (int at = TextFunctions.indexOf(line, token, 0);
                at >= 0;
                at = TextFunctions.indexOf(line, token, at + 1)) {
            if (!isInToken(line, at - 1) && !isInToken(line, at + token.length())) return true;
        }
        return false;
    }

    private static boolean hasMatchingToken(String line, WildcardPattern pattern) {
        int start = 0;
        for (int end = 0; end <= line.length(); end++) {
            if (isInToken(line, end)) continue;
            if (end > start && pattern.matches(line.substring(start, end))) return true;
            start = end + 1;
        }
        return false;
    }

    private static boolean isInToken(String foldedLine, int at) {
        if (at < 0 || at >= foldedLine.length()) return false;
        char character = foldedLine.charAt(at);
        return (character >= 'a' && character <= 'z') || (character >= '0' && character <= '9');
    }
}
