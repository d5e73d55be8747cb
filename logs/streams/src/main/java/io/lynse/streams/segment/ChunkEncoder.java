package io.lynse.streams.segment;

import io.lynse.compute.DeferrableWork;
import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventRun;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.model.Checksums;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.PackedLongs;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Collects the events of one chunk, and encodes them as {@link ChunkDirectory} describes. */
final class ChunkEncoder {
    static final int EVENTS_MAX = 8192;

    /** The limit of the raw lines, the columns, and the values that are not in a raw line. */
    static final int INPUT_BYTES_MAX = 2 << 20;

    /**
     * The input bytes that a column counts in addition to its name. Every writer and reader keeps
     * several objects per column on the heap, so the number of columns must be bounded.
     */
    static final int COLUMN_BYTES = 128;

    /** Every query reads the directory, so a small one is not worth decompressing. */
    private static final int PLAIN_DIRECTORY_BYTES_MAX = 4096;

    private final ColumnEncoder templates = new ColumnEncoder("", 0);
    private final Map<String, ColumnEncoder> columns = new LinkedHashMap<>();
    private final ByteSink template = new ByteSink();

    /** The columns of the previous chunk whose arrays the first event can take over. */
    private final Map<String, ColumnEncoder> reusable = new HashMap<>();

    /** Scratch space for the content of one frame. */
    private ByteSink content = new ByteSink();

    /** The columns of the previous event's fields, which the next event usually repeats. */
    private ColumnEncoder[] eventColumns = new ColumnEncoder[0];

    /** The names of those fields. The events of one batch share the instances. */
    private @Nullable String[] eventNames = new String[0];

    /** The template of the previous event, if the event before it had the same one. */
    private @Nullable TemplateMatcher recentTemplate;

    private long[] holes = new long[0];
    private long[] times = new long[16];
    private long[] sequences = new long[16];
    private long[] lineHashes = new long[16];
    private int count;
    private long minTimeNanos = Long.MAX_VALUE;
    private long maxTimeNanos = Long.MIN_VALUE;
    private long rawBytes;
    private long inputBytes;

    /** Returns whether a chunk is less than half full, so that a merge should encode it again. */
    static boolean isSmall(ChunkEntry chunk) {
        return chunk.events() < EVENTS_MAX / 2 && chunk.inputBytes() < INPUT_BYTES_MAX / 2;
    }

    /**
     * Returns an empty encoder that takes over the arrays of this one, which must not be used
     * again.
     */
    ChunkEncoder next() {
        var next = new ChunkEncoder();
        columns.forEach((name, column) -> {
            if (column.isWorthReusing(count)) next.reusable.put(name, column);
        });
        next.content = content;
        next.times = times;
        next.sequences = sequences;
        next.lineHashes = lineHashes;
        return next;
    }

    Set<String> fieldNames() {
        return columns.keySet();
    }

