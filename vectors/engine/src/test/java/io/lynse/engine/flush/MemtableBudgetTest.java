package io.lynse.engine.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

class MemtableBudgetTest {

    private final AtomicInteger waits = new AtomicInteger();
    private final MemtableBudget budget =
            new MemtableBudget(
                    100,
                    new FlushObserver() {
                        @Override
                        public void onWait() {
                            waits.incrementAndGet();
                        }
                    });

    /** A memtable that flushes synchronously when a flush is requested. */
    private final class FakeMemtable implements MemtableBudget.Holder {
        private final String name;
        private final List<String> flushed;

        FakeMemtable(String name, List<String> flushed, long bytes) {
            this.name = name;
            this.flushed = flushed;
            budget.report(this, bytes, 0);
        }

        @Override
        public void requestFlush() {
            flushed.add(name);
            budget.report(this, 0, 0);
        }
    }

    @Test
    void admitsWriteThatFits() {
        new FakeMemtable("a", new ArrayList<>(), 60);
        budget.awaitCapacity(40, () -> false);
        assertThat(waits).hasValue(0);
    }

    @Test
    void flushesLargestMemtablesFirst() {
        var flushed = new ArrayList<String>();
        new FakeMemtable("small", flushed, 10);
        new FakeMemtable("large", flushed, 80);
        budget.awaitCapacity(40, () -> false);
        assertThat(flushed).containsExactly("large");
        assertThat(waits).hasValue(1);
    }

    @Test
    void flushesSmallerMemtablesIfStillOverBudget() {
        var flushed = new ArrayList<String>();
        new FakeMemtable("small", flushed, 30);
        new FakeMemtable("large", flushed, 60);
        budget.awaitCapacity(90, () -> false);
        assertThat(flushed).containsExactly("large", "small");
    }

    @Test
    void flushesBelowItsLimitWhileTheMemoryPoolIsFull() {
        int mib = 1 << 20;
        var pool = new MemoryPool(new MemoryPlan(512L * mib, 4096L * mib));
        var shared = new MemtableBudget(256 * mib, FlushObserver.NONE, pool);
        var flushes = new AtomicInteger();
        var holder =
                new MemtableBudget.Holder() {
                    @Override
                    public void requestFlush() {
                        flushes.incrementAndGet();
                        shared.report(this, 0, 0);
                    }
                };
        shared.report(holder, 100 * mib, 50 * mib);
        shared.awaitCapacity(mib, () -> false);
        assertThat(flushes).hasValue(0);
        assertThat(shared.isTooLarge(100 * mib)).isFalse();

        MemoryAccount reads = pool.open(MemoryUse.READ_REQUESTS);
        reads.add(190 * mib);
        shared.awaitCapacity(mib, () -> false);

        assertThat(flushes).hasValue(1);
        assertThat(shared.isTooLarge(100 * mib)).isTrue();
        assertThat(shared.isTooLarge(mib)).isFalse();
        assertThat(reads.usedBytes()).isPositive();
    }

    @Test
    void admitsOversizedWriteWhenMemtablesAreEmpty() {
        var flushed = new ArrayList<String>();
        budget.awaitCapacity(1_000, () -> false);
        new FakeMemtable("a", flushed, 1);
        budget.awaitCapacity(1_000, () -> false);
        assertThat(flushed).containsExactly("a");
    }
}
