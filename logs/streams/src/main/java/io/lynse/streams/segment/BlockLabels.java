package io.lynse.streams.segment;

import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.events.model.ReadableText;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.query.logql.LogQl;
import io.lynse.query.source.BlockIndex;
import io.lynse.query.source.ChunkCandidates;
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
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Writes and reads the label sets of a block's summary. Each {@link Resolution} has one section, so
 * a query needs one read. The section {@code WHOLE} has one row per label set, and lists the chunks
 * of each row. The others have one row per label set and level. Not thread-safe.
 *
 * <p>A section counts a chunk completely or not at all. A chunk is uncounted if it is in {@code
 * firstSequences}, but in no row's list. The sections over time have no such lists, so they name
 * only their uncounted chunks.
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
            MemoryPool.ofThisProcess().shared(MemoryUse.LOG_MEMTABLES);

    /**
     * @param levels the values of {@link LabelCounts#LEVELS}, or none
     */
    private record Key(LabelSet set, List<String> levels) {
        boolean hasStorableSet() {
            return set.isPushed() && !set.hasField(PushedLabels.METADATA);
        }

        boolean hasStorableLevels() {
            return levels.stream().allMatch(BlockLabels::isStorable);
        }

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
        final Resolution resolution;
        final Map<Key, RowCounts> rows = new LinkedHashMap<>();
        final BitSet countedChunks = new BitSet();
        int cells;
        int longestRow;

        Table(Resolution resolution) {
            this.resolution = resolution;
        }

        /** The last counted chunk can exceed the limits. */
        boolean hasRoom() {
            return rows.size() < StoredLabelRows.ROWS_MAX
                    && cells < StoredLabelRows.CELLS_MAX
                    && longestRow < ROW_CELLS_MAX;
        }

        void add(int ordinal, Map<Key, RowCounts> chunk) {
            countedChunks.set(ordinal);
            chunk.forEach((key, minutes) -> {
                Key stored = resolution == Resolution.WHOLE ? new Key(key.set, List.of()) : key;
                RowCounts row = rows.computeIfAbsent(stored, _ -> new RowCounts());
                cells -= row.size();
                row.addAll(minutes, resolution);
                cells += row.size();
                longestRow = Math.max(longestRow, row.size());
            });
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
        for (Resolution each : Resolution.values()) tables.put(each, new Table(each));
    }

    /** A reader of the rows would remove colour codes. */
    private static boolean isStorable(String level) {
        return level.length() <= LEVEL_CHARS_MAX && ReadableText.withoutAnsi(level).equals(level);
    }

    /** Adds the next segment of the block. Reads its events, so it can have any version. */
    public void add(SegmentFile segment) throws IOException {
        segment.readForMaintenance(() -> {
            for (SegmentChunk chunk : segment.index()) {
                if (hasRoom()) add(firstSequences.size(), count(chunk));
                firstSequences.add(chunk.firstSequence());
                updateCharge();
            }
        });
    }

    /** The section {@code WHOLE} has the fewest rows and cells, so the others stop with it. */
    private boolean hasRoom() {
        return listedChunks < LISTED_CHUNKS_MAX
                && Objects.requireNonNull(tables.get(Resolution.WHOLE)).hasRoom();
    }

    private void add(int ordinal, Map<Key, RowCounts> chunk) {
        if (chunk.isEmpty() || !chunk.keySet().stream().allMatch(Key::hasStorableSet)) return;
        for (Key key : chunk.keySet()) {
            if (chunksOfSet.computeIfAbsent(key.set, _ -> new ChunkList()).add(ordinal))
                listedChunks++;
        }
        boolean storesLevels = chunk.keySet().stream().allMatch(Key::hasStorableLevels);
        for (Table table : tables.values()) {
            if (table.resolution == Resolution.WHOLE || (storesLevels && table.hasRoom()))
                table.add(ordinal, chunk);
        }
    }

    /**
     * Returns no counts if no event has pushed labels. The levels come from the code that queries
     * use, so a scan cannot disagree with them.
     */
    private Map<Key, RowCounts> count(SegmentChunk chunk) {
        var counts = new LinkedHashMap<Key, RowCounts>();
        try (ChunkReader reader = chunk.open()) {
            if (!reader.fieldNames().contains(PushedLabels.LABELS)) return counts;
            var decoder = new ChunkDecoder(chunk);
            Function<LogEvent, List<String>> levels = LogQl.levelReader(reader);
            decoder.forEachEvent((_, event) ->
                    counts.computeIfAbsent(
                                    new Key(sets.ofPushed(event), levels.apply(event)),
                                    _ -> new RowCounts())
                            .add(event));
            if (RowCounts.mayHaveMetadata(reader.fieldNames()))
                counts.values().forEach(RowCounts::markHiddenMetadata);
        }
        return counts;
    }

    /** Returns a section, or no bytes if it counts no chunk. */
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
        ByteSink lists =
                resolution == Resolution.WHOLE ? encodeLists(keys) : encodeUncounted(table);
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

    private ByteSink encodeUncounted(Table table) {
        return encodeChunks(ordinal -> !table.countedChunks.get(ordinal));
    }

    private ByteSink encodeChunks(IntPredicate isNamed) {
        long[] sequences =
                IntStream.range(0, firstSequences.size())
                        .filter(isNamed)
                        .mapToLong(firstSequences::get)
                        .toArray();
        var out = new ByteSink();
        if (sequences.length == 0) return out;
        out.writeVarint(sequences.length);
        PackedLongs.write(sequences, 0, sequences.length, out);
        return out;
    }

    private ByteSink encodeLists(List<Key> keys) {
        ByteSink out = encodeChunks(_ -> true);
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

    /**
     * Reads a section. Throws {@link CorruptSegmentException} if it is corrupt.
     *
     * @param escapes the same instance for each read of this section
     */
    public static BlockIndex.LabelSection read(
            String name, ByteCursor section, Resolution resolution, EscapeMarker.Cache escapes) {
        ByteCursor in = decompress(name, section);
        int listsOffset = in.skip(in.readVarint());
        ChunkCandidates uncounted =
                readChunks(new ByteCursor(in.array(), listsOffset), in.position(), new BitSet());
        return new BlockIndex.LabelSection(
                new StoredLabelRows(name, in, resolution, escapes), uncounted);
    }

    /**
     * Reads the section {@code WHOLE}, and returns the chunks that can have a selected label set.
     *
     * @param escapes the same instance for each read of this section
     * @param selector returns the matching rows of {@link LabelRows#sets}
     */
    public static ChunkCandidates findChunks(
            String name,
            ByteCursor section,
            EscapeMarker.Cache escapes,
            Function<EventChunk, BitSet> selector) {
        ByteCursor in = decompress(name, section);
        var lists = new ByteCursor(in.array(), in.skip(in.readVarint()));
        int listsEnd = in.position();
        var rows = new StoredLabelRows(name, in, Resolution.WHOLE, escapes);
        return readChunks(lists, listsEnd, selector.apply(rows.sets()));
    }

    /** Returns the chunks of the given rows, and the uncounted chunks. */
    private static ChunkCandidates readChunks(ByteCursor lists, int listsEnd, BitSet rows) {
        if (lists.position() == listsEnd) return ChunkCandidates.NONE;
        long[] sequences = PackedLongs.readLongs(lists, lists.readVarint());
        var chunks = new BitSet();
        var uncounted = new BitSet();
        uncounted.set(0, sequences.length);
        for (int row = 0; lists.position() < listsEnd; row++) {
            for (int left = lists.readVarint(), ordinal = 0; left > 0; left--) {
                ordinal += lists.readVarint();
                uncounted.clear(ordinal);
                if (rows.get(row)) chunks.set(ordinal);
            }
        }
        chunks.or(uncounted);
        if (chunks.isEmpty()) return ChunkCandidates.NONE;
        return new ChunkCandidates.ByLabels(
                chunks.stream().mapToLong(ordinal -> sequences[ordinal]).sorted().toArray(),
                uncounted.isEmpty());
    }

    private static ByteCursor decompress(String name, ByteCursor section) {
        int frameBytes = section.readVarint();
        var input = new HeapSegmentInput(name, section.array().length, 0, section.array());
        return new FrameReader(input).read(section.position(), frameBytes);
    }
}
