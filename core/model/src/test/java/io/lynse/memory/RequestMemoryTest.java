package io.lynse.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;
import io.lynse.model.request.QueryControl;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

class RequestMemoryTest {

    private static final int LARGE = RequestMemory.HEAP_BLOCK_BYTES_MAX + 1;

    private final MemoryBudget heap = new MemoryBudget("on the heap", 4 << 20);
    private final MemoryBudget offHeap = new MemoryBudget("outside", 16 << 20);
    private final RequestMemory memory = new RequestMemory(heap, offHeap);

    @Test
    void allocatesSmallBlocksOnHeapAndLargeBlocksOffHeap() {
        assertThat(memory.allocate(LARGE - 1).hasArray()).isTrue();
        assertThat(memory.allocate(LARGE).isDirect()).isTrue();
        assertThat(heap.usedBytes()).isEqualTo(LARGE - 1);
        assertThat(offHeap.usedBytes()).isEqualTo(LARGE);
        memory.close();
        assertThat(heap.usedBytes() + offHeap.usedBytes()).isZero();
    }

    @Test
    void aQueryCountsTheMemoryOfItsOpenSiblings() {
        var query = new QueryControl("key");
        memory.trackWith(share -> query.track(share)::close);
        memory.countHeap(1);

        try (RequestMemory step = memory.sibling();
                RequestMemory nested = step.sibling()) {
            step.countHeap(10);
            nested.countHeap(100);
            assertThat(query.memoryBytes()).isEqualTo(111);
        }

        assertThat(query.memoryBytes()).isOne();
    }

    @Test
    void aBlockThatGrowsKeepsItsBytesAndFreesTheOldOne() {
        ByteBuffer block = memory.allocate(8).putLong(0x0102030405060708L);
        for (int size : new int[] {LARGE - 1, LARGE, 3 * LARGE}) {
            ByteBuffer old = block;
            block = memory.grow(block, size);
            assertThat(block.order()).isEqualTo(ByteOrder.LITTLE_ENDIAN);
            assertThat(block.position()).isEqualTo(8);
            assertThat(block.capacity()).isEqualTo(size);
            assertThat(block.getLong(0)).isEqualTo(0x0102030405060708L);
            if (old.isDirect()) {
                assertThatThrownBy(() -> old.get(0)).isInstanceOf(IllegalStateException.class);
            }
        }
        assertThat(heap.usedBytes()).isZero();
        assertThat(offHeap.usedBytes()).isEqualTo(3 * LARGE);
    }

    @Test
    void blocksLiveUntilLastReferenceIsReleased() {
        ByteBuffer block = memory.allocate(LARGE);
        memory.retain();
        memory.close();
        assertThat(block.get(0)).isZero();
        assertThat(offHeap.usedBytes()).isEqualTo(LARGE);
        memory.release();
        assertThatThrownBy(() -> block.get(0)).isInstanceOf(IllegalStateException.class);
        assertThat(offHeap.usedBytes()).isZero();
        assertThatThrownBy(memory::release).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(memory::retain).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void rejectsAllocationAfterClose() {
        memory.close();
        assertThatThrownBy(() -> memory.allocate(1)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> memory.allocate(LARGE)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> memory.countHeap(1)).isInstanceOf(IllegalStateException.class);
        assertThat(heap.usedBytes() + offHeap.usedBytes()).isZero();
    }

    @Test
    void retainedTaskCanContinueAfterRequestEnds() {
        ByteBuffer block =
                memory.whileRetained(() -> {
                    memory.close();
                    return memory.allocate(LARGE).putLong(0, 1);
                });
        assertThatThrownBy(() -> block.get(0)).isInstanceOf(IllegalStateException.class);
        assertThat(offHeap.usedBytes()).isZero();
    }

    @Test
    void rejectedAllocationUsesNoBudget() {
        assertThatThrownBy(() -> memory.allocate(17 << 20)).isInstanceOf(LynseException.class);
        assertThatThrownBy(() -> memory.allocate(1L << 40)).isInstanceOf(LynseException.class);
        assertThatThrownBy(() -> memory.countHeap(5 << 20)).isInstanceOf(LynseException.class);
        assertThat(heap.usedBytes() + offHeap.usedBytes()).isZero();
    }

    @Test
    void mediumBlocksUseAtMostAQuarterOfTheHeapBudget() {
        var ampleHeap = new MemoryBudget("on the heap", 32 << 20);
        try (var request = new RequestMemory(ampleHeap, MemoryBudget.unlimited())) {
            assertThat(request.allocate((4 << 20) + 1).isDirect()).isTrue();
            assertThat(request.allocate(4 << 20).isDirect()).isFalse();
            assertThat(request.allocate(3 << 20).isDirect()).isFalse();
            assertThat(request.allocate(2 << 20).isDirect()).isTrue();
            assertThat(ampleHeap.usedBytes()).isEqualTo(7 << 20);
        }
        assertThat(ampleHeap.usedBytes()).isZero();
    }

    @Test
    void smallOffHeapBudgetLimitsMediumBlocks() {
        try (var request =
                new RequestMemory(MemoryBudget.unlimited(), new MemoryBudget("outside", 4 << 20))) {
            assertThat(request.allocate(3 << 20).isDirect()).isTrue();
            assertThatThrownBy(() -> request.allocate(3 << 20)).isInstanceOf(LynseException.class);
        }
    }
}
