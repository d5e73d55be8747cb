package io.lynse.maintenance.backup;

import io.lynse.model.request.Deadline;
import io.lynse.objectstore.layout.StoredImage;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/** The standalone node or the cluster that {@link BackupService} backs up. */
public interface BackupSource {

    /**
     * The state to back up.
     *
     * @param image at least as new as every manifest; null for a standalone node
     * @param manifestKeys one per shard group
     */
    record UploadedState(@Nullable StoredImage image, List<String> manifestKeys) {}

    /** Returns the cluster id under which the objects are stored. */
    String cluster();

    /**
     * Checks that this process is the lease holder or a standalone node.
     *
     * @throws LynseException otherwise
     */
    void requireLeader();

    /**
     * Checks that no other node has taken over the prefix.
     *
     * @throws LynseException otherwise
     */
    default void requireSoleWriter() {}

    /** Uploads every write that was acknowledged before this call. */
    UploadedState upload(Deadline deadline, Consumer<String> progress);
}
