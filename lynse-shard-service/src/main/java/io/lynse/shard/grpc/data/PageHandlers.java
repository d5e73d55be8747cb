package io.lynse.shard.grpc.data;

import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.PageWire;
import io.lynse.wire.WholeRowWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CountRowsReply;
import io.lynse.wire.v1.CountRowsRequest;
import io.lynse.wire.v1.ReadPageRequest;
import io.lynse.wire.v1.ReadRowsRequest;
import io.lynse.wire.v1.ReadWholeRowsRequest;

/** Builds the responses to reads of rows, pages and counts. */
public record PageHandlers(Engine engine, ReadCalls calls) {

    public BulkMessage readRows(ReadRowsRequest request, RequestMemory memory) {
        calls.requireReadable(request.getFence());
        RowSelection selection = Replies.decode("which", () -> Wire.selection(request));
        return Wire.rowsReply(
                engine.read(
                        ReadCalls.collection(request.getCollectionId()),
                        selection,
                        !request.getWithoutVectors(),
                        !request.getWithoutFields(),
                        memory,
                        Deadlines.untilCancelled()));
    }

    public BulkMessage readPage(ReadPageRequest request, RequestMemory memory) {
        CollectionId collection = calls.readable(request.getFence(), request.getCollectionId());
        RowPage page =
                engine.readPage(
                        collection,
                        Replies.decode("page", () -> PageWire.request(request)),
                        memory,
                        Deadlines.untilCancelled());
        // The reply message holds a second copy of the attachments.
        memory.countHeap(page.attachments().stream().mapToLong(RowAttachments::bytes).sum());
        return PageWire.reply(page);
    }

    public BulkMessage readWholeRows(ReadWholeRowsRequest request, RequestMemory memory) {
        CollectionId collection = calls.readable(request.getFence(), request.getCollectionId());
        WholeRowRequest read = Replies.decode("rows", () -> WholeRowWire.request(request));
        return WholeRowWire.reply(
                engine.readWholeRows(collection, read, memory, Deadlines.untilCancelled()), memory);
    }

    public CountRowsReply countRows(CountRowsRequest request, RequestMemory memory) {
        CollectionId collection = calls.readable(request.getFence(), request.getCollectionId());
        RowScope scope = Replies.decode("rows", () -> PageWire.scope(request.getRows()));
        return CountRowsReply.newBuilder()
                .setCount(engine.count(collection, scope, memory, Deadlines.untilCancelled()))
                .build();
    }
}
