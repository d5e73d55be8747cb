package io.lynse.http.app;

import io.lynse.http.routetable.RouteMatch;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryRegion;
import io.lynse.memory.RequestMemory;
import io.lynse.memory.RequestMemorySource;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The memory budgets for all requests of one process, and their metrics. */
public final class RequestBudgets implements RequestMemorySource, MeterBinder {

    private final MemoryBudget.Pair heap;
    private final MemoryBudget.Pair offHeap;

    public RequestBudgets(MemoryPool pool, long heapBytes, long offHeapBytes) {
        heap = MemoryBudget.ofRequests(pool, MemoryRegion.HEAP, heapBytes);
        offHeap = MemoryBudget.ofRequests(pool, MemoryRegion.OFF_HEAP, offHeapBytes);
    }

    /** Returns whether the requests of a route use the budgets of writes. */
    static boolean isWrite(RouteMatch route) {
        return switch (route.access()) {
            case WRITE, ADMIN, NODE -> route.declared();
            case PUBLIC, ANY, MONITOR, READ -> false;
        };
    }

    @Override
    public RequestMemory forRead() {
        return new RequestMemory(heap.reads(), offHeap.reads());
    }

    @Override
    public RequestMemory forWrite() {
        return new RequestMemory(heap.writes(), offHeap.writes());
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        bind(registry, "heap", heap);
        bind(registry, "off_heap", offHeap);
    }

    private static void bind(MeterRegistry registry, String kind, MemoryBudget.Pair budget) {
        Gauge.builder(
                        "lynse.request.memory",
                        budget,
                        pair -> pair.reads().usedBytes() + pair.writes().usedBytes())
                .baseUnit("bytes")
                .tag("kind", kind)
                .register(registry);
        Gauge.builder("lynse.request.memory.max", budget, pair -> pair.writes().bytesMax())
                .baseUnit("bytes")
                .tag("kind", kind)
                .register(registry);
        FunctionCounter.builder(
                        "lynse.request.memory.refused",
                        budget,
                        pair -> pair.reads().rejections() + pair.writes().rejections())
                .tag("kind", kind)
                .register(registry);
    }
}
