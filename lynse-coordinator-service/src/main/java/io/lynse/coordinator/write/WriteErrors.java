package io.lynse.coordinator.write;

import io.lynse.coordinator.write.PartOutcome.Status;
import io.lynse.error.LynseError;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Combines the outcomes of a batch's parts into the error for the client. A partial write is always
 * reported.
 */
public final class WriteErrors {

    private WriteErrors() {}

    /**
     * Returns the error for the batch, if any.
     *
     * @param ids the ids of all rows, by position in the request
     * @return empty if every row was written; the first error if all parts were rejected, or all
     *     have an unknown outcome; otherwise a PartialWrite that lists every id
     */
    public static Optional<LynseError> of(List<PartOutcome> outcomes, Ids ids) {
        var failed =
                outcomes.stream().filter(outcome -> outcome.status() != Status.WRITTEN).toList();
        if (failed.isEmpty()) return Optional.empty();
        LynseError first = Objects.requireNonNull(failed.getFirst().error());
        // No row was written and all parts failed alike, so the caller can act on the error itself.
        if (failed.size() == outcomes.size()
                && outcomes.stream().map(PartOutcome::status).distinct().count() == 1) {
            return Optional.of(first);
        }
        List<RowId> written = idsOf(outcomes, Status.WRITTEN, ids);
        List<RowId> rejected = idsOf(outcomes, Status.REFUSED, ids);
        List<RowId> unknown = idsOf(outcomes, Status.UNKNOWN, ids);
        String reason =
                written.size()
                        + " rows written, "
                        + rejected.size()
                        + " refused, "
                        + unknown.size()
                        + " unknown: "
                        + first.message();
        return Optional.of(
                new LynseError.PartialWrite(reason, written, rejected, unknown, first.code()));
    }

    private static List<RowId> idsOf(List<PartOutcome> outcomes, Status status, Ids ids) {
        var found = new ArrayList<RowId>();
        for (PartOutcome outcome : outcomes) {
            if (outcome.status() != status) continue;
            for (int row : outcome.part().rows()) found.add(ids.get(row));
        }
        return found;
    }
}
