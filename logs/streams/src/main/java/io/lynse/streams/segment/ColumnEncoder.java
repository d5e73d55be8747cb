package io.lynse.streams.segment;

import io.lynse.events.model.EventRun;
import io.lynse.events.model.FieldType;
import io.lynse.query.source.AsciiSearch;
import io.lynse.query.source.FieldSummary;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.BytesDictionary;
import io.lynse.streams.codec.PackedLongs;
import io.lynse.streams.codec.ValueBounds;
import io.lynse.streams.codec.ValueList;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Collects and encodes one column of a chunk. Its cost is proportional to its number of values. */
final class ColumnEncoder {
    /** Up to these sizes, reading the dictionary costs about as much as reading a Bloom page. */
    private static final int UNFILTERED_VALUES_MAX = 32;

    private static final int UNFILTERED_BYTES_MAX = 4096;
    private static final int TYPE_COUNT = FieldType.values().length;

    private final String name;
    private final long nameHash;

    private final BytesDictionary dictionary = new BytesDictionary();
    private final int[] rowsOfType = new int[TYPE_COUNT];

    /** The row of each id. It is empty as long as no row has lacked the field. */
    private int[] rows = {};

    private int[] ids = new int[2];
    private int index;
    private int lastRow = -1;
    private int count;

    ColumnEncoder(String name, int index) {
        this.name = name;
        this.index = index;
        nameHash = EventHash.ofName(name);
    }

    /** Returns whether every row has the column, and its arrays are not oversized. */
    boolean isWorthReusing(int chunkRows) {
        return count == chunkRows && ids.length <= 4 * count && dictionary.isCompact();
    }

    /** Empties the column for another chunk, and keeps its arrays. */
    void clear(int newIndex) {
        index = newIndex;
        dictionary.clear();
        Arrays.fill(rowsOfType, 0);
        rows = new int[0];
        lastRow = -1;
        count = 0;
    }

    BytesDictionary dictionary() {
        return dictionary;
    }

    int index() {
        return index;
    }

    /** Adds the value of a row after the previous one. */
    void add(int row, FieldType type, byte[] bytes, int offset, int length) {
        if (lastRow == row)
            throw new IllegalArgumentException("an event has two fields named " + name);
        lastRow = row;
        if (count == ids.length) ids = Arrays.copyOf(ids, 4 * count);
        if (row != count) recordRow(count, row);
        ids[count++] = dictionary.add(bytes, offset, length, type.code());
        rowsOfType[type.code()]++;
    }

    /** Adds a field of the first events of a run. They follow the row that was added last. */
    void addRun(EventRun run, int field, int events) {
        if (count + events > ids.length) ids = Arrays.copyOf(ids, 4 * Math.max(count, events));
        if (lastRow != count - 1) {
            for (int i = 0; i < events; i++) recordRow(count + i, lastRow + 1 + i);
        }
        int tag = run.type(field).code();
        byte[] bytes = run.bytes();
        if (run.isInLabelSet(field)) {
            Arrays.fill(ids, count, count + events, ids[count - 1]);
        } else {
            for (int i = 0; i < events; i++)
                ids[count + i] =
                        dictionary.add(bytes, run.offset(i, field), run.length(i, field), tag);
        }
        rowsOfType[tag] += events;
        lastRow += events;
        count += events;
    }

    /** Adds the previous value again, in a column that every row has. */
    void repeat(int row) {
        lastRow = row;
        if (count == ids.length) ids = Arrays.copyOf(ids, 4 * count);
        ids[count] = ids[count - 1];
        rowsOfType[dictionary.tag(ids[count++])]++;
    }

    /** Returns whether the last two values are equal. */
    boolean endsWithRepeat() {
        return count > 1 && ids[count - 1] == ids[count - 2];
    }

    private void recordRow(int position, int row) {
        if (rows.length == 0) rows = firstRows(ids.length);
        else if (rows.length < ids.length) rows = Arrays.copyOf(rows, ids.length);
        rows[position] = row;
    }

