package io.lynse.query.logql.label;

import io.lynse.query.source.ChunkCache;
import io.lynse.query.source.ChunkReader;

import java.util.List;

/**
 * The levels that queries have detected in the lines of a chunk, so that each line is read only
 * once for its level. Thread-safe, because concurrent threads store the same byte.
 */
final class LineLevels implements ChunkCache.Entry {
    private static final List<String> LEVELS =
            List.of("unknown", "info", "debug", "warn", "error", "trace", "critical", "fatal");

    /** For each row, the index of its level plus 1, or 0 if its line has not been read. */
    private final byte[] codes;

    private LineLevels(int rows) {
        codes = new byte[rows];
    }

    static LineLevels of(ChunkReader reader) {
        return ChunkCache.get(
                LineLevels.class, reader.key(), () -> new LineLevels(reader.key().size()));
    }

    String level(ChunkReader reader, int row) {
        int code = codes[row];
        if (code > 0) return LEVELS.get(code - 1);
        String level = DetectedLevel.ofLine(reader.raw(row));
        codes[row] = (byte) (LEVELS.indexOf(level) + 1);
        return level;
    }

    @Override
    public long heapBytes() {
        return codes.length;
    }
}
