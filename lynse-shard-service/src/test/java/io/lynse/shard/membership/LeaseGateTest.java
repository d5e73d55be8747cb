package io.lynse.shard.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.Deadline;
import io.lynse.model.Lsn;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class LeaseGateTest {

    private static final LeaseEpoch FIRST = new LeaseEpoch(5);
    private static final LeaseEpoch NEXT = FIRST.next();

    private final AtomicLong last = new AtomicLong(7);
    private final AtomicLong applied = new AtomicLong(7);
    private final LeaseGate gate = new LeaseGate(new Log(last::get, applied::get));
    private final AtomicInteger begun = new AtomicInteger();

    private record Log(LongSupplier end, LongSupplier done) implements LeaseGate.Progress {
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
    void anEarlierLeaderChangesNothingOnceTheNextOneHasChangedSomething() {
        assertThat(change(FIRST, done())).isCompleted();
        assertThat(change(NEXT, done())).isCompleted();
        assertConflict(() -> change(FIRST, done()));
        assertThat(begun).hasValue(2);
    }

    @Test
    void norOnceTheNextOneHasLooked() {
        gate.look(NEXT, at(0));
        assertConflict(() -> change(FIRST, done()));
        assertConflict(() -> gate.look(FIRST, at(0)));
        assertThat(begun).hasValue(0);
    }

    @Test
    void norOnceAProbeHasTold() {
        gate.heard(NEXT);
        gate.heard(FIRST);
        assertConflict(() -> change(FIRST, done()));
    }

    /** Otherwise the next leader's listing could miss a change that is applied just after it. */
    @Test
    void theNextOneLooksWhenWhatTheEarlierOneBeganIsOver() throws InterruptedException {
        var open = new CompletableFuture<String>();
        change(FIRST, open);
        assertThatThrownBy(() -> gate.look(NEXT, at(0)))
                .isInstanceOfSatisfying(LynseException.class, failed -> assertThat(failed.error()).isInstanceOf(LynseError.Unavailable.class));
        Thread looking = Thread.ofVirtual().start(() -> gate.look(NEXT, at(60)));
        assertConflict(() -> change(FIRST, done()));
        open.completeExceptionally(new IllegalStateException("rejected"));
        looking.join();
        assertThat(change(NEXT, done())).isCompleted();
    }

    /** The change has ended for its caller, but is in the log and may still be committed. */
    @Test
    void aChangeOfUnknownOutcomeIsDecidedBeforeTheNextOneLooks() {
        last.set(8);
        assertThatThrownBy(() -> change(FIRST, CompletableFuture.failedFuture(new LynseException(new LynseError.OutcomeUnknown("late")))).join())
                .hasCauseInstanceOf(LynseException.class);
        assertThatThrownBy(() -> gate.look(NEXT, at(0)))
                .isInstanceOfSatisfying(LynseException.class, failed -> assertThat(failed.error()).isInstanceOf(LynseError.Unavailable.class))
                .hasMessageContaining("up to LSN 8");
        assertThat(change(NEXT, done())).as("a change follows it in the log and need not wait").isCompleted();
        var looking = CompletableFuture.runAsync(() -> gate.look(NEXT, at(60)));
        applied.set(8);
        looking.join();
    }

    /** Otherwise a read on a busy group would never finish. */
    @Test
    void whatComesWhileItLooksIsNotWaitedFor() {
        var end = new AtomicLong(7);
        new LeaseGate(new Log(end::incrementAndGet, () -> end.get() < 10 ? 7 : 8)).look(NEXT, at(60));
        assertThat(end).hasValueLessThan(20);
    }

    /** A deposed primary truncates the uncommitted tail of its log. */
    @Test
    void nobodyWaitsForWhatWasCutOff() {
        var asked = new AtomicInteger();
        new LeaseGate(new Log(() -> asked.getAndIncrement() == 0 ? 8 : 7, applied::get)).look(NEXT, at(60));
        assertThat(asked).hasValue(2);
    }

    @Test
    void aChangeThatDoesNotBeginKeepsNobodyOut() {
        assertThatThrownBy(() -> gate.change(FIRST, at(0), () -> {
            throw new IllegalStateException("failed to start");
        })).hasMessage("failed to start");
        gate.look(NEXT, at(0));
    }

    @Test
    void whatOneLeaderBeginsDoesNotHoldUpItself() {
        change(FIRST, new CompletableFuture<>());
        gate.look(FIRST, at(0));
        assertThat(change(FIRST, done())).isCompleted();
    }

    private CompletableFuture<String> change(LeaseEpoch lease, CompletableFuture<String> change) {
        return gate.change(lease, at(0), () -> {
            begun.incrementAndGet();
            return change;
        });
    }

    private static CompletableFuture<String> done() {
        return CompletableFuture.completedFuture("done");
    }

    private static Deadline at(int seconds) {
        return Deadline.after(Duration.ofSeconds(seconds));
    }

    private static void assertConflict(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfSatisfying(LynseException.class, failed -> assertThat(failed.error()).isInstanceOf(LynseError.Conflict.class))
                .hasMessageContaining("lease 5 was superseded by lease 6");
    }
}
