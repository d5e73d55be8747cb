package io.lynse.tests.soak;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * The expected state of numbered rows or events that expire. An item must be stored exactly once
 * until it is deleted or its time has passed. Once an item is gone, it must not return. The model
 * sets no deadline for the expiry, so a slow machine cannot violate it.
 */
final class ExpiryModel {
    enum Violation {
        LOST,
        DUPLICATE,
        RESURRECTED,
        PHANTOM
    }

    private record Batch(int end, Instant expiry) {}

    private final Deque<Batch> unexpired = new ArrayDeque<>();
    private final BitSet stored = new BitSet();
    private int expiredBelow;
    private int next;

    /** Returns the number of the next item, which is also the count of acknowledged items. */
    int next() {
        return next;
    }

    /** Records that the next items were acknowledged. */
    void add(int count, Instant expiry) {
        stored.set(next, next + count);
        next += count;
        unexpired.add(new Batch(next, expiry));
    }

    void delete(IntPredicate matches) {
        for (int number : stored.stream().filter(matches).toArray()) stored.clear(number);
    }

    /**
     * Compares a read of all items with the model, and records which items have expired.
     *
     * @param readEnd the time at which the read ended
     * @return the violations by item number
     */
    Map<Integer, Violation> observe(List<Integer> numbers, Instant readEnd) {
        while (!unexpired.isEmpty() && !unexpired.getFirst().expiry().isAfter(readEnd)) {
            expiredBelow = unexpired.removeFirst().end();
        }
        var violations = new TreeMap<Integer, Violation>();
        var found = new BitSet();
        for (int number : numbers) {
            if (number >= next) violations.put(number, Violation.PHANTOM);
            else if (found.get(number)) violations.put(number, Violation.DUPLICATE);
            else if (!stored.get(number)) violations.put(number, Violation.RESURRECTED);
            found.set(number);
        }
        stored.stream()
                .filter(number -> number >= expiredBelow && !found.get(number))
                .forEach(number -> violations.put(number, Violation.LOST));
        stored.and(found);
        return violations;
    }

    /** Returns whether the last read found an item whose time had passed. */
    boolean hasOverdueItems() {
        return stored.previousSetBit(expiredBelow - 1) >= 0;
    }
}
