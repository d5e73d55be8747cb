package io.lynse.query.transform;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lynse.events.model.LogEvent;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.ArrayPath;
import io.lynse.query.expression.CaseFolding;
import io.lynse.query.expression.CompiledExpression;
import io.lynse.query.expression.CompiledSearch;
import io.lynse.query.expression.FieldLookup;
import io.lynse.query.expression.Row;
import io.lynse.query.logql.LevelField;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.FieldColumn;
import io.lynse.query.source.RequiredText;
import io.lynse.query.source.RequiredValue;
import io.lynse.query.syntax.ComparisonOperator;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.SearchCondition;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Evaluates a search or where stage on the unmodified events of a chunk. Thread-safe.
 *
 * <p>The result always equals that of {@link RowTransform}, but the filter reads less data. The
 * chunk searches its lines and attributes for ASCII text. A column is not read if the chunk rules
 * out the value. A condition on one field is evaluated once per dictionary code.
 */
public final class ChunkFilter {
    private static final Pattern WILDCARD_OR_NOT_ASCII = Pattern.compile("[*\\P{ASCII}]");

    private static final int CHUNK_PASS_STEPS = 16 << 10;

    /**
     * A search can read every column. Restoring this many lines costs about as much as one column.
     */
    private static final int RESTORED_LINES_PER_COLUMN = 4;

    /** Clears the rows of a chunk that fail a condition. */
    public interface Step {
        void retain(String stream, ChunkReader reader, BitSet rows);

        /** Returns values without which the step keeps no row. */
        default List<RequiredValue> requiredValues() {
            return List.of();
        }

        /** Returns texts without which the step keeps no row. */
        default List<RequiredText> requiredTexts() {
            return List.of();
        }

        /** Returns texts that each kept row has as the value of some field. */
        default List<String> requiredFieldTexts() {
            return List.of();
        }
    }

    private record All(List<Step> steps) implements Step {
        @Override
        public void retain(String stream, ChunkReader reader, BitSet rows) {
            for (int i = 0; i < steps.size() && !rows.isEmpty(); i++) {
                QueryWork.count(CHUNK_PASS_STEPS);
                steps.get(i).retain(stream, reader, rows);
            }
        }

        @Override
        public List<RequiredValue> requiredValues() {
            return steps.stream().flatMap(step -> step.requiredValues().stream()).toList();
        }

        @Override
        public List<RequiredText> requiredTexts() {
            return steps.stream().flatMap(step -> step.requiredTexts().stream()).toList();
        }

        @Override
        public List<String> requiredFieldTexts() {
            return steps.stream().flatMap(step -> step.requiredFieldTexts().stream()).toList();
        }
    }

    private record OnFieldText(String text, Step test) implements Step {
        @Override
        public void retain(String stream, ChunkReader reader, BitSet rows) {
            test.retain(stream, reader, rows);
        }

        @Override
        public List<String> requiredFieldTexts() {
            return List.of(text);
        }
    }

    /** A search that keeps no row without the text. */
    private record Containing(RequiredText text, Step search) implements Step {
        @Override
        public void retain(String stream, ChunkReader reader, BitSet rows) {
            search.retain(stream, reader, rows);
        }

        @Override
        public List<RequiredText> requiredTexts() {
            return List.of(text);
        }
    }

    /** Keeps at least the rows whose column has one of the lower-case texts. */
    private record PossiblyEqual(String column, List<String> texts) implements Step {
        @Override
        public void retain(String stream, ChunkReader reader, BitSet rows) {
            reader.retainPossiblyEqual(column, texts, rows);
        }

        @Override
        public List<RequiredValue> requiredValues() {
            if (texts.size() != 1) return List.of();
            return List.of(new RequiredValue(column, texts.getFirst().getBytes(US_ASCII)));
        }
    }

    private record OnLabels(Step matcher) implements Step {
        @Override
        public void retain(String stream, ChunkReader reader, BitSet rows) {
            matcher.retain(stream, reader, rows);
        }
    }

    private static final Step KEEP_ALL = (_, _, _) -> {};

    private final Step root;

    private ChunkFilter(Step root) {
        this.root = root;
    }

    public static ChunkFilter of(SearchCondition condition) {
        return new ChunkFilter(search(condition));
    }

    public static ChunkFilter of(Expr condition) {
        return new ChunkFilter(where(condition));
    }

    public static ChunkFilter ofChunks(Step step) {
        return new ChunkFilter(step);
    }

    /** Returns a filter for a step that keeps a row only if some field has this text. */
    public static ChunkFilter ofFieldText(String text, Step step) {
        return new ChunkFilter(
                CaseFolding.hasOneSpelling(text) ? new OnFieldText(text, step) : step);
    }

