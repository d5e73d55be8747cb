package io.lynse.shard.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.field.Fields;
import io.lynse.model.row.RowId;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.MultiplexLimits;
import io.lynse.wire.v1.NumberedSearch;
import io.lynse.wire.v1.NumberedSearchResult;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.SearchRequest;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Tests the call that carries several independent searches. */
class MultiplexSearchIT extends PromotedShard {

    @Test
    void eachSearchHasItsOwnOutcome() {
        Fields large = Fields.of(Map.of("text", "x".repeat(MultiplexLimits.REPLY_BYTES_MAX)));
        add(
                1,
                List.of(RowId.of(1), RowId.of(2)),
                new float[][] {{1, 0}, {0, 1}},
                List.of(large, large));
        shard.promote(2);
        SearchRequest first = withoutFields(search(2, 1, 0));
        SearchRequest last = withoutFields(search(2, 0, 1));

        List<NumberedSearchResult> results =
                multiplex(
                        List.of(first, search(1, 1, 0), search(2, 1, 0, 0), search(2, 1, 0), last));

        assertThat(results.get(0).getReply()).isEqualTo(shard.stub().search(first));
        assertThat(ErrorWire.error(results.get(1).getError()))
                .isEqualTo(new LynseError.StaleEpoch(new Epoch(1), new Epoch(2)));
        assertThat(ErrorWire.error(results.get(2).getError()))
                .isInstanceOf(LynseError.InvalidArgument.class);
        assertThat(results.get(3).getTooLarge()).isTrue();
        assertThat(results.get(4).getReply()).isEqualTo(shard.stub().search(last));
        assertThat(shard.stub().probe(ProbeRequest.getDefaultInstance()).getStaleCalls())
                .isEqualTo(1);
        assertThat(shard.budget.usedBytes()).isZero();
    }

    @Test
    void limitsTheSearchesOfOneCall() {
        int limit = MultiplexLimits.SEARCHES_MAX;
        assertThat(multiplex(List.of())).isEmpty();
        assertThat(multiplex(Collections.nCopies(limit, search(1, 1, 0)))).hasSize(limit);
        assertRejectedWith(
                LynseError.InvalidArgument.class,
                () -> multiplex(Collections.nCopies(limit + 1, search(1, 1, 0))));
    }

    @Test
    void cancellingACallStopsItsSearches() {
        SearchRequest endless = endlessSearch();
        try (Context.CancellableContext context = Context.current().withCancellation()) {
            context.run(() -> {
                StreamObserver<NumberedSearch> call =
                        shard.async()
                                .withDeadlineAfter(1, TimeUnit.HOURS)
                                .multiplexSearch(new RunningShard.Collector<>());
                call.onNext(NumberedSearch.newBuilder().setRequest(endless).build());
                call.onCompleted();
            });
            awaitSearchRunning(true);
        }

        awaitSearchRunning(false);
    }

    @Test
    void cancellingASeparateCallStopsItsSearch() {
        SearchRequest endless = endlessSearch();
        try (Context.CancellableContext context = Context.current().withCancellation()) {
            context.run(() ->
                    shard.async()
                            .withDeadlineAfter(1, TimeUnit.HOURS)
                            .search(endless, new RunningShard.Collector<>()));
            awaitSearchRunning(true);
        }

        awaitSearchRunning(false);
    }

    /** Returns a search whose filter takes many minutes. */
    private SearchRequest endlessSearch() {
        Fields large = Fields.of(Map.of("text", "a".repeat(1 << 20)));
        add(1, List.of(RowId.of(1)), new float[][] {{1, 0}}, List.of(large));
        String like = "text LIKE '%" + "a".repeat(990) + "b'";
        SearchRequest.Builder request = search(1, 1, 0).toBuilder();
        request.getOptionsBuilder().setWhere(String.join(" OR ", Collections.nCopies(60, like)));
        return request.build();
    }

    private void awaitSearchRunning(boolean running) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> (shard.budget.usedBytes() > 0) == running);
    }

    private static SearchRequest withoutFields(SearchRequest request) {
        return request.toBuilder()
                .setOptions(request.getOptions().toBuilder().setWithFields(false))
                .build();
    }

    /** Returns the results in the order of the requests. */
    private List<NumberedSearchResult> multiplex(List<SearchRequest> requests) {
        var results = new RunningShard.Collector<NumberedSearchResult>();
        StreamObserver<NumberedSearch> call = shard.async().multiplexSearch(results);
        for (int i = 0; i < requests.size(); i++) {
            call.onNext(
                    NumberedSearch.newBuilder().setNumber(i).setRequest(requests.get(i)).build());
        }
        call.onCompleted();
        return results.all().stream()
                .sorted(Comparator.comparingInt(NumberedSearchResult::getNumber))
                .toList();
    }
}
