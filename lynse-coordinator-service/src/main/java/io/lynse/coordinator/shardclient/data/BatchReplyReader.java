package io.lynse.coordinator.shardclient.data;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.ExtensionRegistryLite;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;

import io.lynse.compute.TimeSlice;
import io.lynse.memory.RequestMemory;
import io.lynse.model.search.Hits;
import io.lynse.wire.v1.BatchSearchReply;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.function.Function;

/**
 * Decodes a {@link BatchSearchReply} one result at a time. As a whole message, a reply with short
 * string ids would take more than ten times its encoded size.
 */
public final class BatchReplyReader {

    /** The objects of an id in a list that has a string id, without its characters. */
    private static final long MIXED_ID_BYTES = 96;

    private BatchReplyReader() {}

    /**
     * @param memory charged for the objects of string ids
     * @param decoder converts one result
     */
    public static GroupHits read(
            ByteBuffer reply, RequestMemory memory, Function<io.lynse.wire.v1.Hits, Hits> decoder)
            throws InvalidProtocolBufferException {
        try {
            return read(CodedInputStream.newInstance(reply), memory, decoder);
        } catch (IOException malformed) {
            throw new InvalidProtocolBufferException(malformed);
        }
    }

    private static GroupHits read(
            CodedInputStream in,
            RequestMemory memory,
            Function<io.lynse.wire.v1.Hits, Hits> decoder)
            throws IOException {
        var results = new ArrayList<Hits>();
        boolean holdsTextIds = false;
        var slice = new TimeSlice(System::nanoTime);

        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case BatchSearchReply.RESULTS_FIELD_NUMBER -> {
                    io.lynse.wire.v1.Hits result =
                            in.readMessage(
                                    io.lynse.wire.v1.Hits.parser(),
                                    ExtensionRegistryLite.getEmptyRegistry());
                    memory.countHeap(MIXED_ID_BYTES * result.getIds().getMixedCount());
                    results.add(decoder.apply(result));
                    slice.pauseIfExpired();
                }
                case BatchSearchReply.HOLDS_TEXT_IDS_FIELD_NUMBER -> holdsTextIds = in.readBool();
                default -> in.skipField(tag);
            }
        }
        return new GroupHits(results, holdsTextIds);
    }
}