    /**
     * Returns a filter that keeps at least the rows whose stored line, with its escapes, contains
     * one of the needles in some case.
     *
     * @param needles ASCII texts in lower case
     */
    public static ChunkFilter ofNeedles(List<String> needles) {
        if (needles.contains("")) return new ChunkFilter(KEEP_ALL);
        var searches = new ArrayList<Step>();
        for (String needle : needles)
            searches.add((_, reader, rows) -> reader.retainContaining(needle, rows));
        Step anyNeedle = needles.size() == 1 ? searches.getFirst() : any(searches);
        Step search =
                (stream, reader, rows) -> {
                    if (rows.cardinality() > RESTORED_LINES_PER_COLUMN * reader.fieldNames().size())
                        anyNeedle.retain(stream, reader, rows);
                };
        if (needles.size() == 1)
            search =
                    new Containing(
                            new RequiredText(needles.getFirst().getBytes(US_ASCII), List.of()),
                            search);
        return new ChunkFilter(search);
    }

    /** Returns a filter that decides a pushed event by its stream and its labels alone. */
    public static ChunkFilter ofLabels(Step matcher) {
        return new ChunkFilter(new OnLabels(matcher));
    }

    boolean readsOnlyLabels() {
        return root instanceof OnLabels;
    }

    public static ChunkFilter ofRows(Predicate<Row> test) {
        return new ChunkFilter(byRow(test));
    }

    /** Returns a filter that applies the other filter to the rows that this filter keeps. */
    public ChunkFilter and(ChunkFilter other) {
        return new ChunkFilter(new All(List.of(root, other.root)));
    }

    /** Returns a filter that keeps the rows that either filter keeps. */
    public ChunkFilter or(ChunkFilter other) {
        return new ChunkFilter(any(List.of(root, other.root)));
    }

    /** Tests one stored event, which is much slower than {@link #retain} for a whole chunk. */
    public boolean accepts(Row row) {
        var rows = new BitSet();
        rows.set(row.position());
        retain(row.stream(), row.reader(), rows);
        return !rows.isEmpty();
    }

    /** Returns a filter that keeps the rows that this filter drops. */
    public ChunkFilter negate() {
        return new ChunkFilter(not(root));
    }

    /** Returns true if the filter is the search {@code *}. */
    boolean keepsAll() {
        return root.equals(KEEP_ALL);
    }

    /** Returns values without which the filter keeps no row. */
    List<RequiredValue> requiredValues() {
        return root.requiredValues();
    }

    /** Returns texts without which the filter keeps no row. */
    List<RequiredText> requiredTexts() {
        return root.requiredTexts();
    }

    List<String> requiredFieldTexts() {
        return root.requiredFieldTexts();
    }

    /** Clears exactly the rows that the stage drops. */
    public void retain(String stream, ChunkReader reader, BitSet rows) {
        QueryWork.count(CHUNK_PASS_STEPS);
        if (!rows.isEmpty()) root.retain(stream, reader, rows);
    }

    private static Step search(SearchCondition condition) {
        return switch (condition) {
            case SearchCondition.All(var operands) ->
                    new All(operands.stream().map(ChunkFilter::search).toList());
            case SearchCondition.Any(var operands) ->
                    any(operands.stream().map(ChunkFilter::search).toList());
            case SearchCondition.Not(var operand) -> not(search(operand));
            case SearchCondition.Text(String text) -> text(text, evaluate(condition));
            case SearchCondition.ExactText(String text) ->
                    ifContaining(asciiParts(text), evaluate(condition));
            case SearchCondition.Holds(var expression) -> where(expression);
            case SearchCondition.Term(String token) ->
                    ifContaining(asciiParts(token), evaluate(condition));
            case SearchCondition.FieldIn(String field, var values) ->
                    ifPresent(field, values, evaluate(condition));
            case SearchCondition.FieldTest(String field, var operator, String value) ->
                    operator == ComparisonOperator.EQUAL
                            ? ifPresent(field, List.of(value), evaluate(condition))
                            : evaluate(condition);
        };
    }

    /** Only true rows are kept, so AND and OR are set operations. NOT is not, because of null. */
    private static Step where(Expr condition) {
        return switch (condition) {
            case Expr.And(var operands) ->
                    new All(operands.stream().map(ChunkFilter::where).toList());
            case Expr.Or(var operands) -> any(operands.stream().map(ChunkFilter::where).toList());
            case Expr.Compare(Expr.Field(String field), var operator, Expr.Literal(String value))
                    when operator == ComparisonOperator.EQUAL ->
                    ifPresent(field, List.of(value), evaluate(condition));
            default -> evaluate(condition);
        };
    }

