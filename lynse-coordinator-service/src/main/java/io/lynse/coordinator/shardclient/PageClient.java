package io.lynse.coordinator.shardclient;

import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionId;
import io.lynse.model.Deadline;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.PageWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CountRowsRequest;
import io.lynse.wire.v1.RowsReply;

import java.nio.ByteBuffer;

/**
 * Reads pages of rows from one member, and counts rows. The member must support {@link
 * io.lynse.model.FormatLevel#ATTACHMENTS}. Calls block and fail like those of {@link ShardClient},
 * and charge their response to the given memory.
 */
public final class PageClient {

    private final NodeCalls calls;

    PageClient(NodeCalls calls) {
        this.calls = calls;
    }

    public RowPage readPage(
            ReadFence fence,
            CollectionId collection,
            PageRequest page,
            RequestMemory memory,
            Deadline deadline) {
        var request = PageWire.request(collection, page).setFence(fence.toMessage()).build();
        return calls.call(
                CallErrors.Kind.READ,
                () -> {
                    ByteBuffer bytes =
                            ChunkedDownload.readAll(calls.stub(deadline).readPage(request), memory);
                    BulkMessage.Split split =
                            BulkMessage.split(
                                    bytes,
                                    RowsReply.VECTORS_FIELD_NUMBER,
                                    RowsReply.FIELDS_FIELD_NUMBER);
                    // Attachments are on the heap as encoded bytes, as messages and as records.
                    if (page.withAttachments()) memory.countHeap(3L * split.head().length);
                    var reply =
                            new Wire.ParsedRowsReply(
                                    RowsReply.parseFrom(split.head()),
                                    split.parts().get(0),
                                    split.parts().get(1));
                    memory.countHeap(
                            reply.head().getStampClocksCount() * ShardClient.READ_ROW_BYTES);
                    return calls.decode(reply, PageWire::page);
                });
    }

    public long count(ReadFence fence, CollectionId collection, RowScope scope, Deadline deadline) {
        var request =
                CountRowsRequest.newBuilder()
                        .setFence(fence.toMessage())
                        .setCollectionId(collection.value())
                        .setRows(PageWire.scope(scope))
                        .build();
        return calls.call(CallErrors.Kind.READ, () -> calls.stub(deadline).countRows(request))
                .getCount();
    }
}
