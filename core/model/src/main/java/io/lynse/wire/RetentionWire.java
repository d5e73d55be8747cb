package io.lynse.wire;

import com.google.protobuf.ByteString;

import io.lynse.model.logs.BlockExpiry;
import io.lynse.model.logs.StreamPattern;
import io.lynse.wire.v1.ApplyRetention;
import io.lynse.wire.v1.DropStream;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Converts the log entries that drop streams and apply retention rules. */
public final class RetentionWire {
    private RetentionWire() {}

    /**
     * The entry has a new write id, so that resending it cannot drop events that arrived after it.
     */
    public static DropStream dropStream(String stream) {
        UUID id = UUID.randomUUID();
        ByteBuffer writeId =
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits());
        return DropStream.newBuilder()
                .setStream(stream)
                .setWriteId(ByteString.copyFrom(writeId.flip()))
                .build();
    }

    public static ApplyRetention message(BlockExpiry expiry) {
        var out =
                ApplyRetention.newBuilder()
                        .setArrivedBeforeMillis(expiry.arrivedBeforeMillis())
                        .addAllSeal(new TreeSet<>(expiry.sealed()));
        for (BlockExpiry.Cutoff cutoff : expiry.cutoffs()) {
            out.addCutoffsBuilder()
                    .setPattern(cutoff.pattern().text())
                    .setArrivedBeforeMillis(cutoff.arrivedBeforeMillis());
        }
        new TreeMap<>(expiry.oversize())
                .forEach((sequence, arrival) ->
                        out.addDropBuilder()
                                .setFirstSequence(sequence)
                                .setLastArrivalMillis(arrival));
        return out.build();
    }

    /** Throws IllegalArgumentException if a value is out of range. */
    public static BlockExpiry expiry(ApplyRetention message) {
        var oversize = new HashMap<Long, Long>();
        for (ApplyRetention.Block block : message.getDropList())
            oversize.put(block.getFirstSequence(), block.getLastArrivalMillis());
        return new BlockExpiry(
                message.getArrivedBeforeMillis(),
                message.getCutoffsList().stream()
                        .map(each ->
                                new BlockExpiry.Cutoff(
                                        new StreamPattern(each.getPattern()),
                                        each.getArrivedBeforeMillis()))
                        .toList(),
                oversize,
                Set.copyOf(message.getSealList()));
    }
}
