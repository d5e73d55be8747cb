package io.lynse.coordinator.shardclient.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.MultiplexLimits;
import io.lynse.wire.v1.Hits;
import io.lynse.wire.v1.NumberedSearch;
import io.lynse.wire.v1.NumberedSearchResult;
import io.lynse.wire.v1.SearchOptions;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

@Timeout(120)
class SearchMultiplexerTest {
    private static final SearchRequest REQUEST = SearchRequest.getDefaultInstance();
    private static final Deadline DEADLINE = deadline(5_050);

    private final BlockingQueue<SentSearch> sent = new LinkedBlockingQueue<>();
    private final List<Runnable> windowEnds = new CopyOnWriteArrayList<>();
    private final SearchMultiplexer multiplexer =
            new SearchMultiplexer(RecordingChannel::new, windowEnds::add);

    @Test
    void searchesShareACallAndCompleteInAnyOrder() throws Exception {
        RunningSearch slow = start(DEADLINE);
        RunningSearch fast = start(DEADLINE);
        assertThat(fast.call()).isSameAs(slow.call());

        assertSucceeds(fast);
        assertThat(slow.outcome).isNotDone();
        assertSucceeds(slow);
    }

    @Test
    void aCallNeverOutlastsTheDeadlineOfASearch() throws Exception {
        RunningSearch first = start(deadline(5_099));
        assertThat(first.call().timeoutMillis).isLessThanOrEqualTo(5_000);
        assertThat(start(deadline(5_000)).call()).isSameAs(first.call());
        assertThat(start(deadline(4_999)).call()).isNotSameAs(first.call());
        assertThat(start(deadline(5_100)).call()).isNotSameAs(first.call());
    }

    @Test
    void aCallAcceptsSearchesForOneWindow() throws Exception {
        RunningSearch first = start(DEADLINE);
        windowEnds.forEach(Runnable::run);
        assertThat(first.call().halfClosed).isTrue();
        assertThat(start(DEADLINE).call()).isNotSameAs(first.call());
        assertSucceeds(first);
    }

    @Test
    void aFullCallIsReplaced() throws Exception {
        RunningSearch first = start(DEADLINE);
        for (int i = 1; i < MultiplexLimits.SEARCHES_MAX; i++) {
            assertThat(start(DEADLINE).call()).isSameAs(first.call());
        }
        assertThat(start(DEADLINE).call()).isNotSameAs(first.call());
        windowEnds.forEach(Runnable::run);
        assertThat(first.call().halfClosed).isTrue();
    }

