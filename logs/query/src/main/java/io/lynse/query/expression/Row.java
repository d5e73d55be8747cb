package io.lynse.query.expression;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.LevelField;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkRow;
import io.lynse.query.source.FieldColumn;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;

/**
 * A mutable, reusable row. It is either a stored event, which is read on demand and overlaid with
 * changes, or only plain values. Not thread-safe.
 *
 * <p>{@code source} and {@code sourcetype} are aliases of {@code _source} and {@code _sourcetype},
 * unless a command has created a field with the name of the alias.
 *
 * <p>An {@link ArrayPath} without a value of its own is read from its array. If null is assigned to
 * such a path, the row holds an empty list, because a null would be lost in {@link #toMap}.
 */
public final class Row implements FieldLookup, ChunkRow {
    static final int COMPUTED_CHARS_MAX = 8 << 20;
    private static final int ENTRY_BYTES = 48;
    private static final int FIELD_STEPS = 16;

    /** A null value hides the stored field. */
    private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

    private @Nullable ChunkReader reader;
    private @Nullable Object chunkView;

    /** Outlasts {@link #reset(Map)}, which a stage can call for each event. */
    private @Nullable ChunkReader viewedReader;

    private String stream = "";
    private int position;
    private long computedChars;

    /** Returns the built-in field that an alias stands for, or else the name itself. */
    public static String resolveAlias(String field) {
        return switch (field) {
            case "source" -> LogEvent.SOURCE;
            case "sourcetype" -> LogEvent.SOURCE_TYPE;
            default -> field;
        };
    }

    /**
     * Returns the name of the chunk column that holds a field of an unmodified event. Returns null
     * for {@code _time}, {@code _raw}, {@code index}, the {@link LevelField} and array paths, which
     * are not columns.
     */
    public static @Nullable String columnName(String field) {
        return switch (field) {
            case LogEvent.TIME, LogEvent.RAW, LogEvent.INDEX, LevelField.NAME -> null;
            default -> ArrayPath.of(field) == null ? resolveAlias(field) : null;
        };
    }

    /**
     * Makes this row the unmodified event at a position of a chunk. This releases the memory of the
     * values that the thread has computed for the previous event.
     */
    public Row reset(String stream, ChunkReader reader, int position) {
        QueryWork.nextEvent();

        this.stream = stream;
        this.reader = reader;
        this.position = position;
        computedChars = 0;
        if (!values.isEmpty()) values.clear();
        return this;
    }

    /** Makes this row a copy of plain values. */
    public Row reset(Map<String, ? extends @Nullable Object> fields) {
        reader = null;
        computedChars = 0;
        values.clear();
        QueryWork.count((long) FIELD_STEPS * fields.size());
        values.putAll(fields);
        return this;
    }

    /** Drops the references to all values. */
    public void clear() {
        reader = null;
        chunkView = null;
        viewedReader = null;
        values.clear();
    }

    @Override
    public @Nullable Object get(String field) {
        Object value = getByName(field);
        QueryWork.count(
                FIELD_STEPS + (value instanceof String text ? text.length() : field.length()));
        if (value instanceof List<?> list && list.isEmpty()) return null;
        ArrayPath path = value == null ? ArrayPath.of(field) : null;
        return path == null ? value : path.read(getByName(path.array()));
    }

    private @Nullable Object getByName(String field) {
        if (!values.isEmpty()) {
            String name = values.containsKey(field) ? field : resolveAlias(field);
            if (values.containsKey(name)) return values.get(name);
        }
        if (reader == null) return null;
        return switch (field) {
            case LogEvent.TIME -> Values.instant(reader.timesNanos()[position]);
            case LogEvent.RAW -> reader.raw(position);
            case LogEvent.INDEX -> stream;
            case LevelField.NAME -> LevelField.valueOf(this);
            default -> {
                FieldColumn column = reader.column(resolveAlias(field));
                yield column == null ? null : column.value(column.code(position));
            }
        };
    }

    /** Returns the stream of this stored event. */
    public String stream() {
        return stream;
    }

    @Override
    public ChunkReader reader() {
        return Objects.requireNonNull(reader);
    }

    @Override
    public int position() {
        return position;
    }

    @Override
    public <T> T chunkView(Class<T> type, BiFunction<String, ChunkReader, T> create) {
        if (reader().equals(viewedReader) && type.isInstance(chunkView))
            return type.cast(chunkView);
        T view = create.apply(stream, reader());
        chunkView = view;
        viewedReader = reader;
        return view;
    }

    @Override
    public Collection<Object> searchedValues() {
        Map<String, Object> stored = Map.of();
        if (reader != null) {
            boolean hasStoredLine = !values.containsKey(LogEvent.RAW);
            stored = hasStoredLine ? reader.attributes(position) : reader.fields(position);
        }
        QueryWork.count((long) QueryWork.ITEM_STEPS * (stored.size() + values.size()));
        if (values.isEmpty()) return stored.values();
        var fields = new LinkedHashMap<String, @Nullable Object>(stored);
        fields.putAll(values);
        var searched = new ArrayList<Object>();
        fields.forEach((name, value) -> {
            if (value != null && !ChunkReader.isBuiltIn(resolveAlias(name))) searched.add(value);
        });
        return searched;
    }

    /**
     * Sets a field. Throws QUERY_MEMORY_EXCEEDED if too much text was assigned to this row, or if
     * the query has no memory for the value.
     */
    public void set(String field, @Nullable Object value) {
        computedChars += Multivalues.chars(value);
        if (computedChars > COMPUTED_CHARS_MAX) {
            throw new QueryException(
                    QueryException.Code.QUERY_MEMORY_EXCEEDED,
                    "The strings computed for one row exceed the limit of "
                            + COMPUTED_CHARS_MAX
                            + " characters.",
                    "Assign fewer fields, or shorten their values with substr.");
        }
        QueryWork.allocate(ENTRY_BYTES + 2L * field.length() + QueryBudget.sizeOf(value));
        values.put(field, value);
        if (value == null) hideArrayPath(field);
    }

    private void hideArrayPath(String field) {
        if (ArrayPath.of(field) != null && get(field) != null) values.put(field, List.of());
    }

    /** Sets the field that {@link #get} reads for this name. */
    public void replace(String field, @Nullable Object value) {
        set(values.containsKey(field) ? field : resolveAlias(field), value);
    }

    /** Removes the field that {@link #get} reads for this name. */
    public void remove(String field) {
        values.put(values.containsKey(field) ? field : resolveAlias(field), null);
    }

    /** Keeps only the given fields, in the given order. */
    public void retain(List<String> fields) {
        var kept = new LinkedHashMap<String, @Nullable Object>();
        for (String field : fields) kept.put(field, get(field));
        reader = null;
        values.clear();
        values.putAll(kept);
        kept.forEach((field, value) -> {
            if (value == null) hideArrayPath(field);
        });
    }

    /** Returns the fields that are not null, in output order, in a new map. */
    public Map<String, Object> toMap() {
        QueryWork.count((long) FIELD_STEPS * values.size());
        var fields = new LinkedHashMap<String, Object>();
        if (reader != null) {
            fields.put(LogEvent.TIME, Values.instant(reader.timesNanos()[position]));
            fields.put(LogEvent.RAW, reader.raw(position));
            fields.put(LogEvent.INDEX, stream);
            fields.putAll(reader.fields(position));
            QueryWork.count((long) QueryWork.ITEM_STEPS * fields.size());
        }
        values.forEach((name, value) -> {
            if (value == null) fields.remove(name);
            else fields.put(name, value);
        });
        return fields;
    }
}
