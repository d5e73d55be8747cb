package io.lynse.shard.backup;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.PersistentState;
import io.lynse.wire.v1.MetadataImage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A copy of the data directory of a member that was a primary during a {@code /checkpoint}.
 *
 * @param taken the copy has every write that its group acknowledged before this time
 * @param image the cluster metadata at that checkpoint
 */
record MemberCopy(Path directory, ShardGroupId group, Instant taken, ClusterImage image) {

    /**
     * Finds the copies in a directory, without modifying it. The directory of an equal node has one
     * per primary, and that of a replica has none.
     *
     * @throws IOException if the directory is not a data directory, or a file is corrupt
     */
    static List<MemberCopy> findIn(Path directory) throws IOException {
        if (!Files.isRegularFile(directory.resolve("node.id"))) {
            throw new IOException(
                    directory + " is not a copy of a data directory: it has no file node.id");
        }
        List<Path> members = List.of(directory);
        if (Files.isDirectory(directory.resolve("members"))) {
            try (Stream<Path> all = Files.list(directory.resolve("members"))) {
                members =
                        all.filter(Files::isDirectory)
                                .filter(each -> !each.toString().endsWith(".deleted"))
                                .toList();
            }
        }
        var copies = new ArrayList<MemberCopy>();
        for (Path member : members) {
            CheckpointImage stored = CheckpointImage.read(member).orElse(null);
            if (stored == null) continue;
            ClusterImage image = ImageWire.image(MetadataImage.parseFrom(stored.image()));
            // Only the assignment is needed, and it does not depend on the node's id.
            PersistentState.Assignment assignment =
                    NodeMembership.open(member, new NodeId("copy"), true)
                            .state()
                            .persistent()
                            .assignment();
            if (assignment != null && assignment.view().clusterId().equals(image.clusterId())) {
                copies.add(
                        new MemberCopy(member, assignment.view().group(), stored.taken(), image));
            }
        }
        return copies;
    }
}
