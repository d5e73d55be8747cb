package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.OwnerClient;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MetadataRecord;
import java.util.List;
import java.util.Optional;

/**
 * The coordinator's copy of the metadata image, with its log position. It never moves backward, even if updates come from a lagging owner.
 *
 * @param position the position in the owners' log that the image reflects; 0 if the image comes from the local cache
 */
record FollowedImage(long position, ClusterImage image) {

    /** Applies an update from an owner. Returns empty if the update does not continue this image, in which case the caller must watch again from {@link #position}. */
    Optional<FollowedImage> after(OwnerClient.News news) {
        return switch (news) {
            case OwnerClient.News.Whole(long at, ClusterImage whole) -> follows(at, whole) ? Optional.of(new FollowedImage(at, whole)) : Optional.empty();
            case OwnerClient.News.Changes(long from, long at, var records) -> {
                if (at <= position) yield Optional.of(this);
                yield from == position ? Optional.of(changed(at, records)) : Optional.empty();
            }
        };
    }

    /** Returns whether this image already includes some, but not all, of the update, because another owner delivered that part first. */
    boolean overtook(OwnerClient.News news) {
        return news instanceof OwnerClient.News.Changes(long from, long at, var _) && from < position && position < at;
    }

    private FollowedImage changed(long at, List<MetadataRecord> records) {
        ClusterImage next = image;
        for (MetadataRecord record : records) next = next.apply(record);
        return new FollowedImage(at, next);
    }

    /** Returns the given image if it is newer, and otherwise this one. */
    FollowedImage newer(long at, ClusterImage whole) {
        return follows(at, whole) ? new FollowedImage(at, whole) : this;
    }

    private boolean follows(long at, ClusterImage whole) {
        return at > position && whole.metaEpoch() >= image.metaEpoch();
    }
}
