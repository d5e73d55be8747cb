package io.lynse.coordinator.shardclient;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lynse.error.GrpcErrors;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.v1.NumberedSearch;
import io.lynse.wire.v1.NumberedSearchResult;
import io.lynse.wire.v1.SearchReply;

/** Serves a {@code MultiplexSearch} call by running each search on a {@link FakeShard}. */
final class FakeMultiplexSearch implements StreamObserver<NumberedSearch> {
    private final FakeShard shard;
    private final StreamObserver<NumberedSearchResult> results;
    private int unanswered;

    FakeMultiplexSearch(FakeShard shard, StreamObserver<NumberedSearchResult> results) {
        this.shard = shard;
        this.results = results;
        ((ServerCallStreamObserver<NumberedSearchResult>) results).setOnCancelHandler(() -> {});
    }

    @Override
    public void onNext(NumberedSearch search) {
        var result = NumberedSearchResult.newBuilder().setNumber(search.getNumber());
        unanswered++;
        shard.search(
                search.getRequest(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(SearchReply reply) {
                        result.setReply(reply);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        result.setError(
                                ErrorWire.detail(GrpcErrors.fromGrpc(failure).orElseThrow()));
                        onCompleted();
                    }

                    @Override
                    public void onCompleted() {
                        unanswered--;
                        results.onNext(result.build());
                    }
                });
    }

    @Override
    public void onError(Throwable cancelled) {}

    @Override
    public void onCompleted() {
        if (unanswered == 0) results.onCompleted();
    }
}
