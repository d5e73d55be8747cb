package io.lynse.query.logql.label;

import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.CountedReader;
import io.lynse.query.source.LineTemplate;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * One stored event on its way through a LogQL pipeline. The line and the stored labels are read on
 * demand, and the row is not changed. Not thread-safe.
 */
public final class LabeledLine {
    public static final String ERROR = "__error__";
    public static final String ERROR_DETAILS = "__error_details__";

    /** The heap size of a label in a map, apart from its text. */
    public static final int LABEL_BYTES = 144;

    private static final int COMPUTED_CHARS_MAX = 8 << 20;
    private static final String RESOURCE_PREFIX = "resource.";

    private final Row row;
    private final Map<String, String> parsed = new HashMap<>();

    /** The stored labels and fields that were removed. */
    private @Nullable Set<String> hidden;

    /** If not null, all other stored labels and fields were removed. */
    private @Nullable Set<String> kept;

    private @Nullable String line;
    private @Nullable LabelScheme scheme;
    private boolean isLineChanged;
    private boolean showsTenant;
    private long computedChars;

    public LabeledLine(Row row) {
        this.row = row;
    }

    /** Returns a new line of the same event, as it is before any step. */
    public LabeledLine original() {
        var original = new LabeledLine(row);
        original.showsTenant = showsTenant;
        if (!isLineChanged) original.line = line;
        return original;
    }

    /** Makes {@link StoredLabel#TENANT} one of the stream labels. */
    public void showTenant() {
        showsTenant = true;
    }

    private LabelScheme scheme() {
        if (scheme == null) scheme = ChunkLabels.of(row).scheme(row.position());
        return scheme;
    }

    public static boolean isErrorLabel(String name) {
        return name.equals(ERROR) || name.equals(ERROR_DETAILS);
    }

    public long timeNanos() {
        return row.reader().timesNanos()[row.position()];
    }

    public String line() {
        if (line == null) line = (String) Objects.requireNonNull(row.get(LogEvent.RAW));
        QueryWork.count(QueryWork.ITEM_STEPS + line.length());
        return line;
    }

    /**
     * Returns the size of the line in UTF-8, or the total size if the row stands for many events.
     */
    public long lineSize() {
        return row.reader() instanceof CountedReader counted
                ? counted.lineBytes()
                : line().getBytes(StandardCharsets.UTF_8).length;
    }

    public void setLine(String text) {
        line = text;
        isLineChanged = true;
    }

    /**
     * Returns the planner's plan for the template of this line, or null if it must read the line.
     */
    public <T> @Nullable T plan(TemplatePlans.Planner<T> planner) {
        LineTemplate template = isLineChanged ? null : row.reader().template(row.position());
        return template == null
                ? null
                : ChunkLabels.of(row).plans().get(template, row.position(), planner);
    }

    /** Returns a part of this line, for a {@linkplain #plan plan}. */
    public String text(LineTemplate.Hole hole) {
        String text = hole.text(row.position());
        QueryWork.count(16 + text.length());
        return text;
    }

    /** Returns the value of a label, or an empty string. */
    public String get(String name) {
        return Objects.requireNonNullElse(find(name), "");
    }

    /**
     * Returns the value of a label or null. {@link LabelScheme} says which fields count as labels.
     */
    public @Nullable String find(String name) {
        String value = parsed.get(name);
        QueryWork.count(16 + (value == null ? 0 : value.length()));
        if (value != null || !showsStored(name)) return value;
        return stored(name, false);
    }

    /**
     * Returns the value that a selector tests, whatever the pipeline has done, or an empty string.
     */
    public String streamLabel(String name) {
        return Objects.requireNonNullElse(stored(name, true), "");
    }

    private @Nullable String stored(String name, boolean inSelector) {
        return scheme().label(name, inSelector).read(row.position());
    }

    private boolean showsStored(String name) {
        return (hidden == null || !hidden.contains(name))
                && !parsed.containsKey(name)
                && (kept == null || kept.contains(name) || name.equals(StoredLabel.TENANT))
                && !isErrorLabel(name);
    }

    public void set(String name, String value) {
        charge(name.length() + value.length());
        QueryWork.allocate(LABEL_BYTES);
        parsed.put(name, value);
    }

    /** Counts computed text. Throws QUERY_MEMORY_EXCEEDED if there is too much for one line. */
    public void charge(int chars) {
        computedChars += chars;
        if (computedChars <= COMPUTED_CHARS_MAX) {
            QueryWork.allocate(2L * chars);
            return;
        }
        throw new QueryException(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "The text computed for one log line exceeds the limit of "
                        + COMPUTED_CHARS_MAX
                        + " characters.",
                "Extract fewer labels, or shorten the templates.");
    }

    /** Adds a label that a parser found, unless an earlier one has the name. */
    public void extract(String key, String value) {
        if (key.isEmpty()) return;
        QueryWork.count(QueryWork.ITEM_STEPS + key.length());
        String name = extractedName(LabelColumns.spelling(key));
        if (!parsed.containsKey(name)) set(name, value);
    }

    /**
     * Returns the name under which a parser stores a label, so that it replaces no stream label. As
     * in Loki, it does replace metadata.
     */
    public String extractedName(String name) {
        return isReserved(name) ? name + "_extracted" : name;
    }

    /**
     * Hides a stored field that is not a label, so that it cannot stand in for a capture that did
     * not match.
     */
    public void hideField(String name) {
        if (scheme().showsFields() && isField(name)) hide(name);
    }

