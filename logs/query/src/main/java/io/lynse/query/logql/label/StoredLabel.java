package io.lynse.query.logql.label;

import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.query.aggregate.DerivedKey;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.expression.Row;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.FieldColumn;
import io.lynse.query.transform.ChunkFilter;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A label of the events as they are stored. Filters and group keys read it by column, and convert
 * each dictionary code once. An absent label is empty. Thread-safe.
 *
 * @param inSelector whether a selector reads the label. A selector does not see metadata.
 */
public record StoredLabel(String name, boolean inSelector) implements DerivedKey {
    /** The name of an event's stream. No client can set this label. */
    public static final String TENANT = "__tenant_id__";

    /** The labels that an event can have without a field of their name. */
    private static final Set<String> DERIVED =
            Set.of(LogEvent.INDEX, DetectedLevel.LABEL, ServiceName.LABEL);

    public static StoredLabel inSelector(String name) {
        return new StoredLabel(name, true);
    }

    public static StoredLabel inPipeline(String name) {
        return new StoredLabel(name, false);
    }

    /** Returns the names of the stream labels of a pushed event, given its {@code _labels}. */
    public static Set<String> namesOfPushed(String list) {
        return PushedNames.parse(new PushedNames.Lists(list, "")).streamNames();
    }

    /**
     * Returns the fields that a selector reads of a pushed event, with that of the service first.
     */
    public static List<String> fieldsOfPushed(String list) {
        Map<String, String> labels = PushedNames.parse(new PushedNames.Lists(list, "")).labels();
        return Stream.concat(
                        ServiceName.ofPushed(labels).inputs().stream()
                                .map(LabelSource.Input::field),
                        labels.values().stream().sorted())
                .distinct()
                .toList();
    }

    @Override
    public String valueOf(Row row) {
        LabelReader label = ChunkLabels.of(row).scheme(row.position()).label(name, inSelector);
        return Objects.requireNonNullElse(label.read(row.position()), "");
    }

    /**
     * Returns a filter on the label's text.
     *
     * @param onlyValue the only text that passes the test, if that is known
     */
    public ChunkFilter filter(@Nullable String onlyValue, Predicate<String> test) {
        ChunkFilter.Step step =
                (stream, reader, rows) -> retainByColumns(stream, reader, rows, onlyValue, test);
        if (!inSelector && onlyValue != null && !DERIVED.contains(name) && !name.startsWith("_"))
            return ChunkFilter.ofFieldText(onlyValue, step);
        // The level can come from the line, and the choice of the stream already tests the tenant.
        boolean usesLabelTable =
                inSelector && !name.equals(DetectedLevel.LABEL) && !name.equals(TENANT);
        ChunkFilter byLabel =
                usesLabelTable ? ChunkFilter.ofLabels(step) : ChunkFilter.ofChunks(step);
        return onlyValue != null && matchesRequestSource(onlyValue)
                ? byLabel.or(SourceMatcher.filter(name, onlyValue))
                : byLabel;
    }

    /** Returns whether the {@link #filter} also accepts events by the source of their request. */
    public boolean matchesRequestSource(@Nullable String onlyValue) {
        return inSelector && onlyValue != null && SourceMatcher.isNamedBy(name);
    }

    /** Returns whether the stream and the pushed labels of an event always determine this label. */
    public boolean followsFromLabelSet() {
        return !name.equals(DetectedLevel.LABEL)
                && (inSelector || name.equals(TENANT) || DERIVED.contains(name));
    }

    /** Returns those of the rows whose client did not send this name as a stream label. */
    public BitSet findUnsent(String stream, ChunkReader reader, BitSet rows) {
        return new ChunkLabels(stream, reader)
                .partition(rows, scheme -> scheme.wasSent(name))
                .getOrDefault(false, new BitSet());
    }

    /** Returns whether only a stored field of this spelling can supply the label. */
    private boolean needsField() {
        // The names of the tenant and of the built-in columns start with an underscore.
        return inSelector && !DERIVED.contains(name) && !name.startsWith("_");
    }

    private void retainByColumns(
            String stream,
            ChunkReader reader,
            BitSet rows,
            @Nullable String onlyValue,
            Predicate<String> test) {
        if (needsField() && !test.test("")) retainCandidates(reader, rows, onlyValue, test);
        Map<LabelSource, BitSet> parts = partition(stream, reader, rows);
        rows.clear();
        parts.forEach((source, part) -> rows.or(matches(source, reader, part, onlyValue, test)));
    }

    /**
     * Keeps the rows in which any field of this spelling passes the test. That is cheaper than
     * finding the field that is each row's label.
     */
    private void retainCandidates(
            ChunkReader reader, BitSet rows, @Nullable String onlyValue, Predicate<String> test) {
        var candidates = new BitSet();
        for (String field : new LabelColumns(reader).fields(name)) {
            LabelSource source = LabelSource.ofFields(List.of(field));
            candidates.or(matches(source, reader, (BitSet) rows.clone(), onlyValue, test));
        }
        rows.and(candidates);
    }