    long inputBytes() {
        return inputBytes;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** Returns false if the chunk is full, or if the sequence numbers would not ascend. */
    boolean accepts(long sequence) {
        return count == 0
                || (count < EVENTS_MAX
                        && inputBytes < INPUT_BYTES_MAX
                        && sequence > sequences[count - 1]);
    }

    void add(long sequence, LogEvent event) {

        if (event.fieldCount() > eventColumns.length) {
            eventColumns = Arrays.copyOf(eventColumns, event.fieldCount());
            eventNames = Arrays.copyOf(eventNames, event.fieldCount());
            holes = new long[event.fieldCount()];
        }
        for (int i = 0; i < event.fieldCount(); i++) {
            LogEvent.Field field = event.field(i);
            column(i, field.name())
                    .add(count, field.type(), field.bytes(), field.offset(), field.length());

            if (event.offsetInRaw(field) < 0) inputBytes += field.length() + 1;
        }
        if (count == 0) reusable.clear();
        addTemplate(event);
        addLine(
                sequence,
                event.timeNanos(),
                event.rawBytes(),
                event.rawOffset(),
                event.rawLength());
    }

    /**
     * Adds the events of a batch from the index {@code from}, as long as they have the template of
     * the event before them, which must have been added last. The result is that of {@link #add},
     * but one column is filled at a time, which makes the branches predictable.
     *
     * @param to the exclusive limit of the index
     * @param run scratch space
     * @return the index of the first event that was not added
     */
    int addRepeats(EventBatch batch, int from, int to, EventRun run) {
        TemplateMatcher matcher = recentTemplate;
        if (matcher == null || from == to || !run.startAfter(batch, from - 1)) return from;
        int next = from;
        int events;
        do {
            events = addLines(batch, next, to, run, matcher);
            for (int field = 0; events > 0 && field < run.fieldCount(); field++)
                eventColumns[field].addRun(run, field, events);
            next += events;
        } while (events == EventRun.EVENTS_MAX);
        return next;
    }

    /** Reads one run, and adds its events without their fields. Returns their number. */
    private int addLines(
            EventBatch batch, int from, int to, EventRun run, TemplateMatcher matcher) {
        int eventsMax = Math.min(EventRun.EVENTS_MAX, to - from);
        for (int row = 0; row < eventsMax; row++) {
            long sequence = sequences[count - 1] + 1;
            if (!accepts(sequence)
                    || !run.read(batch, from + row, row)
                    || !matcher.matches(run, row)) return row;
            inputBytes += run.bytesOutsideRaw();
            templates.repeat(count);
            addLine(
                    sequence,
                    batch.timeNanos(from + row),
                    run.bytes(),
                    run.rawOffset(),
                    run.rawLength());
        }
        return eventsMax;
    }

    private void addLine(long sequence, long timeNanos, byte[] raw, int offset, int length) {
        if (count == times.length) {
            times = Arrays.copyOf(times, 2 * count);
            sequences = Arrays.copyOf(sequences, 2 * count);
            lineHashes = Arrays.copyOf(lineHashes, 2 * count);
        }
        lineHashes[count] = EventHash.ofLine(sequence, timeNanos, raw, offset, length);
        times[count] = timeNanos;
        minTimeNanos = Math.min(minTimeNanos, timeNanos);
        maxTimeNanos = Math.max(maxTimeNanos, timeNanos);
        sequences[count++] = sequence;
        rawBytes += length;
        inputBytes += length;
    }

    private void addTemplate(LogEvent event) {
        if (recentTemplate != null && recentTemplate.matches(event, eventColumns)) {
            templates.repeat(count);
            return;
        }
        template.truncate(0);
        RowTemplate.write(event, eventColumns, holes, template);
        templates.add(count, FieldType.STRING, template.array(), 0, template.size());
        // Decoding a template pays off only in a run of events that share it.
        if (!templates.endsWithRepeat()) recentTemplate = null;
        else if (recentTemplate == null)
            recentTemplate = new TemplateMatcher(new RowTemplate(template.array()));
    }

    @SuppressWarnings("ReferenceEquality") // only a shortcut
    private ColumnEncoder column(int position, String name) {
        return eventNames[position] == name ? eventColumns[position] : findColumn(position, name);
    }

    private ColumnEncoder findColumn(int position, String name) {
        ColumnEncoder column = columns.get(name);
        if (column == null) {
            column = reusable.remove(name);
            if (column == null) column = new ColumnEncoder(name, columns.size());
            else column.clear(columns.size());
            columns.put(name, column);
            inputBytes += COLUMN_BYTES + name.length();
        }
        eventColumns[position] = column;
        eventNames[position] = name;
        return column;
    }

    /** Replaces the content of {@code out} with the chunk, which must not be empty. */
    ChunkEntry encode(FrameWriter frames, ByteSink out) {
        return encode(frames, out, false);
    }

    /**
     * @param relativeSequences whether to use the shorter form of segment version 2
     */
    ChunkEntry encode(FrameWriter frames, ByteSink out, boolean relativeSequences) {
        out.truncate(0);
        int timesBytes = frames.write(encodeTimes(), out);
        int sequencesBytes = frames.write(encodeSequences(relativeSequences), out);
        ColumnInfo templateInfo = templates.writeTemplates(out, content, frames);
        var fields = new ArrayList<ColumnInfo>();
        var fieldHashes = new long[count];
        for (ColumnEncoder column : columns.values()) {
            DeferrableWork.checkpoint();
            fields.add(column.writeField(out, content, frames, fieldHashes));
        }

        var words = new WordIndex.Builder(out, frames.compression());
        words.addTemplates(templates.dictionary(), templateInfo.valuesBytes());
        for (ColumnEncoder column : columns.values())
            words.addField(
                    column.index(), column.dictionary(), fields.get(column.index()).valuesBytes());
        var directory = new ByteSink();
        ChunkDirectory.of(0, timesBytes, sequencesBytes, templateInfo, fields, words.build())
                .writeTo(directory);
        int directoryBytes =
                directory.size() <= PLAIN_DIRECTORY_BYTES_MAX
                        ? FrameWriter.writePlain(directory, out)
                        : frames.write(directory, out);
        return new ChunkEntry(
                out.size(),
                directoryBytes,
                Checksums.crc32c(out.array(), 0, out.size()),
                count,
                rawBytes,
                inputBytes,
                minTimeNanos,
                maxTimeNanos,
                sequences[0],
                sequences[count - 1],
                eventHash(fieldHashes));
    }

    private long eventHash(long[] fieldHashes) {
        long sum = 0;
        for (int row = 0; row < count; row++)
            sum += EventHash.of(lineHashes[row], fieldHashes[row]);
        return sum;
    }

    /** The scale is the largest power of ten, up to a second, that divides all offsets. */
    private ByteSink encodeTimes() {
        long scale = 1_000_000_000;
        var offsets = new long[count];
        for (int row = 0; row < count; row++) {
            offsets[row] = times[row] - times[0];
            while (offsets[row] % scale != 0) scale /= 10;
        }
        for (int row = 0; row < count; row++) offsets[row] /= scale;
        var out = new ByteSink();
        out.writeLong(times[0]);
        out.writeVarint(scale);
        PackedLongs.write(offsets, 0, count, out);
        return out;
    }

    private ByteSink encodeSequences(boolean relative) {
        var runs = new ByteSink();
        int runCount = 0;
        int start = 0;
        // Sequence numbers ascend, so the first and the last show whether there is a gap.
        boolean consecutive = sequences[count - 1] - sequences[0] == count - 1;
        for (int row = consecutive ? count : 1; row <= count; row++) {
            if (row < count && sequences[row] == sequences[row - 1] + 1) continue;
            runs.writeVarint(sequences[start] - (relative && start > 0 ? sequences[start - 1] : 0));
            runs.writeVarint(row - start);
            runCount++;
            start = row;
        }
        var out = new ByteSink();
        if (relative) out.writeVarint(0);
        out.writeVarint(runCount);
        out.write(runs.array(), 0, runs.size());
        return out;
    }
}