    @Test
    void anErrorFailsOnlyItsSearch() throws Exception {
        RunningSearch failing = start(DEADLINE);
        RunningSearch other = start(DEADLINE);
        var error = new LynseError.NotFound("collection", "7");
        failing.respond(NumberedSearchResult.newBuilder().setError(ErrorWire.detail(error)));

        assertThatThrownBy(failing.outcome::get)
                .cause()
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown -> assertThat(thrown.error()).isEqualTo(error));
        assertSucceeds(other);
    }

    @Test
    void cancellingTheFirstSearchSparesTheCall() throws Exception {
        Context.CancellableContext context = Context.current().withCancellation();
        RunningSearch cancelled = start(DEADLINE, context);
        RunningSearch other = start(DEADLINE);
        context.close();

        assertFails(cancelled, Status.Code.CANCELLED);
        assertThat(other.call().context.isCancelled()).isFalse();
        assertSucceeds(other);
    }

    @Test
    void aCancelledSearchEndsItsCallAndUnfinishedSearchesAreRepeated() throws Exception {
        var query = new QueryControl();
        RunningSearch cancelled = start(DEADLINE.controlledBy(query));
        RunningSearch fast = start(DEADLINE);
        RunningSearch slow = start(DEADLINE);

        query.cancel(new LynseError.DeadlineExceeded("cancelled"));
        assertFails(cancelled, Status.Code.CANCELLED);
        assertSucceeds(fast);
        await().until(() -> windowEnds.size() == 2);
        windowEnds.forEach(Runnable::run);

        assertThat(cancelled.call().cancelled).isTrue();
        assertThat(slow.outcome.get()).isEmpty();
    }

    @Test
    void aCancelledSearchThatFinishesSoonSparesTheCall() throws Exception {
        var query = new QueryControl();
        RunningSearch cancelled = start(DEADLINE.controlledBy(query));
        RunningSearch slow = start(DEADLINE);
        query.cancel(new LynseError.DeadlineExceeded("cancelled"));
        await().until(() -> windowEnds.size() == 2);

        cancelled.respond(NumberedSearchResult.newBuilder().setTooLarge(true));
        windowEnds.forEach(Runnable::run);

        assertSucceeds(slow);
    }

    @Test
    void aBrokenCallFailsItsSearchesAndIsReplaced() throws Exception {
        RunningSearch first = start(DEADLINE);
        RunningSearch second = start(DEADLINE);
        first.call().close(Status.UNAVAILABLE);

        assertFails(first, Status.Code.UNAVAILABLE);
        assertFails(second, Status.Code.UNAVAILABLE);
        RunningSearch next = start(DEADLINE);
        assertThat(next.call()).isNotSameAs(first.call());
        next.call().close(Status.OK);
        assertFails(next, Status.Code.INTERNAL);
    }

    @Test
    void anOlderNodeGetsSeparateCalls() throws Exception {
        RunningSearch first = start(DEADLINE);
        first.call().close(Status.UNIMPLEMENTED);

        assertThat(first.outcome.get()).isEmpty();
        assertThat(multiplexer.search(REQUEST, DEADLINE)).isEmpty();
        assertThat(sent).isEmpty();
    }

    @Test
    void largeOrUrgentSearchesGetSeparateCalls() throws Exception {
        var manyHits = SearchRequest.newBuilder().setOptions(SearchOptions.newBuilder().setK(101));
        var longFilter =
                SearchRequest.newBuilder()
                        .setOptions(SearchOptions.newBuilder().setWhere("x".repeat(64 << 10)));
        assertThat(multiplexer.search(manyHits.build(), DEADLINE)).isEmpty();
        assertThat(multiplexer.search(longFilter.build(), DEADLINE)).isEmpty();
        assertThat(multiplexer.search(REQUEST, deadline(1_999))).isEmpty();
        assertThat(sent).isEmpty();

        RunningSearch largeReply = start(DEADLINE);
        largeReply.respond(NumberedSearchResult.newBuilder().setTooLarge(true));
        assertThat(largeReply.outcome.get()).isEmpty();
    }

    private static Deadline deadline(long millis) {
        return Deadline.after(Duration.ofMillis(millis), () -> 0);
    }

    private RunningSearch start(Deadline deadline) throws InterruptedException {
        return start(deadline, Context.current());
    }

    /** Starts a search, and returns when its message has been sent. */
    private RunningSearch start(Deadline deadline, Context context) throws InterruptedException {
        var outcome = new FutureTask<>(context.wrap(() -> multiplexer.search(REQUEST, deadline)));
        Thread.startVirtualThread(outcome);
        SentSearch search = sent.take();
        return new RunningSearch(search.call, search.number, outcome);
    }

    private static void assertSucceeds(RunningSearch search) throws Exception {
        var reply =
                SearchReply.newBuilder()
                        .setHits(Hits.newBuilder().addScores(search.number))
                        .build();
        search.respond(NumberedSearchResult.newBuilder().setReply(reply));
        assertThat(search.outcome.get()).contains(reply);
    }

    private static void assertFails(RunningSearch search, Status.Code code) {
        assertThatThrownBy(search.outcome::get)
                .satisfies(thrown ->
                        assertThat(Status.fromThrowable(thrown).getCode()).isEqualTo(code));
    }

    private record SentSearch(RecordingCall call, int number) {}

    private record RunningSearch(
            RecordingCall call, int number, Future<Optional<SearchReply>> outcome) {
        void respond(NumberedSearchResult.Builder result) {
            Objects.requireNonNull(call.listener).onMessage(result.setNumber(number).build());
        }
    }

    private final class RecordingChannel extends Channel {
        @Override
        @SuppressWarnings("unchecked") // The multiplexer calls only one method.
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            long timeoutMillis =
                    Objects.requireNonNull(options.getDeadline())
                            .timeRemaining(TimeUnit.MILLISECONDS);
            return (ClientCall<Q, R>) new RecordingCall(timeoutMillis);
        }

        @Override
        public String authority() {
            return "member";
        }
    }

    private final class RecordingCall extends ClientCall<NumberedSearch, NumberedSearchResult> {
        final Context context = Context.current();
        final long timeoutMillis;
        volatile @Nullable Listener<NumberedSearchResult> listener;
        volatile boolean halfClosed;
        volatile boolean cancelled;

        RecordingCall(long timeoutMillis) {
            this.timeoutMillis = timeoutMillis;
        }

        void close(Status status) {
            Objects.requireNonNull(listener).onClose(status, new Metadata());
        }

        @Override
        public void start(Listener<NumberedSearchResult> listener, Metadata headers) {
            this.listener = listener;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            cancelled = true;
            close(Status.CANCELLED);
        }

        @Override
        public void halfClose() {
            assertThat(halfClosed).isFalse();
            halfClosed = true;
        }

        @Override
        public void sendMessage(NumberedSearch search) {
            assertThat(halfClosed).isFalse();
            sent.add(new SentSearch(this, search.getNumber()));
        }
    }
}
