package io.lynse.metadata.wire;

import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.wire.v1.MetadataImage;

import java.util.Optional;

/**
 * Limits the size of the encoded cluster metadata, which must fit into one message and one Raft
 * entry. The proposer checks the limit. The state machine must not, because an older owner would
 * decide differently.
 */
public final class MetadataSize {
    /** The size beyond which clients cannot enlarge the metadata. */
    public static final int BYTES_MAX = 16 << 20;

    /**
     * The largest Raft entry. An image can exceed {@link #BYTES_MAX} through concurrent commands
     * and the cluster's own changes.
     */
    public static final int ENTRY_BYTES_MAX = BYTES_MAX + (4 << 20);

    /**
     * The largest command. Owners up to release 0.6.0 cannot read a Raft entry above 2 MiB,
     * including its header.
     */
    public static final int COMMAND_BYTES_MAX = (2 << 20) - 128;

    private MetadataSize() {}

    /**
     * Returns an error if a client's command would enlarge the metadata beyond {@link #BYTES_MAX}.
     */
    public static Optional<LynseError> growthError(ClusterImage image, Command command) {
        var fenced = new Command.UnderLease(image.lease().epoch(), command);
        if (!(Decision.decide(image, fenced) instanceof Decision.Accepted(var records))
                || records.isEmpty()) return Optional.empty();
        ClusterImage next = image.applyAll(records);
        int bytes = catalogBytes(next);
        if (bytes <= BYTES_MAX || bytes <= catalogBytes(image)) return Optional.empty();
        return Optional.of(
                LynseError.invalid(
                        "metadata",
                        "the cluster metadata can have at most "
                                + BYTES_MAX
                                + " bytes, but this change would leave "
                                + bytes
                                + ". Drop collections or aliases, or shorten descriptions and"
                                + " properties"));
    }

    /**
     * Counts only databases and collections, so that the counters and records of a drop cannot get
     * it refused.
     */
    private static int catalogBytes(ClusterImage image) {
        var catalog = MetadataImage.newBuilder().addAllDatabases(image.databases());
        image.collections()
                .values()
                .forEach(each -> catalog.addCollections(ImageWire.collection(each)));
        return catalog.build().getSerializedSize();
    }
}
