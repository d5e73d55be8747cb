package io.lynse.compute;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

class IdleHeapTrimmerTest {

    private static final class FakeHeap implements IdleHeapTrimmer.Heap {
        final Queue<Integer> allocationsMib = new ArrayDeque<>();
        final List<String> calls = new ArrayList<>();
        final Queue<Integer> usedMib = new ArrayDeque<>();
        long committedMib;

        @Override
        public long committedBytes() {
            return committedMib << 20;
        }

        @Override
        public long measureAllocation() {
            calls.add("wait");
            return allocationsMib.isEmpty() ? 0 : (long) allocationsMib.remove() << 20;
        }

        @Override
        public void collect() {
            calls.add("collect");
        }

        @Override
        public long collectYoung() {
            if (usedMib.isEmpty()) return 0;
            calls.add("young");
            return (long) usedMib.remove() << 20;
        }
    }

    private final FakeHeap heap = new FakeHeap();
    private final IdleHeapTrimmer trimmer = new IdleHeapTrimmer(heap);

    private List<String> callsAt(long committedMib) throws InterruptedException {
        heap.calls.clear();
        heap.committedMib = committedMib;
        trimmer.trimIfGrown();
        return heap.calls;
    }

    @Test
    void collectsOnlyAfterTheWorkHasEnded() throws InterruptedException {
        heap.allocationsMib.addAll(List.of(900, 100, 1));

        assertThat(callsAt(500)).containsExactly("wait", "wait", "wait", "collect");
    }

    @Test
    void compactsWhileThatFreesMemoryAndThenShrinksAgain() throws InterruptedException {
        heap.usedMib.addAll(List.of(330, 200, 80, 79, 10));

        assertThat(callsAt(600))
                .containsExactly("wait", "collect", "young", "young", "young", "young", "collect");
    }

    @Test
    void liveDataCausesNoSecondCycle() throws InterruptedException {
        heap.usedMib.addAll(List.of(330, 330, 10));

        assertThat(callsAt(600)).containsExactly("wait", "collect", "young", "young");
    }

    @Test
    void doesNothingUntilTheHeapGrowsAgain() throws InterruptedException {
        callsAt(500);

        assertThat(callsAt(500)).isEmpty();
        assertThat(callsAt(508)).isEmpty();
        assertThat(callsAt(600)).contains("collect");
    }

    @Test
    void noticesGrowthAfterAnotherCollectionHasShrunkTheHeap() throws InterruptedException {
        callsAt(500);

        assertThat(callsAt(80)).isEmpty();
        assertThat(callsAt(300)).contains("collect");
    }
}