    private static int[] firstRows(int count) {
        return IntStream.range(0, count).toArray();
    }

    /** Appends the column of a field, and adds {@link EventHash#ofField} to the sum of each row. */
    ColumnInfo writeField(ByteSink out, ByteSink content, FrameWriter frames, long[] hashOfRow) {
        long[] hashes = dictionary.hashes();
        var fieldHashes = new long[hashes.length];
        for (int id = 0; id < hashes.length; id++)
            fieldHashes[id] =
                    EventHash.ofField(nameHash, FieldType.of(dictionary.tag(id)), hashes[id]);
        for (int i = 0; i < count; i++)
            hashOfRow[rows.length == 0 ? i : rows[i]] += fieldHashes[ids[i]];
        return write(out, content, frames, hashOfRow.length, hashes);
    }

    /** Appends the column of the templates, which is never searched by value. */
    ColumnInfo writeTemplates(ByteSink out, ByteSink content, FrameWriter frames) {
        return write(out, content, frames, count, null);
    }

    /**
     * @param content scratch space
     * @param hashes the hash of each value, or null if the column needs no Bloom filter
     */
    private ColumnInfo write(
            ByteSink out,
            ByteSink content,
            FrameWriter frames,
            int chunkRows,
            long @Nullable [] hashes) {

        int offset = out.size();
        List<FieldSummary> types = types();
        int[] stored = isPlain() ? Arrays.copyOf(ids, count) : dictionary.ids();

        content.truncate(0);
        if (types.size() > 1)
            PackedLongs.write(
                    Arrays.stream(stored).map(dictionary::tag).toArray(), stored.length, content);
        ValueList.write(dictionary, stored, content);
        int valuesBytes = frames.write(content, out);

        content.truncate(0);
        if (count < chunkRows)
            PackedLongs.write(rows.length == 0 ? firstRows(count) : rows, count, content);
        if (stored.length > 1 && stored.length < count) PackedLongs.write(ids, count, content);
        int rowsBytes = content.size() == 0 ? 0 : frames.write(content, out);

        boolean large =
                dictionary.size() > UNFILTERED_VALUES_MAX
                        || dictionary.textBytes() > UNFILTERED_BYTES_MAX;
        int bloomPages = hashes != null && large ? writeBloomFilter(hashes, out) : 0;
        return new ColumnInfo(
                name,
                types,
                stored.length,
                ValueBounds.of(dictionary),
                offset,
                valuesBytes,
                rowsBytes,
                bloomPages);
    }

    /** A dictionary index costs as much as a small integer, so integers must repeat more often. */
    private boolean isPlain() {
        if (dictionary.size() <= UNFILTERED_VALUES_MAX) return false;
        boolean integers = rowsOfType[FieldType.LONG.code()] == count;
        return dictionary.size() > (integers ? count / 4 : count * 3 / 4);
    }

    private List<FieldSummary> types() {
        var types = new ArrayList<FieldSummary>(1);
        for (int code = 0; code < TYPE_COUNT; code++)
            if (rowsOfType[code] > 0)
                types.add(new FieldSummary(name, FieldType.of(code), rowsOfType[code]));
        return types;
    }

    /** Replaces the hashes by those of the values in lower case. Returns the number of pages. */
    private int writeBloomFilter(long[] hashes, ByteSink out) {
        byte[] lower = Arrays.copyOf(dictionary.array(), dictionary.textBytes());
        AsciiSearch.toLowerCase(lower);
        if (!Arrays.equals(lower, 0, lower.length, dictionary.array(), 0, lower.length)) {
            for (int id = 0; id < hashes.length; id++)
                hashes[id] = EventHash.ofText(lower, dictionary.start(id), dictionary.length(id));
        }

        return FrameWriter.writeBloomFilter(hashes, out);
    }
}
