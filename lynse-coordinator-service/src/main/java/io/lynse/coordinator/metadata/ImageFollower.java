package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.control.OwnerClient;
import io.lynse.metadata.ClusterImage;

import java.util.Optional;

/**
 * The coordinator's copy of the metadata image, with its log position. It never moves backward,
 * even if updates come from a lagging owner.
 *
 * @param position the position in the owners' log that the image reflects; 0 if the image comes
 *     from the local cache
 */
record ImageFollower(long position, ClusterImage image) {

    /**
     * Applies an update from an owner. Returns empty if the update does not continue this image, in
     * which case the caller must watch again from {@link #position}.
     */
    Optional<ImageFollower> apply(OwnerClient.Update update) {
        return switch (update) {
            case OwnerClient.Update.FullImage(long at, ClusterImage received) ->
                    isNewer(at, received)
                            ? Optional.of(new ImageFollower(at, received))
                            : Optional.empty();
            case OwnerClient.Update.Changes(long from, long at, var records) -> {
                if (at <= position) yield Optional.of(this);
                yield from == position
                        ? Optional.of(new ImageFollower(at, image.applyAll(records)))
                        : Optional.empty();
            }
        };
    }

    /**
     * Returns whether this image already includes some, but not all, of the update, because another
     * owner delivered that part first.
     */
    boolean partlyIncludes(OwnerClient.Update update) {
        return update instanceof OwnerClient.Update.Changes(long from, long at, var _)
                && from < position
                && position < at;
    }

    /** Returns the given image if it is newer, and otherwise this one. */
    ImageFollower advanceTo(long at, ClusterImage received) {
        return isNewer(at, received) ? new ImageFollower(at, received) : this;
    }

    private boolean isNewer(long at, ClusterImage received) {
        return at > position && received.metaEpoch() >= image.metaEpoch();
    }
}