    private Map<LabelSource, BitSet> partition(String stream, ChunkReader reader, BitSet rows) {
        if (rows.isEmpty()) return Map.of();
        boolean isStream =
                name.equals(TENANT)
                        || (name.equals(LogEvent.INDEX)
                                && !reader.fieldNames().contains(PushedLabels.CLIENT_INDEX));
        if (isStream) return Map.of(LabelSource.ofConstant(stream), (BitSet) rows.clone());
        return new ChunkLabels(stream, reader)
                .partition(rows, scheme -> scheme.label(name, inSelector).source());
    }

    /** Returns the rows that pass the test. Changes the given set. */
    private static BitSet matches(
            LabelSource source,
            ChunkReader reader,
            BitSet undecided,
            @Nullable String onlyValue,
            Predicate<String> test) {
        var matches = new BitSet();
        boolean fallbackMayPass =
                source.detectsLevel()
                        || test.test(Objects.requireNonNullElse(source.constant(), ""));
        for (int i = 0; i < source.inputs().size() && !undecided.isEmpty(); i++) {
            LabelSource.Input input = source.inputs().get(i);
            var passed = (BitSet) undecided.clone();
            if (onlyValue != null && input.reading().keepsText())
                ChunkFilter.retainPossiblyEqual(reader, input.field(), onlyValue, passed);
            retain(reader, input, passed, value -> value != null && test.test(value));
            matches.or(passed);
            if (i + 1 == source.inputs().size() && !fallbackMayPass) return matches;
            retain(reader, input, undecided, Objects::isNull);
        }
        if (!source.detectsLevel()) {
            if (fallbackMayPass) matches.or(undecided);
            return matches;
        }
        var label = new LabelReader(source, reader);
        var passesByLevel = new HashMap<String, Boolean>();
        for (int row = undecided.nextSetBit(0); row >= 0; row = undecided.nextSetBit(row + 1)) {
            if (passesByLevel.computeIfAbsent(fallback(label, row), test::test)) matches.set(row);
        }
        return matches;
    }

    private static void retain(
            ChunkReader reader,
            LabelSource.Input input,
            BitSet rows,
            Predicate<@Nullable String> test) {
        if (rows.isEmpty()) return;
        FieldColumn column = reader.column(input.field());
        if (column == null) {
            if (!test.test(null)) rows.clear();
            return;
        }
        IntPredicate acceptsCode =
                code -> {
                    QueryWork.nextEvent();
                    return test.test(input.reading().apply(column.value(code)));
                };
        column.retain(rows, acceptsCode);
    }

    private static String fallback(LabelReader label, int row) {
        if (label.source().detectsLevel()) QueryWork.nextEvent();
        return Objects.requireNonNullElse(label.fallback(row), "");
    }

    @Override
    public int encode(String stream, ChunkReader reader, BitSet rows, int[] codes) {
        var dictionary = new HashMap<String, Integer>();
        partition(stream, reader, rows)
                .forEach((source, part) -> encode(source, reader, part, dictionary, codes));
        return dictionary.size();
    }

    private static void encode(
            LabelSource source,
            ChunkReader reader,
            BitSet undecided,
            Map<String, Integer> dictionary,
            int[] codes) {
        for (LabelSource.Input input : source.inputs()) {
            FieldColumn column = undecided.isEmpty() ? null : reader.column(input.field());
            if (column != null) encode(column, input.reading(), undecided, dictionary, codes);
        }
        var label = new LabelReader(source, reader);
        int code = -1;
        for (int row = undecided.nextSetBit(0); row >= 0; row = undecided.nextSetBit(row + 1)) {
            if (code < 0 || source.detectsLevel()) code = codeOf(fallback(label, row), dictionary);
            codes[row] = code;
        }
    }

    /** Encodes the rows for which the column gives a label, and clears them. */
    private static void encode(
            FieldColumn column,
            LabelSource.Reading reading,
            BitSet undecided,
            Map<String, Integer> dictionary,
            int[] codes) {
        // By the column's code: 0 if unknown, -1 if it gives no label, or the label's code plus 1.
        var known = new int[column.codeLimit()];
        var remaining = new BitSet();
        for (int row = undecided.nextSetBit(0); row >= 0; row = undecided.nextSetBit(row + 1)) {
            int stored = column.code(row);
            if (known[stored] == 0) {
                QueryWork.nextEvent();
                String value = reading.apply(column.value(stored));
                known[stored] = value == null ? -1 : codeOf(value, dictionary) + 1;
            }
            if (known[stored] < 0) remaining.set(row);
            else codes[row] = known[stored] - 1;
        }
        undecided.and(remaining);
    }

    private static int codeOf(String value, Map<String, Integer> dictionary) {
        return dictionary.computeIfAbsent(value, _ -> dictionary.size());
    }
}
