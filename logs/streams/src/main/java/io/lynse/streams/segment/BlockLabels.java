package io.lynse.streams.segment;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.events.model.ReadableText;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.query.logql.LogQl;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EscapeMarker;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.LabelCounts;
import io.lynse.query.source.LabelRows;
import io.lynse.query.source.Resolution;
import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.codec.ByteSink;
import io.lynse.streams.codec.PackedLongs;
import io.lynse.streams.segment.LabelSets.LabelSet;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Writes and reads the label sets of a block's summary. Each {@link Resolution} has one section, so
 * a query needs one read. The section {@code WHOLE} has one row per label set, and lists the chunks
 * of each row. The others have one row per label set and level. A block with an event without
 * pushed labels has no section. Not thread-safe.
 *
 * <pre>
 * section = frameBytes frame( listBytes [ lists ] rows )     see StoredLabelRows
 * lists   = chunkCount firstSequences:packed { count { ordinalDelta } }
 * </pre>
 */
public final class BlockLabels implements AutoCloseable {
    /** Bounds the time to insert a cell. */
    private static final int ROW_CELLS_MAX = 1 << 14;

    private static final int LEVEL_CHARS_MAX = 64;
    private static final int LISTED_CHUNKS_MAX = 1 << 21;

    // Estimated heap sizes, with the spare room of growing arrays.
    private static final long ROW_BYTES = 320;
    private static final long CELL_BYTES = 36;

    private static final MemoryAccount HEAP =
            MemoryPool.ofThisProcess().open(MemoryUse.LOG_MEMTABLES);

    /**
     * @param levels the values of {@link LabelCounts#LEVELS}, or none
     */
    private record Key(LabelSet set, List<String> levels) {
        LogEvent toEvent(LogEvent into) {
            set.toEvent(into);
            if (!levels.isEmpty())
                into.set(
                        PushedLabels.METADATA,
                        FieldType.STRING,
                        String.join(PushedLabels.SEPARATOR, LabelCounts.LEVELS));
            for (int i = 0; i < levels.size(); i++) {
                String name = LabelCounts.LEVELS.get(i);
                if (into.find(name) == null) into.set(name, FieldType.STRING, levels.get(i));
            }
            return into;
        }
    }

    private static final class Table {
        final Map<Key, RowCounts> rows = new LinkedHashMap<>();
        int cells;

        /** Returns false if the table exceeds a limit. */
        boolean add(Key key, RowCounts minutes, Resolution resolution) {
            RowCounts row = rows.computeIfAbsent(key, _ -> new RowCounts());
            cells -= row.size();
            row.addAll(minutes, resolution);
            cells += row.size();
            return rows.size() <= StoredLabelRows.ROWS_MAX
                    && cells <= StoredLabelRows.CELLS_MAX
                    && row.size() <= ROW_CELLS_MAX
                    && key.levels.stream().allMatch(BlockLabels::isStorable);
        }
    }

    /** The ordinals of the chunks that have one label set. */
    private static final class ChunkList {
        final ByteSink deltas = new ByteSink();
        int count;
        int last;

        /** Returns false if the chunk is already listed. */
        boolean add(int ordinal) {
            if (count > 0 && ordinal == last) return false;
            deltas.writeVarint(ordinal - last);
            last = ordinal;
            count++;
            return true;
        }
    }

    private final LabelSets sets = new LabelSets();
    private final Map<Resolution, Table> tables = new EnumMap<>(Resolution.class);
    private final Map<LabelSet, ChunkList> chunksOfSet = new HashMap<>();
    private final List<Long> firstSequences = new ArrayList<>();
    private int listedChunks;
    private long chargedBytes;

    public BlockLabels() {
        for (Resolution each : Resolution.values()) tables.put(each, new Table());
    }

    /** A reader of the rows would remove colour codes. */
    private static boolean isStorable(String level) {
        return level.length() <= LEVEL_CHARS_MAX && ReadableText.withoutAnsi(level).equals(level);
    }

    /** Adds the next segment of the block. Reads its events, so it can have any version. */
    public void add(SegmentFile segment) throws IOException {
        segment.readForMaintenance(
                () -> {
                    for (SegmentChunk chunk : segment.index()) {
                        if (tables.isEmpty()) return;
                        count(chunk).forEach(this::add);
                        firstSequences.add(chunk.firstSequence());
                        updateCharge();
                    }
                });
    }

    private void add(Key key, RowCounts minutes) {
        if (!key.set.isPushed()
                || key.set.hasField(PushedLabels.METADATA)
                || listedChunks > LISTED_CHUNKS_MAX) tables.clear();
        if (chunksOfSet.computeIfAbsent(key.set, _ -> new ChunkList()).add(firstSequences.size()))
            listedChunks++;
        for (Resolution resolution : Resolution.values()) {
            Table table = tables.get(resolution);
            Key row = resolution == Resolution.WHOLE ? new Key(key.set, List.of()) : key;
            if (table != null && !table.add(row, minutes, resolution)) tables.remove(resolution);
        }
    }

