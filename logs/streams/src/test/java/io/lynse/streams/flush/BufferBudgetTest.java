package io.lynse.streams.flush;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;

import org.junit.jupiter.api.Test;

class BufferBudgetTest {

    private static final long MIB = 1 << 20;

    private final MemoryPool pool = new MemoryPool(new MemoryPlan(512 * MIB, 4096 * MIB));
    private final MemoryAccount memtables = pool.open(MemoryUse.LOG_MEMTABLES);
    private final BufferBudget budget = new BufferBudget(memtables, new StreamCounters());

    /** A replica that flushes as soon as a flush is requested. */
    private final class FakeReplica implements BufferBudget.Holder {
        long bytes;

        @Override
        public long bufferedBytes() {
            return bytes;
        }

        @Override
        public boolean canFlush() {
            return true;
        }

        @Override
        public long roomBytes() {
            return Long.MAX_VALUE;
        }

        @Override
        public void requestFlush() {
            bytes = 0;
            budget.onReleased();
        }
    }

    @Test
    void shrinksToItsGuaranteedPartWhileTheMemoryPoolIsFull() {
        var replica = new FakeReplica();
        budget.add(replica);
        replica.bytes = 30 * MIB;
        assertThat(budget.isUnderPressure()).isFalse();
        assertThat(memtables.usedBytes()).isEqualTo(30 * MIB);

        MemoryAccount reads = pool.open(MemoryUse.READ_REQUESTS);
        reads.add(300 * MIB);
        budget.awaitCapacity(replica);
        assertThat(memtables.usedBytes()).isZero();

        replica.bytes = 16 * MIB;
        assertThat(budget.isExceeded()).isFalse();
        assertThat(reads.usedBytes()).isPositive();
    }
}
