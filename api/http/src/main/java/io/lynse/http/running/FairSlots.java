package io.lynse.http.running;

import io.lynse.model.request.Deadline;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Shares a number of slots between API keys. One key may take all slots while they are idle. A key
 * that holds less than an equal share is admitted even if all slots are taken. Keys above their
 * share then get no further slot until the total is below the limit again. A key therefore never
 * waits for another key, and no running query is ended to make room.
 *
 * <p>The total exceeds the limit only for that time. With n keys, it is at most the sum of {@code
 * max(1, limit / i)} for i from 1 to n.
 *
 * <p>This class is thread-safe.
 */
public final class FairSlots {

    /** The result of a wait for a slot. */
    public enum Admission {
        ADMITTED,
        QUEUE_FULL,
        TIMED_OUT
    }

    private record Waiter(String key, CountDownLatch woken) {}

    private final int limit;
    private final Map<String, Integer> heldByKey = new HashMap<>();
    private final List<Waiter> waiters = new ArrayList<>();
    private int held;

    public FairSlots(int limit) {
        this.limit = limit;
    }

    /**
     * Returns whether a key gets another slot.
     *
     * @param otherKeys the number of other keys that hold slots
     */
    static boolean admits(int limit, int held, int heldByKey, int otherKeys) {
        return held < limit || heldByKey < Math.max(1, limit / (otherKeys + 1));
    }

    /** Takes a slot without waiting, and returns whether the key got one. */
    public synchronized boolean tryAcquire(String key) {
        int own = heldByKey.getOrDefault(key, 0);
        if (!admits(limit, held, own, heldByKey.size() - (own > 0 ? 1 : 0))) return false;
        heldByKey.put(key, own + 1);
        held++;
        return true;
    }

    /**
     * Waits for a slot until the deadline passes. Waiters are admitted in order of arrival.
     *
     * @param waitersMax how many callers with this key may wait
     */
    public Admission acquire(String key, int waitersMax, Deadline deadline) {
        var waiter = new Waiter(key, new CountDownLatch(1));
        synchronized (this) {
            if (tryAcquire(key)) return Admission.ADMITTED;
            if (waiters.stream().filter(each -> each.key.equals(key)).count() >= waitersMax)
                return Admission.QUEUE_FULL;
            waiters.add(waiter);
        }
        try (var _ = deadline.control().onCancel(waiter.woken::countDown)) {
            var _ = waiter.woken.await(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
        synchronized (this) {
            return waiters.remove(waiter) ? Admission.TIMED_OUT : Admission.ADMITTED;
        }
    }

    /** Returns a slot, and gives free slots to the waiters. */
    public synchronized void release(String key) {
        heldByKey.compute(key, (_, own) -> own == null || own == 1 ? null : own - 1);
        held--;
        for (var queue = waiters.iterator(); queue.hasNext(); ) {
            Waiter next = queue.next();
            if (!tryAcquire(next.key)) continue;
            queue.remove();
            next.woken.countDown();
        }
    }

    /** Returns the number of slots that all keys hold. */
    public synchronized int held() {
        return held;
    }
}