    private static Step any(List<Step> steps) {
        return not(new All(steps.stream().map(ChunkFilter::not).toList()));
    }

    private static Step not(Step step) {
        return (stream, reader, rows) -> {
            var matches = (BitSet) rows.clone();
            step.retain(stream, reader, matches);
            rows.andNot(matches);
        };
    }

    private static Step text(String pattern, Step test) {
        List<AsciiTextFilter> parts = asciiParts(pattern);
        if (parts.size() > 1 || !CaseFolding.isAscii(pattern)) return ifContaining(parts, test);
        if (parts.isEmpty()) return KEEP_ALL;
        AsciiTextFilter part = parts.getFirst();
        return new Containing(
                part.requiredText(),
                (stream, reader, rows) ->
                        part.retain(
                                reader, rows, uncertain -> test.retain(stream, reader, uncertain)));
    }

    private static List<AsciiTextFilter> asciiParts(String pattern) {
        return WILDCARD_OR_NOT_ASCII
                .splitAsStream(CaseFolding.fold(pattern))
                .filter(part -> !part.isEmpty())
                .map(AsciiTextFilter::new)
                .toList();
    }

    /** Skips a test in the rows that lack one of the parts. */
    private static Step ifContaining(List<AsciiTextFilter> parts, Step test) {
        var steps = new ArrayList<Step>();
        for (AsciiTextFilter part : parts)
            steps.add(
                    new Containing(
                            part.requiredText(),
                            (_, reader, rows) -> part.retainPossible(reader, rows)));
        steps.add(test);
        return new All(steps);
    }

    /** Skips a test for equality in a chunk that has none of the values. */
    private static Step ifPresent(String field, List<String> values, Step test) {
        String column = Row.columnName(field);
        if (column == null || !values.stream().allMatch(CaseFolding::hasOneSpelling)) return test;
        List<String> folded = values.stream().map(CaseFolding::fold).toList();
        return new All(List.of(new PossiblyEqual(column, folded), test));
    }

    private static Step evaluate(SearchCondition condition) {
        CompiledSearch search = CompiledSearch.of(condition);
        return evaluate(search.fields(), search::matches);
    }

    private static Step evaluate(Expr condition) {
        CompiledExpression expression = CompiledExpression.of(condition);
        return evaluate(expression.fields(), expression::isTrue);
    }

    private static Step evaluate(Set<String> fields, Predicate<FieldLookup> test) {
        if (Set.of(LogEvent.INDEX).containsAll(fields)) {
            return (stream, _, rows) -> {
                if (!test.test(_ -> stream)) rows.clear();
            };
        }
        String column = fields.size() == 1 ? Row.columnName(fields.iterator().next()) : null;
        if (column != null) return (_, reader, rows) -> retainByCode(reader, column, test, rows);
        Step byRow = byRow(test);
        if (fields.equals(Set.of(LevelField.NAME))) {
            ChunkFilter byLabel =
                    ofChunks((stream, reader, rows) ->
                            LevelField.retain(stream, reader, rows, test));
            return (stream, reader, rows) -> {
                if (reader.column(LevelField.NAME) == null) byLabel.retain(stream, reader, rows);
                else byRow.retain(stream, reader, rows);
            };
        }
        ArrayPath path = fields.size() == 1 ? ArrayPath.of(fields.iterator().next()) : null;
        String array = path == null ? null : Row.columnName(path.array());
        if (path == null || array == null) return byRow;
        Predicate<FieldLookup> onArray =
                row -> {
                    Object value = path.read(row.get(array));
                    return test.test(_ -> value);
                };
        return (stream, reader, rows) -> {
            // A stored field can have the name of the path.
            if (reader.column(path.name()) != null) byRow.retain(stream, reader, rows);
            else retainByCode(reader, array, onArray, rows);
        };
    }

    private static Step byRow(Predicate<? super Row> test) {
        return (stream, reader, rows) -> {
            var row = new Row();
            for (int at = rows.nextSetBit(0); at >= 0; at = rows.nextSetBit(at + 1)) {
                if (!test.test(row.reset(stream, reader, at))) rows.clear(at);
            }
        };
    }

    private static void retainByCode(
            ChunkReader reader, String name, Predicate<FieldLookup> test, BitSet rows) {
        FieldColumn column = reader.column(name);
        if (column == null) {
            if (!test.test(_ -> null)) rows.clear();
            return;
        }
        column.retain(
                rows,
                code -> {
                    QueryWork.nextEvent();
                    return test.test(_ -> column.value(code));
                });
    }
}
