package io.lynse.shard.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lynse.shard.replication.Checksum;
import io.lynse.storage.dataset.RowSum;
import io.lynse.storage.dataset.StateSum;
import io.lynse.wire.v1.RowSums;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** A checksum in its wire format, a serialized {@link RowSums}. */
record SumBytes(ByteString bytes) implements Checksum {

    private static final int NAMED_MAX = 10;

    static SumBytes of(StateSum state) {
        var out = RowSums.newBuilder();
        state.collections().forEach((id, sum) -> out.addCollectionsBuilder().setCollectionId(id.value()).setRows(sum.rows()).setSum(sum.sum()));
        return new SumBytes(out.build().toByteString());
    }

    @Override
    public String differenceFrom(Checksum other) {
        if (!(other instanceof SumBytes theirs)) return "";
        try {
            return difference(collections(), theirs.collections());
        } catch (InvalidProtocolBufferException unreadable) {
            return "";
        }
    }

    private static String difference(Map<Long, RowSum> here, Map<Long, RowSum> there) {
        var all = new TreeSet<>(here.keySet());
        all.addAll(there.keySet());
        var differing = new ArrayList<String>();
        for (long id : all) {
            RowSum mine = here.get(id);
            RowSum theirs = there.get(id);
            if (mine == null || theirs == null) differing.add("collection " + id + " exists on only one member");
            else if (!mine.equals(theirs)) differing.add("collection " + id + " has " + mine.rows() + " rows on the primary and " + others(mine, theirs) + " on the replica");
        }
        int more = differing.size() - NAMED_MAX;
        return String.join(", ", differing.subList(0, Math.min(NAMED_MAX, differing.size()))) + (more > 0 ? ", and " + more + " more" : "");
    }

    private static String others(RowSum mine, RowSum theirs) {
        return mine.rows() == theirs.rows() ? "the same number of different rows" : Long.toString(theirs.rows());
    }

    private Map<Long, RowSum> collections() throws InvalidProtocolBufferException {
        var byId = new TreeMap<Long, RowSum>();
        for (var each : RowSums.parseFrom(bytes).getCollectionsList()) byId.put(each.getCollectionId(), new RowSum(each.getRows(), each.getSum()));
        return byId;
    }
}
