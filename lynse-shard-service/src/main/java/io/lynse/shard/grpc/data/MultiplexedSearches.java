package io.lynse.shard.grpc.data;

import com.google.errorprone.annotations.concurrent.GuardedBy;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.UnindexedScans;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.MultiplexLimits;
import io.lynse.wire.ScanWire;
import io.lynse.wire.v1.NumberedSearch;
import io.lynse.wire.v1.NumberedSearchResult;
import io.lynse.wire.v1.SearchReply;
import io.lynse.wire.v1.SearchRequest;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Serves one {@code MultiplexSearch} call. Each search runs on its own thread, so a slow or failed
 * search does not affect the others. The callbacks run on a transport thread and must not block.
 */
public final class MultiplexedSearches implements StreamObserver<NumberedSearch> {
    private static final Duration RETRY_AFTER = Duration.ofMillis(200);
    private static final LynseError CANCELLED =
            new LynseError.DeadlineExceeded("the search was cancelled");

    private final ServerCallStreamObserver<NumberedSearchResult> results;
    private final Executor executor;
    private final BiFunction<SearchRequest, QueryControl, SearchReply> handler;
    private final Consumer<LynseError> errorListener;

    private final QueryControl call = new QueryControl();

    @GuardedBy("this")
    private int received;

    @GuardedBy("this")
    private int finished;

    @GuardedBy("this")
    private boolean halfClosed;

    @GuardedBy("this")
    private boolean closed;

    /**
     * Accepts the call.
     *
     * @param handler runs one search until its control cancels it, and may block
     * @param errorListener receives the error of each failed search
     */
    public MultiplexedSearches(
            StreamObserver<NumberedSearchResult> results,
            Executor executor,
            BiFunction<SearchRequest, QueryControl, SearchReply> handler,
            Consumer<LynseError> errorListener) {
        this.results = (ServerCallStreamObserver<NumberedSearchResult>) results;
        // After the caller has closed its side, only this handler learns of a cancellation.
        this.results.setOnCancelHandler(() -> call.cancel(CANCELLED));
        this.executor = executor;
        this.handler = handler;
        this.errorListener = errorListener;
        this.results.disableAutoRequest();
        // The additional message reveals a caller that exceeds the limit.
        this.results.request(MultiplexLimits.SEARCHES_MAX + 1);
    }

    @Override
    public void onNext(NumberedSearch search) {
        if (!admit()) return;
        try {
            executor.execute(() -> run(search));
        } catch (RejectedExecutionException stopping) {
            fail(new LynseError.Unavailable("the node is stopping", RETRY_AFTER));
        }
    }

    private synchronized boolean admit() {
        if (++received > MultiplexLimits.SEARCHES_MAX) {
            fail(
                    LynseError.invalid(
                            "request",
                            "a call may carry at most "
                                    + MultiplexLimits.SEARCHES_MAX
                                    + " searches"));
        }
        return !closed;
    }

    private void run(NumberedSearch search) {
        var result = NumberedSearchResult.newBuilder().setNumber(search.getNumber());
        // Each search has its own control, because the control also counts its CPU time.
        var query = new QueryControl();
        try (var _ = call.onCancel(() -> query.cancel(CANCELLED))) {
            SearchReply reply = handler.apply(search.getRequest(), query);
            if (reply.getSerializedSize() > MultiplexLimits.REPLY_BYTES_MAX) {
                result.setTooLarge(true);
            } else {
                result.setReply(reply);
            }
        } catch (RuntimeException | Error failure) {
            // Without a result, the caller would wait until the deadline.
            LynseError error = Replies.error(failure);
            errorListener.accept(error);
            result.setError(ErrorWire.detail(error));
        }
        UnindexedScans scans = query.unindexedScans();
        if (!scans.isEmpty()) result.setScans(ScanWire.encode(scans));
        send(result.build());
    }

    private synchronized void send(NumberedSearchResult result) {
        if (closed) return;
        results.onNext(result);
        finished++;
        completeIfFinished();
    }

    @Override
    public synchronized void onCompleted() {
        halfClosed = true;
        completeIfFinished();
    }

    @Override
    public synchronized void onError(Throwable cancelled) {
        closed = true;
    }

    @GuardedBy("this")
    private void completeIfFinished() {
        if (closed || !halfClosed || finished < received) return;
        closed = true;
        results.onCompleted();
    }

    private synchronized void fail(LynseError error) {
        if (closed) return;
        closed = true;
        results.onError(GrpcErrors.toGrpc(error));
    }
}
