package io.lynse.cli.transfer;

import io.lynse.cli.rowfile.FileRow;
import io.lynse.cli.rowfile.RowFileException;
import io.lynse.cli.rowfile.RowReader;
import io.lynse.cli.rowfile.RowSource;
import io.lynse.model.row.RowId;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds an id that a file contains twice. It keeps a 64-bit hash per row, and reads the file again
 * only if two hashes are equal.
 */
final class DuplicateIds {

    /** The ids of later rows are not checked. The hashes then take 80 MB. */
    static final int ROWS_MAX = 10_000_000;

    private static final int SUSPECTS_MAX = 1000;

    private long[] hashes = new long[1024];
    private int count;

    void add(RowId id) {
        if (count == ROWS_MAX) return;
        if (count == hashes.length) hashes = Arrays.copyOf(hashes, Math.min(ROWS_MAX, 2 * count));
        hashes[count++] = hash(id);
    }

    void requireNone(RowSource source) throws IOException {
        Arrays.sort(hashes, 0, count);
        Set<Long> suspects = new HashSet<>();
        for (int i = 1; i < count && suspects.size() < SUSPECTS_MAX; i++) {
            if (hashes[i] == hashes[i - 1]) suspects.add(hashes[i]);
        }
        if (suspects.isEmpty()) return;
        var positions = new HashMap<RowId, Long>();
        try (RowReader reader = source.open()) {
            for (FileRow row = reader.read(); row != null; row = reader.read()) {
                if (row.id() == null || !suspects.contains(hash(row.id()))) continue;
                Long earlier = positions.put(row.id(), row.position());
                if (earlier == null) continue;
                throw new RowFileException(
                        source.locate(row.position()),
                        "the id %s is also in %s. Remove one row, or change its id."
                                .formatted(
                                        RowFileException.quote(row.id().toString()),
                                        source.locate(earlier)));
            }
        }
    }

    private static long hash(RowId id) {
        return switch (id) {
            case RowId.IntId(long value) -> value;
            case RowId.TextId(String text) -> {
                long fnv = 0xCBF29CE484222325L;
                for (int i = 0; i < text.length(); i++)
                    fnv = (fnv ^ text.charAt(i)) * 0x100000001B3L;
                yield fnv;
            }
        };
    }
}
