package io.lynse.query.transform;

import io.lynse.query.expression.ArrayPath;
import io.lynse.query.expression.Row;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.RequiredText;
import io.lynse.query.source.RequiredValue;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The row-by-row commands at the start of a query. The leading searches and conditions run on whole
 * chunks, and the commands after them run on single rows. Thread-safe.
 */
public final class EventSelection {
    private final List<ChunkFilter> filters = new ArrayList<>();
    private final List<RowTransform> transforms = new ArrayList<>();
    private final List<Predicate<Row>> actions = new ArrayList<>();
    private final boolean transformsDropRows;
    private final List<RowTransform> stages;

    /** The longest value that the filters require, which is likely to be the rarest. */
    private final @Nullable RequiredValue requiredValue;

    /** The longest text that the filters require. */
    private final @Nullable RequiredText requiredText;

    public EventSelection(List<? extends RowTransform> stages) {
        this.stages = List.copyOf(stages);
        boolean drops = false;
        for (RowTransform stage : stages) {
            ChunkFilter filter = transforms.isEmpty() ? stage.chunkFilter() : null;
            if (filter != null) {
                if (!filter.keepsAll()) filters.add(filter);
            } else {
                transforms.add(stage);
                actions.add(stage.compile());
                drops |= stage.dropsRows();
            }
        }
        transformsDropRows = drops;
        RequiredValue longestValue = null;
        RequiredText longestText = null;
        for (ChunkFilter filter : filters) {
            for (RequiredValue value : filter.requiredValues())
                if (longestValue == null || value.text().length > longestValue.text().length)
                    longestValue = value;
            for (RequiredText text : filter.requiredTexts())
                if (longestText == null || text.text().length > longestText.text().length)
                    longestText = text;
        }
        requiredValue = longestValue;
        requiredText = longestText;
    }

    /** Returns true only if {@link #filter} would clear every row of the chunk. */
    public boolean rulesOut(EventChunk chunk) {
        return (requiredValue != null && chunk.lacks(requiredValue))
                || (requiredText != null && chunk.lacks(requiredText));
    }

    /** Is like {@link #rulesOut}, but also runs the filters, which can read columns. */
    public boolean matchesNoRow(String stream, EventChunk chunk) {
        if (rulesOut(chunk)) return true;
        try (ChunkReader reader = chunk.open()) {
            var rows = new BitSet(chunk.size());
            rows.set(0, chunk.size());
            filter(stream, reader, rows);
            return rows.isEmpty();
        }
    }

    /**
     * Returns the values and texts that every match contains, apart from those of label matchers.
     */
    public List<byte[]> requiredTexts() {
        var texts = new ArrayList<byte[]>();
        for (ChunkFilter filter : filters) {
            if (filter.readsOnlyLabels()) continue;
            for (RequiredValue value : filter.requiredValues()) texts.add(value.text());
            for (RequiredText text : filter.requiredTexts()) texts.add(text.text());
            for (String text : filter.requiredFieldTexts())
                texts.add(text.getBytes(StandardCharsets.US_ASCII));
        }
        return texts;
    }

    /** Returns whether a filter other than a label matcher requires a value of a field. */
    public boolean requiresValue() {
        return filters.stream()
                .anyMatch(
                        filter -> !filter.readsOnlyLabels() && !filter.requiredValues().isEmpty());
    }

    public LabelPruning newLabelPruning() {
        var matchers = new ArrayList<ChunkFilter>();
        for (ChunkFilter filter : filters) if (filter.readsOnlyLabels()) matchers.add(filter);
        return new LabelPruning(matchers);
    }

    /** Returns the fields that the commands read, or null if they can read any. */
    public @Nullable Set<String> reads() {
        var fields = new HashSet<String>();
        for (RowTransform stage : stages) {
            Collection<String> read = stage.reads();
            if (read == null) return null;
            fields.addAll(read);
        }
        return fields;
    }

    /** See {@link RowTransform#sharedField}. */
    public @Nullable String sharedField() {
        return transforms.isEmpty() ? null : transforms.getLast().sharedField();
    }

    /** Returns whether no command can drop a row. */
    public boolean keepsAll() {
        return filters.isEmpty() && !transformsDropRows;
    }

    /** Clears the rows that the leading searches and conditions drop. */
    public void filter(String stream, ChunkReader reader, BitSet rows) {
        for (ChunkFilter filter : filters) {
            if (!rows.isEmpty()) filter.retain(stream, reader, rows);
        }
    }

    /** Applies the other commands to a row. Returns false if one of them drops the row. */
    public boolean transform(Row row) {
        for (int i = 0; i < transforms.size(); i++) {
            if (!actions.get(i).test(row)) return false;
        }
        return true;
    }

    /** Returns false if a caller that reads only these fields can skip {@link #transform}. */
    public boolean needsTransforms(Collection<String> fields) {
        return transformsDropRows || fields.stream().anyMatch(this::mayChange);
    }

    /** Returns false only if the field always keeps the value of the stored event. */
    public boolean mayChange(String field) {
        String array = ArrayPath.arrayOf(field);
        return transforms.stream().anyMatch(each -> each.mayChange(field) || each.mayChange(array));
    }
}
