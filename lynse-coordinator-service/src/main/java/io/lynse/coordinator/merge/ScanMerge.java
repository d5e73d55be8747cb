package io.lynse.coordinator.merge;

import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WholeRow;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Merges the scans of all groups into one page in id order, in the way of {@link PageMerge}. Each
 * group first returns a little more than its share. Not thread-safe.
 */
public final class ScanMerge {

    /** Extra rows per group, because a small share varies widely. */
    private static final int SHARE_MARGIN = 16;

    /**
     * One read to perform.
     *
     * @param group the group's index
     */
    public record Fetch(int group, WholeRowRequest.Scan scan) {}

    private final WholeRowRequest.Scan scan;
    private final int groups;
    private final TreeMap<RowId, WholeRow> rows = new TreeMap<>(RowId.ORDER);

    /** The last id that was read from each group that may have further rows. */
    private final Map<Integer, RowId> continuations = new HashMap<>();

    private boolean started;

    public ScanMerge(WholeRowRequest.Scan scan, int groups) {
        this.scan = scan;
        this.groups = groups;
    }

    /** Returns the reads to perform next, or an empty list if the page is complete. */
    public List<Fetch> nextFetches() {
        if (!started) {
            int share = Math.min(scan.limit(), scan.limit() * 5 / (4 * groups) + SHARE_MARGIN);
            return IntStream.range(0, groups)
                    .mapToObj(group -> fetch(group, scan.from(), share))
                    .toList();
        }
        if (continuations.isEmpty()) return List.of();
        var frontier =
                Collections.min(continuations.entrySet(), Map.Entry.comparingByValue(RowId.ORDER));
        int lacking = scan.limit() - rows.headMap(frontier.getValue(), true).size();
        // A scan includes its first id, so the group returns its last row again.
        return lacking <= 0
                ? List.of()
                : List.of(fetch(frontier.getKey(), frontier.getValue(), lacking + 1));
    }

    /** Adds the response to a read. */
    public void add(Fetch fetch, List<WholeRow> response) {
        started = true;
        response.forEach(row -> rows.put(row.id(), row));
        if (response.isEmpty() || response.size() < fetch.scan().limit()) {
            continuations.remove(fetch.group());
        } else {
            continuations.put(fetch.group(), response.getLast().id());
        }
    }

    /** Returns the page, once {@link #nextFetches} is empty. */
    public List<WholeRow> result() {
        return rows.values().stream().limit(scan.limit()).toList();
    }

    private Fetch fetch(int group, @Nullable RowId from, int limit) {
        return new Fetch(group, new WholeRowRequest.Scan(from, scan.where(), limit));
    }
}
