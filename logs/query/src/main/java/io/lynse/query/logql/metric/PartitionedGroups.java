package io.lynse.query.logql.metric;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.label.Labels;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The state of each group of samples in one step. If the states do not fit into memory, the
 * operator makes one pass over its operands for each range of the keys' hashes. Not thread-safe.
 */
final class PartitionedGroups<S extends PartitionedGroups.State> {
    private static final long HASHES = 1L << Integer.SIZE;
    private static final int ENTRY_BYTES = 72;

    /** The state of one group. */
    interface State {
        void add(Sample sample);

        long bytes();
    }

    private final Supplier<S> newState;
    private final OperatorMemory memory;
    private final long bytesMax;
    private Map<Labels, S> states = new LinkedHashMap<>();
    private long bytes;
    private long firstHash;
    private long hashCount;

    PartitionedGroups(Supplier<S> newState, QueryBudget budget) {
        this.newState = newState;
        memory = new OperatorMemory(budget);
        bytesMax = budget.bytesMax() / 3;
    }

    /** Runs a pass for each partition. A pass must add all samples before it reads a state. */
    void forEachPartition(Runnable pass) {
        hashCount = HASHES;
        for (firstHash = 0; firstHash < HASHES; firstHash += hashCount) {
            pass.run();
            states = new LinkedHashMap<>();
            bytes = 0;
        }
        memory.release();
    }

    boolean isFirstPartition() {
        return firstHash == 0;
    }

    boolean isInPartition(Labels key) {
        long hash = Integer.toUnsignedLong(key.text().hashCode() * 0x9E3779B9);
        return hash >= firstHash && hash < firstHash + hashCount;
    }

    /** Ignores a sample of another partition. Halves the partition if it becomes too large. */
    void add(Labels key, Sample sample) {
        QueryWork.count(QueryWork.ITEM_STEPS);
        if (!isInPartition(key)) return;
        S state = states.get(key);
        if (state == null) {
            state = newState.get();
            states.put(key, state);
            bytes += sizeOf(key, state);
        }
        bytes -= state.bytes();
        state.add(sample);
        bytes += state.bytes();
        while (states.size() > 1 && hashCount > 1 && (bytes > bytesMax || !memory.tryGrowTo(bytes)))
            halve();
        memory.growTo(bytes);
    }

    private void halve() {
        QueryWork.count((long) QueryWork.ITEM_STEPS * states.size());
        hashCount /= 2;
        states.keySet().removeIf(key -> !isInPartition(key));
        bytes = 0;
        states.forEach((key, state) -> bytes += sizeOf(key, state));
    }

    private static long sizeOf(Labels key, State state) {
        return ENTRY_BYTES + QueryBudget.sizeOf(key.text()) + state.bytes();
    }

    /** Returns the groups of the current partition, in the order of their first samples. */
    Map<Labels, S> states() {
        return states;
    }

    /** Reserves other memory until the current pass ends, or throws. */
    void reserveForPass(long more) {
        bytes += more;
        memory.growTo(bytes);
    }
}
