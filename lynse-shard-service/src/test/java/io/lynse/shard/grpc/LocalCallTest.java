package io.lynse.shard.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.Context;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.StoreReads;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

class LocalCallTest {

    private final OpenCalls calls = new OpenCalls("g00-1");
    private final AtomicLong nanos = new AtomicLong();
    private final QueryControl query = new QueryControl("analyst");
    private final Deadline deadline =
            Deadline.after(Duration.ofMinutes(5), nanos::get).controlledBy(query);
    private final AtomicInteger releases = new AtomicInteger();

    /** The handlers that have not run, as if their disk hung. */
    private final List<Runnable> hung = new ArrayList<>();

    private final List<Deadline> handled = new ArrayList<>();

    @Test
    void theResponseStaysChargedUntilTheCallerHasReceivedIt() throws InterruptedException {
        String response =
                new LocalCall<String>(calls, deadline, releases::incrementAndGet)
                        .run(Runnable::run, this::respond, _ -> assertThat(releases).hasValue(0));

        assertThat(response).isEqualTo("rows");
        assertThat(handled.getFirst().control().owner()).isEqualTo("analyst");
        assertEnded();
    }

    @Test
    void aFailedCallKeepsItsErrorAndReportsItsDownloads() throws InterruptedException {
        var reads = new StoreReads(2, 100);
        Function<Deadline, String> handler =
                own -> {
                    own.control().addStoreReads(reads);
                    throw new LynseException(new LynseError.Overloaded("busy", Duration.ZERO));
                };

        assertFails(LynseError.Overloaded.class, () -> run(Runnable::run, handler));

        assertThat(query.storeReads()).isEqualTo(reads);
        assertEnded();
    }

    @Test
    void aCancelledCallerDoesNotWaitForAHungHandler() throws InterruptedException {
        try (Context.CancellableContext context = Context.current().withCancellation()) {
            assertFails(
                    LynseError.Unavailable.class,
                    () -> context.run(() -> runHung(() -> context.cancel(null))));
        }

        assertHungHandlerIsCancelled();
    }

    @Test
    void theDeadlineEndsTheWaitForAHungHandler() throws InterruptedException {
        assertFails(LynseError.DeadlineExceeded.class, () -> runHung(this::passDeadline));

        assertHungHandlerIsCancelled();
    }

    @Test
    void aStoppingMemberAbortsItsCall() throws InterruptedException {
        assertFails(LynseError.Unavailable.class, () -> runHung(calls::abortAll));

        assertHungHandlerIsCancelled();
    }

    @Test
    void aStoppingMemberRunsNoNewHandler() throws InterruptedException {
        calls.rejectNewCalls();

        assertFails(LynseError.Unavailable.class, () -> run(Runnable::run, this::respond));

        assertThat(handled).isEmpty();
        assertEnded();
    }

    @Test
    void aResponseAfterTheDeadlineIsATimeout() throws InterruptedException {
        Function<Deadline, String> late =
                _ -> {
                    passDeadline();
                    return "the query timed out";
                };

        assertFails(LynseError.DeadlineExceeded.class, () -> run(Runnable::run, late));

        assertEnded();
    }

    private String respond(Deadline own) {
        handled.add(own);
        return "rows";
    }

    private void passDeadline() {
        nanos.set(deadline.atNanos());
    }

    private void run(Executor executor, Function<Deadline, String> handler) {
        new LocalCall<String>(calls, deadline, releases::incrementAndGet)
                .run(executor, handler, _ -> {});
    }

    private void runHung(Runnable meanwhile) {
        run(
                task -> {
                    hung.add(task);
                    meanwhile.run();
                },
                this::respond);
    }

    private void assertHungHandlerIsCancelled() throws InterruptedException {
        assertThat(releases).hasValue(0);
        assertThat(calls.awaitNone(Deadline.after(Duration.ZERO))).isFalse();

        hung.getFirst().run();

        assertThat(handled.getFirst().control().isCancelled()).isTrue();
        assertEnded();
    }

    private void assertEnded() throws InterruptedException {
        assertThat(releases).hasValue(1);
        assertThat(calls.awaitNone(Deadline.after(Duration.ZERO))).isTrue();
        assertThat(query.isCancelled()).isFalse();
    }

    private static void assertFails(Class<? extends LynseError> type, ThrowingCallable call) {
        assertThatExceptionOfType(LynseException.class)
                .isThrownBy(call)
                .extracting(LynseException::error)
                .isInstanceOf(type);
    }
}
