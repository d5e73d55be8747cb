package io.lynse.coordinator.write;

import io.lynse.coordinator.routing.RowPartition.Part;
import io.lynse.error.LynseError;

import org.jspecify.annotations.Nullable;

/**
 * The outcome of the rows that were sent to one shard group.
 *
 * @param error the failure, or null if the rows were written
 * @param changed the number of rows that the entry changed, if its type reports that
 */
public record PartOutcome(Part part, @Nullable LynseError error, long changed) {

    public PartOutcome(Part part, @Nullable LynseError error) {
        this(part, error, 0);
    }

    public enum Status {
        WRITTEN,
        REFUSED,
        UNKNOWN
    }

    public Status status() {
        return switch (error) {
            case null -> Status.WRITTEN;
            // After an internal error or a timeout, the node may still have appended the entry.
            case LynseError.OutcomeUnknown _, LynseError.Internal _ -> Status.UNKNOWN;
            default -> Status.REFUSED;
        };
    }
}
