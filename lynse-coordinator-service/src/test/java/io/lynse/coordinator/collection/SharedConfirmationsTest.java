package io.lynse.coordinator.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

class SharedConfirmationsTest {

    @Test
    void callersThatArriveDuringAReadShareTheNextOne() throws InterruptedException {
        var reads = new AtomicInteger();
        var release = new Semaphore(0);
        var confirmations =
                new SharedConfirmations(_ -> {
                    int number = reads.incrementAndGet();
                    if (number == 1) release.acquireUninterruptibly();
                    throw new LynseException(new LynseError.Conflict("read " + number));
                });
        var outcomes = new ConcurrentLinkedQueue<LynseError>();
        var callers = new ArrayList<Thread>();
        for (int i = 0; i < 4; i++) {
            Thread caller =
                    Thread.ofPlatform()
                            .start(() -> {
                                try {
                                    confirmations.confirmedImage(
                                            Deadline.after(Duration.ofMinutes(1)));
                                } catch (LynseException failed) {
                                    outcomes.add(failed.error());
                                }
                            });
            callers.add(caller);
            await().until(() ->
                    release.hasQueuedThreads() && caller.getState() == Thread.State.WAITING);
        }
        release.release();
        for (Thread caller : callers) caller.join();
        var second = new LynseError.Conflict("read 2");
        assertThat(outcomes)
                .containsExactlyInAnyOrder(
                        new LynseError.Conflict("read 1"), second, second, second);
    }
}
