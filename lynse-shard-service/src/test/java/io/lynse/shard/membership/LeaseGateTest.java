package io.lynse.shard.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.request.Deadline;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

class LeaseGateTest {

    private static final LeaseEpoch FIRST = new LeaseEpoch(5);
    private static final LeaseEpoch NEXT = FIRST.next();

    private final AtomicLong last = new AtomicLong(7);
    private final AtomicLong applied = new AtomicLong(7);
    private final LeaseGate gate = new LeaseGate(new FakeProgress(last::get, applied::get));
    private final AtomicInteger started = new AtomicInteger();

    private record FakeProgress(LongSupplier end, LongSupplier done) implements LeaseGate.Progress {
        @Override
        public Lsn last() {
            return new Lsn(end.getAsLong());
        }

        @Override
        public Lsn applied() {
            return new Lsn(done.getAsLong());
        }
    }

    @Test
    void rejectsOldLeaseAfterChangeUnderNewLease() {
        assertThat(change(FIRST, done())).isCompleted();
        assertThat(change(NEXT, done())).isCompleted();
        assertConflict(() -> change(FIRST, done()));
        assertThat(started).hasValue(2);
    }

    @Test
    void rejectsOldLeaseAfterReadUnderNewLease() {
        gate.awaitReadable(NEXT, inSeconds(0));
        assertConflict(() -> change(FIRST, done()));
        assertConflict(() -> gate.awaitReadable(FIRST, inSeconds(0)));
        assertThat(started).hasValue(0);
    }

    @Test
    void rejectsOldLeaseAfterProbeWithNewLease() {
        gate.observe(NEXT);
        gate.observe(FIRST);
        assertConflict(() -> change(FIRST, done()));
    }

    /** Otherwise the next leader's listing could miss a change that is applied just after it. */
    @Test
    void readWaitsForRunningChangesOfOldLease() throws InterruptedException {
        var running = new CompletableFuture<String>();
        change(FIRST, running);
        assertThatThrownBy(() -> gate.awaitReadable(NEXT, inSeconds(0)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
        Thread reader = Thread.ofVirtual().start(() -> gate.awaitReadable(NEXT, inSeconds(60)));
        assertConflict(() -> change(FIRST, done()));
        running.completeExceptionally(new IllegalStateException("rejected"));
        reader.join();
        assertThat(change(NEXT, done())).isCompleted();
    }

    /** The change has ended for its caller, but is in the log and may still be committed. */
    @Test
    void readWaitsForChangeWithUnknownOutcome() {
        last.set(8);
        assertThatThrownBy(() ->
                        change(
                                        FIRST,
                                        CompletableFuture.failedFuture(
                                                new LynseException(
                                                        new LynseError.OutcomeUnknown("late"))))
                                .join())
                .hasCauseInstanceOf(LynseException.class);
        assertThatThrownBy(() -> gate.awaitReadable(NEXT, inSeconds(0)))
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error())
                                        .isInstanceOf(LynseError.Unavailable.class))
                .hasMessageContaining("up to LSN 8");
        assertThat(change(NEXT, done()))
                .as("a change follows it in the log and need not wait")
                .isCompleted();
        var reader = CompletableFuture.runAsync(() -> gate.awaitReadable(NEXT, inSeconds(60)));
        applied.set(8);
        reader.join();
    }

    /** Otherwise a read on a busy group would never finish. */
    @Test
    void readDoesNotWaitForLaterEntries() {
        var end = new AtomicLong(7);
        new LeaseGate(new FakeProgress(end::incrementAndGet, () -> end.get() < 10 ? 7 : 8))
                .awaitReadable(NEXT, inSeconds(60));
        assertThat(end).hasValueLessThan(20);
    }

    /** A deposed primary truncates the uncommitted tail of its log. */
    @Test
    void readDoesNotWaitForTruncatedEntries() {
        var calls = new AtomicInteger();
        new LeaseGate(new FakeProgress(() -> calls.getAndIncrement() == 0 ? 8 : 7, applied::get))
                .awaitReadable(NEXT, inSeconds(60));
        assertThat(calls).hasValue(2);
    }

    @Test
    void changeThatFailsToStartDoesNotBlockNewLease() {
        assertThatThrownBy(() ->
                        gate.runChange(
                                FIRST,
                                inSeconds(0),
                                () -> {
                                    throw new IllegalStateException("failed to start");
                                }))
                .hasMessage("failed to start");
        gate.awaitReadable(NEXT, inSeconds(0));
    }

    @Test
    void runningChangeDoesNotBlockSameLease() {
        change(FIRST, new CompletableFuture<>());
        gate.awaitReadable(FIRST, inSeconds(0));
        assertThat(change(FIRST, done())).isCompleted();
    }

    private CompletableFuture<String> change(LeaseEpoch lease, CompletableFuture<String> change) {
        return gate.runChange(
                lease,
                inSeconds(0),
                () -> {
                    started.incrementAndGet();
                    return change;
                });
    }

    private static CompletableFuture<String> done() {
        return CompletableFuture.completedFuture("done");
    }

    private static Deadline inSeconds(int seconds) {
        return Deadline.after(Duration.ofSeconds(seconds));
    }

    private static void assertConflict(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed ->
                                assertThat(failed.error()).isInstanceOf(LynseError.Conflict.class))
                .hasMessageContaining("lease 5 was superseded by lease 6");
    }
}
