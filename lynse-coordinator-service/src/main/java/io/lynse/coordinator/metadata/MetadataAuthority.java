package io.lynse.coordinator.metadata;

import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.request.Deadline;

import java.util.List;

/**
 * The coordinator's access to the cluster metadata. Images are ordered by meta epoch and never move
 * backward. Thread-safe. Blocking methods return by their deadline.
 */
public interface MetadataAuthority extends AutoCloseable {

    /** Returns the latest local image, which may be stale. Never blocks. */
    ClusterImage image();

    /**
     * Waits for an image with a higher meta epoch than {@code known}.
     *
     * @return the latest image, which is not newer if the deadline passed first
     */
    ClusterImage awaitNewer(ClusterImage known, Deadline deadline);

    /**
     * Like {@link #awaitNewer}, but may keep waiting while the image has {@linkplain
     * ClusterImage#hasSameLayout the same layout}.
     */
    default ClusterImage awaitLayoutChange(ClusterImage known, Deadline deadline) {
        return awaitNewer(known, deadline);
    }

    /**
     * Waits for any change, including lease and coordinator changes, which do not increase the meta
     * epoch.
     *
     * @param known an image returned by {@link #image}
     * @return the latest image, which is still {@code known} if the deadline passed first
     */
    ClusterImage awaitChange(ClusterImage known, Deadline deadline);

    /**
     * Returns an image that includes every change acknowledged before this call.
     *
     * @throws LynseException Unavailable if the metadata owners cannot confirm an image
     */
    ClusterImage confirmedImage(Deadline deadline);

    /**
     * Proposes a command. On return, the change is durable and visible in {@link #image}.
     *
     * @throws LynseException the rejection; Unavailable if the command was certainly not applied;
     *     OutcomeUnknown if it may have been
     */
    Accepted propose(Command command, Deadline deadline);

    /**
     * An accepted command.
     *
     * @param records the resulting changes; empty if the command changed nothing
     */
    record Accepted(List<MetadataRecord> records, ClusterImage image) {
        public Accepted {
            records = List.copyOf(records);
        }
    }

    /**
     * Returns the addresses of the metadata owners as {@code http://host:port} or as host URIs, to
     * which primaries send their requests. Empty if there are none.
     */
    List<String> owners();

    /** Returns the health of the metadata owners. Never blocks. */
    QuorumHealth quorumHealth();

    @Override
    void close();
}
