package io.lynse.coordinator.collection;

import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.GroupLayout;
import io.lynse.model.request.Deadline;

import java.time.Duration;

/**
 * Adds shard groups for a collection that asks for more shards than a growing cluster has groups.
 * Groups are never removed, so a caller first validates its request against {@link #project}.
 */
public record GroupRequests(MetadataAuthority authority, LeaderCommands commands) {

    private static final Duration WAIT_MAX = Duration.ofSeconds(60);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    /** Returns the image with the groups that a request for this many shards can add. */
    public static ClusterImage project(ClusterImage image, int shards) {
        return GroupLayout.projectGrowth(image, Math.min(shards, image.requestableShardsMax()));
    }

    /**
     * Returns an image that has enough open groups. Blocks while they form.
     *
     * @param shards a valid number of shards, or 0 for the default
     * @throws LynseException Unavailable if the groups are not open in time; they still form
     */
    public ClusterImage await(int shards, Deadline deadline) {
        ClusterImage image = authority.image();
        if (shards <= image.shardsMax() || image.growth() == null) return image;
        Deadline within = deadline.atMost(WAIT_MAX);
        image = commands.propose(new Command.RequestGroups(shards), within).image();
        while (image.shardsMax() < shards) {
            if (within.passed() || Thread.currentThread().isInterrupted()) {
                throw new LynseException(
                        new LynseError.Unavailable(
                                "%d shards need more shard groups, and only %d are ready yet; check lynse status, and retry"
                                        .formatted(shards, image.shardsMax()),
                                RETRY_AFTER));
            }
            image = authority.awaitNewer(image, within);
        }
        return image;
    }
}