    /** A query that was written for Loki does not expect the name of the stream to be a label. */
    private boolean isReserved(String name) {
        if (isErrorLabel(name) || name.equals(StoredLabel.TENANT)) return true;
        if (scheme().isPushed()) return scheme().wasSent(name) || name.equals(ServiceName.LABEL);
        return scheme().streamNames().contains(name)
                && (name.equals(DetectedLevel.LABEL) || stored(name, false) != null);
    }

    private boolean isField(String name) {
        return !scheme().streamNames().contains(name)
                && !scheme().metadataNames().contains(name)
                && !name.equals(StoredLabel.TENANT);
    }

    /** Records an error, unless the line already has one. */
    public void fail(String error, String details) {
        if (parsed.putIfAbsent(ERROR, error) == null) parsed.put(ERROR_DETAILS, details);
    }

    public void remove(String name) {
        parsed.remove(name);
        hide(name);
    }

    private void hide(String name) {
        if (hidden == null) hidden = new HashSet<>();
        hidden.add(name);
    }

    /** Removes all other labels, except the error and the tenant. */
    public void retain(Set<String> names) {
        QueryWork.count(16L * parsed.size());
        parsed.keySet().removeIf(name -> !names.contains(name) && !isErrorLabel(name));
        if (kept == null) kept = new HashSet<>(names);
        else kept.retainAll(names);
    }

    public Map<String, String> streamLabels() {
        Map<String, String> labels = visibleValues(scheme().streamNames());
        if (!showsTenant) return labels;
        // The stream's name would keep the series of tenants apart in `without (__tenant_id__)`.
        if (!scheme().wasSent(LogEvent.INDEX)) labels.remove(LogEvent.INDEX);
        labels.putAll(visibleValues(List.of(StoredLabel.TENANT)));
        return labels;
    }

    public Map<String, String> metadata() {
        return visibleValues(scheme().metadataNames());
    }

    public boolean hasParsed(Set<String> names) {
        return parsed.size() >= names.size() && parsed.keySet().containsAll(names);
    }

    public Map<String, String> parsedLabels() {
        return Collections.unmodifiableMap(parsed);
    }

    /** Returns the stream labels, the metadata and the parsed labels in a new map. */
    public Map<String, String> allLabels() {
        Map<String, String> labels = streamLabels();
        labels.putAll(metadata());
        labels.putAll(parsed);
        return labels;
    }

    /**
     * Returns the series of this line. Most lines have the labels of an earlier line of their
     * chunk, and reuse its series. The line must not change afterwards.
     *
     * @param names the labels that {@code compute} reads by name
     * @param readsAll whether {@code compute} also reads {@link #allLabels}
     * @param compute must be the same function for all lines of the query
     */
    public Labels series(Collection<String> names, boolean readsAll, Supplier<Labels> compute) {
        var key = new ArrayList<@Nullable Object>(readsAll ? 16 : names.size());
        for (String name : names) key.add(find(name));
        if (readsAll) {
            key.add(parsed);
            addStoredLabels(key);
        }
        long keyBytes = 2 * computedChars + LABEL_BYTES * (1L + parsed.size()) + 8L * key.size();
        return ChunkLabels.of(row).series(key, keyBytes, compute);
    }

    /**
     * Returns the result of {@code compute}, which reads only {@link #streamLabels} and {@link
     * #metadata}. It is reused like a {@link #series}, and a query uses only one of the two
     * methods.
     */
    public Labels storedLabels(Supplier<Labels> compute) {
        var key = new ArrayList<@Nullable Object>(16);
        addStoredLabels(key);
        return ChunkLabels.of(row).series(key, LABEL_BYTES + 8L * key.size(), compute);
    }

    private void addStoredLabels(List<@Nullable Object> key) {
        key.add(scheme());
        for (LabelScheme.NamedLabel each : scheme().allLabels())
            key.add(showsStored(each.name()) ? each.label().read(row.position()) : null);
        QueryWork.count(16L * key.size());
        if (showsTenant) key.add(find(StoredLabel.TENANT));
    }

    /** Returns the stored fields that are not labels, if a pipeline can read them. */
    public Map<String, String> otherFields() {
        var fields = new HashMap<String, String>();
        if (!scheme().showsFields()) return fields;
        new TreeMap<>(row.toMap())
                .forEach((field, value) -> {
                    if (ChunkReader.isBuiltIn(field) || PushedLabels.isNameList(field)) return;
                    String name = shownName(field, Values.text(value));
                    if (!isField(name) || !showsStored(name)) return;
                    if (name.equals(field) || !fields.containsKey(name))
                        fields.put(name, Values.text(value));
                });
        return fields;
    }

    /** Loki shows a resource attribute without a prefix. The name must read the same value. */
    private String shownName(String field, String value) {
        if (scheme().isPushed() && field.startsWith(RESOURCE_PREFIX)) {
            String name = LabelColumns.spelling(field.substring(RESOURCE_PREFIX.length()));
            if (value.equals(stored(name, false))) return name;
        }
        return LabelColumns.spelling(field);
    }

    private Map<String, String> visibleValues(Collection<String> names) {
        var labels = new HashMap<String, String>();
        for (String name : names) {
            String value = showsStored(name) ? get(name) : "";
            if (!value.isEmpty()) labels.put(name, value);
        }
        return labels;
    }
}
