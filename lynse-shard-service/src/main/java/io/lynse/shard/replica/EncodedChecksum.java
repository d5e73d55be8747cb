package io.lynse.shard.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.shard.replication.Checksum;
import io.lynse.storage.dataset.RowChecksum;
import io.lynse.storage.dataset.StateChecksum;
import io.lynse.wire.v1.RowSums;

import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** A checksum in its wire format, a serialized {@link RowSums}. */
record EncodedChecksum(ByteString bytes) implements Checksum {

    private static final int LISTED_COLLECTIONS_MAX = 10;

    static EncodedChecksum of(StateChecksum state) {
        var out = RowSums.newBuilder();
        state.collections()
                .forEach((id, checksum) ->
                        out.addCollectionsBuilder()
                                .setCollectionId(id.value())
                                .setRows(checksum.rows())
                                .setSum(checksum.checksum()));
        return new EncodedChecksum(out.build().toByteString());
    }

    @Override
    public String differenceFrom(Checksum other) {
        if (!(other instanceof EncodedChecksum theirs)) return "";
        try {
            return difference(collections(), theirs.collections());
        } catch (InvalidProtocolBufferException unreadable) {
            return "";
        }
    }

    private static String difference(Map<Long, RowChecksum> local, Map<Long, RowChecksum> remote) {
        var all = new TreeSet<>(local.keySet());
        all.addAll(remote.keySet());
        var differing = new ArrayList<String>();
        for (long id : all) {
            RowChecksum mine = local.get(id);
            RowChecksum theirs = remote.get(id);
            if (mine == null || theirs == null) {
                differing.add("collection " + id + " exists on only one member");
            } else if (!mine.equals(theirs)) {
                differing.add(
                        "collection "
                                + id
                                + " has "
                                + mine.rows()
                                + " rows on the primary and "
                                + describeRemoteRows(mine, theirs)
                                + " on the replica");
            }
        }
        int more = differing.size() - LISTED_COLLECTIONS_MAX;
        return String.join(
                        ", ",
                        differing.subList(0, Math.min(LISTED_COLLECTIONS_MAX, differing.size())))
                + (more > 0 ? ", and " + more + " more" : "");
    }

    private static String describeRemoteRows(RowChecksum mine, RowChecksum theirs) {
        return mine.rows() == theirs.rows()
                ? "the same number of different rows"
                : Long.toString(theirs.rows());
    }

    private Map<Long, RowChecksum> collections() throws InvalidProtocolBufferException {
        var byId = new TreeMap<Long, RowChecksum>();
        for (var each : RowSums.parseFrom(bytes).getCollectionsList()) {
            byId.put(each.getCollectionId(), new RowChecksum(each.getRows(), each.getSum()));
        }
        return byId;
    }
}
