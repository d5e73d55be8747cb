package io.lynse.http.app;

import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The memory budgets for all requests of one process, and their metrics. */
public final class RequestBudgets implements MeterBinder {

    private final MemoryBudget heap;
    private final MemoryBudget offHeap;

    public RequestBudgets(long heapBytes, long offHeapBytes) {
        heap = new MemoryBudget("on the heap", heapBytes);
        offHeap = new MemoryBudget("outside the heap", offHeapBytes);
    }

    /** Returns the memory for a new request. */
    public RequestMemory request() {
        return new RequestMemory(heap, offHeap);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        bind(registry, "heap", heap);
        bind(registry, "off_heap", offHeap);
    }

    private static void bind(MeterRegistry registry, String kind, MemoryBudget budget) {
        Gauge.builder("lynse.request.memory", budget, MemoryBudget::usedBytes)
                .baseUnit("bytes")
                .tag("kind", kind)
                .description(
                        "memory that requests currently hold: bodies, decoded data and responses")
                .register(registry);
        Gauge.builder("lynse.request.memory.max", budget, MemoryBudget::bytesMax)
                .baseUnit("bytes")
                .tag("kind", kind)
                .description("memory that requests may hold at once; further requests get a 429")
                .register(registry);
        FunctionCounter.builder("lynse.request.memory.refused", budget, MemoryBudget::rejections)
                .tag("kind", kind)
                .description(
                        "requests rejected because this memory budget was exhausted or too small")
                .register(registry);
    }
}
