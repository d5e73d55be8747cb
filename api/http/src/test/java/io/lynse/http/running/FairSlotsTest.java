package io.lynse.http.running;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.error.LynseError;
import io.lynse.http.running.FairSlots.Admission;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.ExecutorCompletionService;

class FairSlotsTest {

    private static final Deadline NEVER = Deadline.after(Duration.ofDays(1));

    private final FairSlots slots = new FairSlots(10);

    private int takeAll(String key) {
        int taken = 0;
        while (slots.tryAcquire(key)) taken++;
        return taken;
    }

    @Test
    void oneKeyTakesAllIdleSlotsAndFurtherKeysStillGetAnEqualShare() {
        assertThat(takeAll("a")).isEqualTo(10);
        assertThat(takeAll("b")).isEqualTo(5);
        assertThat(takeAll("c")).isEqualTo(3);
    }

    @Test
    void aKeyAboveItsShareYieldsEachSlotThatItReturns() {
        takeAll("a");
        takeAll("b");

        for (int i = 0; i < 5; i++) {
            slots.release("a");
            assertThat(slots.tryAcquire("a")).isFalse();
        }

        assertThat(slots.held()).isEqualTo(10);
        slots.release("a");
        assertThat(takeAll("a")).isOne();
    }

    @Test
    void everyKeyGetsOneSlotIfThereAreMoreKeysThanSlots() {
        for (int key = 0; key < 30; key++) assertThat(slots.tryAcquire("key" + key)).isTrue();

        assertThat(slots.tryAcquire("key0")).isFalse();
    }

    @Test
    void aFullQueueRefusesOnlyItsOwnKeyAndAReleaseAdmitsTheWaiter() throws Exception {
        takeAll("a");
        var waiters = new ExecutorCompletionService<Admission>(Thread::startVirtualThread);
        for (int i = 0; i < 2; i++) {
            var _ = waiters.submit(() -> slots.acquire("a", 1, NEVER));
        }
        assertThat(waiters.take().get()).isEqualTo(Admission.QUEUE_FULL);

        assertThat(slots.acquire("b", 1, NEVER)).isEqualTo(Admission.ADMITTED);
        slots.release("b");
        slots.release("a");

        assertThat(waiters.take().get()).isEqualTo(Admission.ADMITTED);
        assertThat(slots.held()).isEqualTo(10);
    }

    @Test
    void aCancelledWaiterLeavesTheQueueWithoutASlot() throws Exception {
        takeAll("a");
        var control = new QueryControl();
        var waiters = new ExecutorCompletionService<Admission>(Thread::startVirtualThread);
        for (int i = 0; i < 2; i++) {
            var _ = waiters.submit(() -> slots.acquire("a", 1, NEVER.controlledBy(control)));
        }
        assertThat(waiters.take().get()).isEqualTo(Admission.QUEUE_FULL);

        control.cancel(new LynseError.DeadlineExceeded("cancelled"));

        assertThat(waiters.take().get()).isEqualTo(Admission.TIMED_OUT);
        slots.release("a");
        assertThat(slots.held()).isEqualTo(9);
    }
}
