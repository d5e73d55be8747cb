package io.lynse.model.request;

import java.util.List;
import java.util.stream.Stream;

/**
 * The rows of large segments that a query has scanned for lack of an index. The size is bounded, so
 * that a report fits into a log entry or a gRPC trailer.
 *
 * @param missingIndexes sorted labels such as {@code field:price}, which never contain a value
 */
public record UnindexedScans(long rows, List<String> missingIndexes) {

    public static final UnindexedScans NONE = new UnindexedScans(0, List.of());

    /** The label of a condition that no index can answer. */
    public static final String UNINDEXABLE = "unindexable";

    private static final int LABELS_MAX = 8;
    private static final int LABEL_CHARS_MAX = 80;

    public UnindexedScans {
        missingIndexes =
                missingIndexes.stream()
                        .map(UnindexedScans::sanitize)
                        .distinct()
                        .sorted()
                        .limit(LABELS_MAX)
                        .toList();
    }

    public boolean isEmpty() {
        return rows == 0;
    }

    public UnindexedScans plus(UnindexedScans other) {
        return new UnindexedScans(
                rows + other.rows,
                Stream.concat(missingIndexes.stream(), other.missingIndexes.stream()).toList());
    }

    private static String sanitize(String label) {
        var safe = new StringBuilder();
        label.codePoints()
                .limit(LABEL_CHARS_MAX)
                .forEach(
                        point -> safe.appendCodePoint(Character.isISOControl(point) ? '?' : point));
        return safe.toString();
    }
}
