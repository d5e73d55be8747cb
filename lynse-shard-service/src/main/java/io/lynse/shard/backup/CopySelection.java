package io.lynse.shard.backup;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.ShardGroupImage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The copies that make up a backup.
 *
 * @param image the newest metadata in any copy
 * @param copies one per shard group of the image, in its order
 */
record CopySelection(ClusterImage image, List<MemberCopy> copies) {

    /**
     * Selects each group's copy with the latest checkpoint.
     *
     * @throws LynseException InvalidArgument if a group has no copy, or the copies are from several
     *     clusters
     */
    static CopySelection of(List<MemberCopy> found) {
        if (found.isEmpty()) {
            throw invalid(
                    "no copy has the file "
                            + CheckpointImage.FILE
                            + "; call /checkpoint through a coordinator, and then copy the"
                            + " primaries' data directories. The copy of a standalone node needs no"
                            + " import: start a node on it");
        }
        List<String> clusters =
                found.stream().map(copy -> copy.image().clusterId()).distinct().toList();
        if (clusters.size() > 1)
            throw invalid("the copies belong to different clusters: " + clusters);
        ClusterImage image =
                found.stream()
                        .map(MemberCopy::image)
                        .max(Comparator.comparingLong(ClusterImage::metaEpoch))
                        .orElseThrow();
        var copies = new ArrayList<MemberCopy>();
        var missing = new ArrayList<String>();
        for (ShardGroupImage group : image.openGroups()) {
            found.stream()
                    .filter(copy -> copy.group().equals(group.id()))
                    // The metadata version orders former primaries whose clocks differ.
                    .max(
                            Comparator.comparingLong((MemberCopy copy) -> copy.image().metaEpoch())
                                    .thenComparing(MemberCopy::taken))
                    .ifPresentOrElse(
                            copies::add,
                            () ->
                                    missing.add(
                                            group.id()
                                                    + " (primary "
                                                    + group.primary().uri()
                                                    + ")"));
        }
        if (missing.isEmpty()) return new CopySelection(image, copies);
        throw invalid(
                "no copy was given for the shard groups "
                        + String.join(", ", missing)
                        + "; add --from-copy with the data directory of each primary at the time of"
                        + " /checkpoint");
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("from-copy", reason));
    }
}
