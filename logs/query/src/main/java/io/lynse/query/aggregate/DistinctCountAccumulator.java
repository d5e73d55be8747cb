package io.lynse.query.aggregate;

import com.dynatrace.hash4j.distinctcount.HyperLogLog;
import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.syntax.AggregateCall;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.HashSet;
import java.util.Set;

/** Counts distinct values: exactly up to 10,000, and with a HyperLogLog sketch beyond. */
final class DistinctCountAccumulator implements Accumulator {
    private static final int EXACT_VALUES_MAX = 10_000;

    /** 65,536 registers give a standard error of 0.4%, so an error of 2% is five deviations. */
    private static final int PRECISION = 16;

    private static final double STANDARD_ERROR = 0.004;
    private static final int SKETCH_BYTES = 48 << 10;
    private static final int ENTRY_BYTES = 48;

    /** All nodes must use the same hash function, so it is part of the protocol. */
    private static final Hasher64 HASHER = Hashing.komihash5_0();

    private final TableMemory memory;
    private Set<Object> keys = new HashSet<>();
    private long keyBytes;
    private @Nullable HyperLogLog sketch;

    DistinctCountAccumulator(TableMemory memory) {
        this.memory = memory;
    }

    @Override
    public void add(Object key, RowTime time) {
        if (sketch != null) {
            sketch.add(hash(key));
        } else if (keys.add(key)) {
            long bytes = ENTRY_BYTES + QueryBudget.sizeOf(key);
            keyBytes += bytes;
            memory.add(bytes);
            if (keys.size() > EXACT_VALUES_MAX) sketch();
        }
    }

    private static long hash(Object key) {
        if (key instanceof Long hashed) return hashed;
        return key instanceof Instant time
                ? HASHER.hashLongLongToLong(time.getEpochSecond(), time.getNano())
                : HASHER.hashCharsToLong((String) key);
    }

    /** Returns the sketch, and first moves the exact keys into it if there is none. */
    private HyperLogLog sketch() {
        if (sketch != null) return sketch;
        memory.add(SKETCH_BYTES - keyBytes);
        HyperLogLog created = HyperLogLog.create(PRECISION);
        for (Object key : keys) created.add(hash(key));
        keys = Set.of();
        sketch = created;
        return created;
    }

    @Override
    public void write(ValueOutput out) {
        out.writeBoolean(sketch != null);
        if (sketch != null) out.writeBytes(sketch.getState());
        else out.writeValues(keys);
    }

    @Override
    public void merge(ValueInput in) {
        if (in.readBoolean()) {
            sketch().add(HyperLogLog.wrap(in.readBytes()));
            return;
        }
        for (int left = in.readCount(); left > 0; left--) add(in.readValue(), RowTime.UNUSED);
    }

    @Override
    public Object result(AggregateCall call) {
        if (call.kind() == AggregateCall.Kind.ESTDC_ERROR)
            return sketch == null ? 0.0 : STANDARD_ERROR;
        return count();
    }

    long count() {
        if (sketch == null) return keys.size();
        return Math.max(EXACT_VALUES_MAX + 1, Math.round(sketch.getDistinctCountEstimate()));
    }

    @Override
    public boolean isApproximate() {
        return sketch != null;
    }
}
