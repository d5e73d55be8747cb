package io.lynse.shard.metadata;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.wire.ChangeWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.wire.v1.ReadImageReply;
import io.lynse.wire.v1.ReadImageRequest;

import java.util.Optional;

/** Builds the replies to reads of the metadata. */
final class ImageReplies {
    private ImageReplies() {}

    /** Returns the part of the current image that the request selects, or else the whole image. */
    static ReadImageReply select(ImageHistory history, ReadImageRequest request) {
        ImageHistory.PositionedImage current = history.current();
        ClusterImage image = current.image();
        if (image == null || !image.clusterId().equals(request.getClusterId()))
            return whole(current);
        var out = ReadImageReply.newBuilder();

        Optional<ReadImageReply.Builder> part =
                switch (request.getPartCase()) {
                    case GROUP ->
                            Optional.ofNullable(
                                            image.groups()
                                                    .get(new ShardGroupId(request.getGroup())))
                                    .map(group ->
                                            out.setPosition(current.position())
                                                    .setGroup(ImageWire.group(group)));
                    case CHANGES_SINCE ->
                            history.changesSince(request.getChangesSince())
                                    .map(changes ->
                                            out.setPosition(changes.position())
                                                    .setEntryId(changes.entryId())
                                                    .setChanges(
                                                            ChangeWire.changes(changes.records())));
                    case PART_NOT_SET -> Optional.empty();
                };
        return part.map(ReadImageReply.Builder::build).orElseGet(() -> whole(current));
    }

    static ReadImageReply whole(ImageHistory.PositionedImage current) {
        var out =
                ReadImageReply.newBuilder()
                        .setPosition(current.position())
                        .setEntryId(current.entryId());
        if (current.image() != null) out.setImage(ImageWire.image(current.image()));
        return out.build();
    }
}
