package io.lynse.coordinator.shardclient;

import com.google.protobuf.ByteString;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.search.FacetCounter;
import io.lynse.model.search.Hits;
import io.lynse.model.search.OrderedId;
import io.lynse.model.search.ValueOrder;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;
import io.lynse.wire.AttachedVectorWire;
import io.lynse.wire.BulkMessage;
import io.lynse.wire.PageWire;
import io.lynse.wire.TextWire;
import io.lynse.wire.ValueWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CountRowsReply;
import io.lynse.wire.v1.CountRowsRequest;
import io.lynse.wire.v1.ListBlobKeysReply;
import io.lynse.wire.v1.ListBlobKeysRequest;
import io.lynse.wire.v1.ReadBlobReply;
import io.lynse.wire.v1.ReadBlobRequest;
import io.lynse.wire.v1.ReadFacetRequest;
import io.lynse.wire.v1.ReadFence;
import io.lynse.wire.v1.ReadOrderedRequest;
import io.lynse.wire.v1.ReadPageRequest;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchSparseRequest;
import io.lynse.wire.v1.SearchTextRequest;
import io.lynse.wire.v1.SearchVectorFieldRequest;

/** Builds the replies of a {@link FakeShard} to the reads of format level 2. */
record FakeReads(FakeMembership membership, FakeStore store) {

    BulkMessage textStatistics(SearchTextRequest request) {
        FakeCollection collection =
                collection(request.getFence(), request.getOptions().getCollectionId());
        return new BulkMessage(
                TextWire.statistics(collection.textStatistics(TextWire.query(request))));
    }

    BulkMessage searchText(SearchTextRequest request) {
        FakeCollection collection =
                collection(request.getFence(), request.getOptions().getCollectionId());
        TextQuery query = TextWire.query(request);
        TextStatistics statistics =
                request.hasStatistics()
                        ? TextWire.statistics(request.getStatistics())
                        : collection.textStatistics(query);
        return reply(collection, collection.searchText(query, statistics));
    }

    BulkMessage sparseStatistics(SearchSparseRequest request) {
        FakeCollection collection =
                collection(request.getFence(), request.getOptions().getCollectionId());
        return new BulkMessage(
                AttachedVectorWire.statistics(
                        collection.sparseStatistics(
                                AttachedVectorWire.sparse(request.getVector()))));
    }

    /** Returns no hits, because the fake stores no named sparse vectors. */
    BulkMessage searchNamedSparse(SearchSparseRequest request) {
        return reply(
                collection(request.getFence(), request.getOptions().getCollectionId()), Hits.NONE);
    }

    BulkMessage searchSparse(SearchSparseRequest request) {
        FakeCollection collection =
                collection(request.getFence(), request.getOptions().getCollectionId());
        return reply(
                collection,
                collection.searchSparse(
                        AttachedVectorWire.sparse(request.getVector()),
                        Wire.options(request.getOptions())));
    }

    BulkMessage searchVectorField(SearchVectorFieldRequest request) {
        FakeCollection collection =
                collection(request.getFence(), request.getOptions().getCollectionId());
        return reply(
                collection,
                collection.searchVectorField(
                        request.getField(),
                        Wire.vector(request.getVector()),
                        Wire.options(request.getOptions())));
    }

    BulkMessage readPage(ReadPageRequest request) {
        return PageWire.reply(
                collection(request.getFence(), request.getCollectionId())
                        .readPage(PageWire.request(request)));
    }

    CountRowsReply countRows(CountRowsRequest request) {
        FakeCollection collection = collection(request.getFence(), request.getCollectionId());
        return CountRowsReply.newBuilder()
                .setCount(collection.select(PageWire.scope(request.getRows())).size())
                .build();
    }

    BulkMessage readBlob(ReadBlobRequest request) {
        ByteString blob =
                collection(request.getFence(), request.getCollectionId())
                        .blobs
                        .get(request.getKey());
        if (blob == null || blob.isEmpty())
            return new BulkMessage(ReadBlobReply.getDefaultInstance());
        if (request.getOffset() > blob.size()) {
            throw new LynseException(LynseError.invalid("offset", "offset lies beyond the end"));
        }
        ByteString rest = blob.substring((int) request.getOffset());
        return new BulkMessage(
                ReadBlobReply.newBuilder()
                        .setFound(true)
                        .setContent(
                                rest.substring(0, (int) Math.min(rest.size(), request.getLength())))
                        .build());
    }

    BulkMessage readFacet(ReadFacetRequest request) {
        var counter = new FacetCounter(RequestMemory.unbounded());
        collection(request.getFence(), request.getCollectionId())
                .values(request.getPath())
                .values()
                .forEach(value -> counter.add(value, 1));
        return new BulkMessage(ValueWire.facetReply(counter.top(request.getLimit())));
    }

    BulkMessage readOrdered(ReadOrderedRequest request) {
        ValueOrder order = ValueWire.order(request);
        return new BulkMessage(
                ValueWire.orderReply(
                        collection(request.getFence(), request.getCollectionId())
                                .values(order.path())
                                .entrySet()
                                .stream()
                                .map(row -> new OrderedId(row.getKey(), (Number) row.getValue()))
                                .filter(row -> order.includes(row.value()))
                                .sorted(order.comparator())
                                .limit(request.getLimit())
                                .toList()));
    }

    BulkMessage listBlobKeys(ListBlobKeysRequest request) {
        var blobs = collection(request.getFence(), request.getCollectionId()).blobs;
        var rest = request.hasAfter() ? blobs.tailMap(request.getAfter(), false) : blobs;
        return new BulkMessage(
                ListBlobKeysReply.newBuilder()
                        .addAllKeys(rest.keySet().stream().limit(request.getLimit()).toList())
                        .build());
    }

    private FakeCollection collection(ReadFence fence, long id) {
        membership.check(fence);
        return store.collection(id);
    }

    private static BulkMessage reply(FakeCollection collection, Hits hits) {
        return new BulkMessage(
                SearchReply.newBuilder()
                        .setHits(Wire.hits(hits))
                        .setHoldsTextIds(collection.holdsTextIds())
                        .build());
    }
}