    /** The levels come from the code that queries use, so a scan cannot disagree with them. */
    private Map<Key, RowCounts> count(SegmentChunk chunk) {
        var counts = new LinkedHashMap<Key, RowCounts>();
        var decoder = new ChunkDecoder(chunk);
        try (ChunkReader reader = chunk.open()) {
            Function<LogEvent, List<String>> levels = LogQl.levelReader(reader);
            decoder.forEachEvent(
                    (_, event) ->
                            counts.computeIfAbsent(
                                            new Key(sets.ofPushed(event), levels.apply(event)),
                                            _ -> new RowCounts())
                                    .add(event));
            if (RowCounts.mayHaveMetadata(reader.fieldNames()))
                counts.values().forEach(RowCounts::markHiddenMetadata);
        }
        return counts;
    }

    /** Returns a section, or no bytes if the block cannot have it. */
    public ByteSink encode(Resolution resolution) {
        var out = new ByteSink();
        Table table = tables.get(resolution);
        if (table == null || table.rows.isEmpty()) return out;
        List<Key> keys =
                table.rows.keySet().stream()
                        .sorted(Comparator.comparing(Key::set, LabelSet.ORDER))
                        .toList();
        var encoder = new ChunkEncoder();
        var event = new LogEvent();
        for (int row = 0; row < keys.size(); row++)
            encoder.add(row + 1L, keys.get(row).toEvent(event).setTime(0));
        ByteSink lists = resolution == Resolution.WHOLE ? encodeLists(keys) : new ByteSink();
        var content = new ByteSink();
        content.writeVarint(lists.size());
        content.write(lists.array(), 0, lists.size());
        StoredLabelRows.write(
                encoder,
                keys.stream().map(table.rows::get).toList(),
                resolution != Resolution.WHOLE,
                content);
        var frame = new ByteSink();
        out.writeVarint(new FrameWriter(Compression.ZSTD).write(content, frame));
        out.write(frame.array(), 0, frame.size());
        return out;
    }

    private ByteSink encodeLists(List<Key> keys) {
        var out = new ByteSink();
        out.writeVarint(firstSequences.size());
        PackedLongs.write(
                firstSequences.stream().mapToLong(Long::longValue).toArray(),
                0,
                firstSequences.size(),
                out);
        for (Key key : keys) {
            ChunkList list = Objects.requireNonNull(chunksOfSet.get(key.set));
            out.writeVarint(list.count);
            out.write(list.deltas.array(), 0, list.deltas.size());
        }
        return out;
    }

    private void updateCharge() {
        HEAP.release(chargedBytes);
        chargedBytes =
                tables.values().stream()
                        .mapToLong(
                                table -> ROW_BYTES * table.rows.size() + CELL_BYTES * table.cells)
                        .sum();
        HEAP.add(chargedBytes);
    }

    @Override
    public void close() {
        tables.clear();
        updateCharge();
    }

    /** Reads a section. Throws {@link CorruptSegmentException} if it is corrupt. */
    public static LabelRows read(String name, ByteCursor section, Resolution resolution) {
        ByteCursor in = decompress(name, section);
        in.skip(in.readVarint());
        return new StoredLabelRows(name, in, resolution, new EscapeMarker.Cache());
    }

    /**
     * Reads the section {@code WHOLE}, and returns the first sequence numbers of the chunks that
     * have a selected label set.
     *
     * @param selector returns the matching rows of {@link LabelRows#sets}
     */
    public static long[] findChunks(
            String name, ByteCursor section, Function<EventChunk, BitSet> selector) {
        ByteCursor in = decompress(name, section);
        var lists = new ByteCursor(in.array(), in.skip(in.readVarint()));
        BitSet rows =
                selector.apply(
                        new StoredLabelRows(name, in, Resolution.WHOLE, new EscapeMarker.Cache())
                                .sets());
        long[] sequences = PackedLongs.readLongs(lists, lists.readVarint());
        var chunks = new BitSet();
        for (int row = 0; row < rows.length(); row++) {
            for (int left = lists.readVarint(), ordinal = 0; left > 0; left--) {
                ordinal += lists.readVarint();
                if (rows.get(row)) chunks.set(ordinal);
            }
        }
        return chunks.stream().mapToLong(ordinal -> sequences[ordinal]).sorted().toArray();
    }

    private static ByteCursor decompress(String name, ByteCursor section) {
        int frameBytes = section.readVarint();
        var input = new HeapSegmentInput(name, section.array().length, 0, section.array());
        return new FrameReader(input).read(section.position(), frameBytes);
    }
}
