package io.lynse.streams.segment;

import io.lynse.events.model.FieldType;
import io.lynse.query.source.FieldSummary;
import io.lynse.streams.codec.BloomPages;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.PackedLongs;
import io.lynse.streams.codec.ValueBounds;
import io.lynse.streams.codec.ValueList;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Locates the parts of a chunk. The notation is that of {@link SegmentFormat}. See also {@link
 * PackedLongs}, {@link ValueList}, {@link BloomPages} and {@link RowTemplate}.
 *
 * <pre>
 * chunk     = times sequences column(templates) { column(field) } { bloomPage:128 crc } directory
 * times     = frame( first:i64 scale packed(offsets) )      time = first + scale * offset
 * sequences = frame( runCount { firstSequence length } )
 *           | frame( 0 runCount { distance length } )    version 2: from the previous row, or 0
 * column    = values [ rows ] { bloomPage:128 crc }
 * values    = frame( [ packed(type of each value) ] valueList )
 * rows      = frame( [ packed(rows with the field) ] [ packed(value of each such row) ] )
 * directory = frame( timesBytes sequencesBytes fieldCount info(templates) { info(field) }
 *                    [ wordIndex ] )
 * info      = nameBytes name typeMask:u8 { rowCount } valueCount
 *             lengthMin lengthMax characters:16 valuesBytes rowsBytes bloomPages
 * </pre>
 *
 * <ul>
 *   <li>{@code typeMask} has a bit for the code of each type in the column, and one {@code
 *       rowCount} follows per bit. The type of each value is stored only if there are several
 *       types.
 *   <li>The rows with the field are omitted if all rows have it.
 *   <li>The value of each row is omitted if there is one value (a constant column), or one value
 *       per row (a plain column). Otherwise the values are a dictionary.
 *   <li>The {@code rows} frame is omitted if it would be empty.
 *   <li>The Bloom filter holds the XXH3 hash of each value in ASCII lower case.
 *   <li>Release 0.2.0 ignores the {@link WordIndex} and its pages, and does not write them.
 * </ul>
 *
 * @param offset the position of the chunk in the file
 */
record ChunkDirectory(
        long offset,
        int timesBytes,
        int sequencesBytes,
        ColumnInfo templates,
        List<ColumnInfo> fields,
        Map<String, Integer> indexOfField,
        WordIndex words) {

    static final int BLOOM_PAGE_BYTES = BloomPages.PAGE_BYTES + Integer.BYTES;

    /**
     * @param types the number of rows of each type, in the order of the type codes
     * @param offset the position of the column, which is not stored
     */
    record ColumnInfo(
            String name,
            List<FieldSummary> types,
            int valueCount,
            ValueBounds bounds,
            long offset,
            int valuesBytes,
            int rowsBytes,
            int bloomPages) {

        /** Returns the number of rows that have the field. */
        int rowCount() {
            long count = 0;
            for (int i = 0; i < types.size(); i++) count += types.get(i).count();
            return (int) count;
        }

        long rowsOffset() {
            return offset + valuesBytes;
        }

        long bloomOffset() {
            return rowsOffset() + rowsBytes;
        }

        long end() {
            return bloomOffset() + (long) bloomPages * BLOOM_PAGE_BYTES;
        }

        private void writeTo(ByteSink out) {
            byte[] text = name.getBytes(StandardCharsets.UTF_8);
            out.writeVarint(text.length);
            out.write(text, 0, text.length);
            int typeMask = 0;
            for (FieldSummary type : types) typeMask |= 1 << type.type().code();
            out.writeByte(typeMask);
            for (FieldSummary type : types) out.writeVarint(type.count());
            out.writeVarint(valueCount);
            bounds.writeTo(out);
            out.writeVarint(valuesBytes);
            out.writeVarint(rowsBytes);
            out.writeVarint(bloomPages);
        }

        private static ColumnInfo readFrom(ByteCursor in, long offset) {
            int nameBytes = in.readVarint();
            var name =
                    new String(in.array(), in.skip(nameBytes), nameBytes, StandardCharsets.UTF_8);
            var types = new ArrayList<FieldSummary>(1);
            for (int mask = in.readByte(); mask != 0; mask &= mask - 1)
                types.add(
                        new FieldSummary(
                                name,
                                FieldType.of(Integer.numberOfTrailingZeros(mask)),
                                in.readVarint()));
            return new ColumnInfo(
                    name,
                    types,
                    in.readVarint(),
                    ValueBounds.readFrom(in),
                    offset,
                    in.readVarint(),
                    in.readVarint(),
                    in.readVarint());
        }
    }

    static ChunkDirectory of(
            long offset,
            int timesBytes,
            int sequencesBytes,
            ColumnInfo templates,
            List<ColumnInfo> fields,
            WordIndex words) {
        Map<String, Integer> indexOfField = HashMap.newHashMap(fields.size());
        for (int i = 0; i < fields.size(); i++) indexOfField.put(fields.get(i).name(), i);
        return new ChunkDirectory(
                offset, timesBytes, sequencesBytes, templates, fields, indexOfField, words);
    }

    /** Returns false only if no line and no value has the lower-case character. */
    boolean mayHave(byte character) {
        for (ColumnInfo field : fields) if (field.bounds().mayHave(character)) return true;
        return words.literals().mayHave(character);
    }

    void writeTo(ByteSink out) {
        out.writeVarint(timesBytes);
        out.writeVarint(sequencesBytes);
        out.writeVarint(fields.size());
        templates.writeTo(out);
        for (ColumnInfo field : fields) field.writeTo(out);
        words.writeTo(out);
    }

    static ChunkDirectory readFrom(ByteCursor in, long offset) {
        int timesBytes = in.readVarint();
        int sequencesBytes = in.readVarint();
        int fieldCount = in.readVarint();
        ColumnInfo templates = ColumnInfo.readFrom(in, offset + timesBytes + sequencesBytes);
        var fields = new ArrayList<ColumnInfo>(fieldCount);
        for (ColumnInfo previous = templates; fields.size() < fieldCount; ) {
            previous = ColumnInfo.readFrom(in, previous.end());
            fields.add(previous);
        }
        long end = (fields.isEmpty() ? templates : fields.getLast()).end();
        return of(
                offset,
                timesBytes,
                sequencesBytes,
                templates,
                fields,
                WordIndex.readFrom(in, end, templates.bounds()));
    }
}
