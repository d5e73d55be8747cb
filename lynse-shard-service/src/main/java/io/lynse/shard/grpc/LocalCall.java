package io.lynse.shard.grpc;

import io.grpc.Context;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.shard.grpc.transport.Replies;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One read call from the coordinator to a member in the same process, without gRPC. It ends like a
 * gRPC call: at its deadline, when the caller's {@link Context} is cancelled, or when the member
 * stops. If the handler runs on another thread, the caller can try another member while the handler
 * waits for a hung disk.
 */
final class LocalCall<T> implements OpenCalls.Abortable {

    private static final Duration RETRY_AFTER = Duration.ofMillis(200);

    private final OpenCalls calls;
    private final Deadline deadline;
    private final Runnable release;
    private final QueryControl control;
    private final CompletableFuture<T> result = new CompletableFuture<>();

    /** The number of sides, of the caller and the handler, that still use the response's memory. */
    private final AtomicInteger users = new AtomicInteger(2);

    /**
     * Creates a call that can run once.
     *
     * @param release frees the memory of the response, once neither side uses it
     */
    LocalCall(OpenCalls calls, Deadline deadline, Runnable release) {
        this.calls = calls;
        this.deadline = deadline;
        this.release = release;
        control = new QueryControl(deadline.control().owner());
    }

    /**
     * Runs the handler, and waits for its response.
     *
     * @param handler receives a deadline that also passes when the call ends early
     * @param receive runs on the caller's thread while the response's memory is still charged
     * @throws LynseException the handler's error, DeadlineExceeded or Unavailable
     */
    T run(Executor executor, Function<Deadline, T> handler, Consumer<T> receive) {
        Context context = Context.current();
        Context.CancellationListener listener = _ -> fail(unavailable("the call was cancelled"));
        context.addListener(listener, Runnable::run);
        try {
            start(executor, handler);
            T response = await();
            receive.accept(response);
            return response;
        } finally {
            context.removeListener(listener);
            deadline.control().addStoreReads(control.storeReads());
            deadline.control().addUnindexedScans(control.unindexedScans());
            leave();
        }
    }

    private void start(Executor executor, Function<Deadline, T> handler) {
        try {
            calls.requireAdmitted(this);
            executor.execute(() -> handle(handler));
        } catch (RuntimeException | Error refused) {
            endHandler();
            throw refused;
        }
    }

    private void handle(Function<Deadline, T> handler) {
        try {
            result.complete(handler.apply(deadline.controlledBy(control)));
        } catch (RuntimeException | Error failure) {
            fail(Replies.error(failure));
        } finally {
            endHandler();
        }
    }

    private void endHandler() {
        leave();
        calls.remove(this);
    }

    private void leave() {
        if (users.decrementAndGet() == 0) release.run();
    }

    private T await() {
        try {
            T response = result.get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
            // A late response can report the timeout as an error of the query, which is not
            // retried.
            if (!deadline.passed()) return response;
            throw fail(timeout());
        } catch (TimeoutException late) {
            throw fail(timeout());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw fail(new LynseError.OutcomeUnknown("this coordinator is stopping"));
        } catch (ExecutionException failed) {
            throw (LynseException) result.exceptionNow();
        }
    }

    @Override
    public void abort(String reason) {
        fail(unavailable(reason));
    }

    /** Sets the result first, so that the response of a cancelled handler is never returned. */
    private LynseException fail(LynseError error) {
        var failure = new LynseException(error);
        if (result.completeExceptionally(failure))
            control.cancel(new LynseError.DeadlineExceeded("the caller cancelled the call"));
        return failure;
    }

    private static LynseError timeout() {
        return new LynseError.DeadlineExceeded("the member on this node did not respond in time");
    }

    private static LynseError unavailable(String reason) {
        return new LynseError.Unavailable(reason, RETRY_AFTER);
    }
}
