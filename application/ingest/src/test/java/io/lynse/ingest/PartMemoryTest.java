package io.lynse.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.memory.RequestMemory;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;

class PartMemoryTest {
    @Test
    void thePartsOfALargeRequestShareBlocksWithoutOverlapping() {
        var memory = new PartMemory(RequestMemory.unbounded());
        var parts = new ArrayList<ByteBuffer>();

        for (int i = 0; i < 40; i++) parts.add(memory.allocate(1 << 20, 0).putInt(0, i));

        for (int i = 0; i < parts.size(); i++) assertThat(parts.get(i).getInt(0)).isEqualTo(i);
        assertThat(parts.stream().map(ByteBuffer::array).distinct().count()).isLessThan(20);
    }
}
