package io.lynse.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.cluster.Lsn;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

class SparseSegmentTest extends FaultyDiskLogFixture {

    @Test
    void bulkLoadPreallocatesNothingAndSurvivesRestart() {
        for (int i = 0; i < 20; i++) {
            log.sync(append(ONE, 3_000)).join();
            assertThat(disk.list()).doesNotContain("spare");
        }
        restart();

        assertThat(entries(1)).hasSize(20);
    }

    @Test
    void smallWritesAfterBulkLoadResumePreallocation() {
        log.sync(append(ONE, 20_000)).join();
        boolean preallocated = false;
        for (int i = 0; i < 100; i++) {
            log.sync(append(ONE, 10)).join();
            preallocated |= disk.list().contains("spare");
        }

        assertThat(preallocated).isTrue();
        assertThat(log.lastLsn()).isEqualTo(new Lsn(101));
    }

    @Test
    void anIdleLogGetsItsSpareOnlyWhenItsSegmentIsAlmostFull() {
        while (!disk.list().contains("spare")) log.sync(append(ONE, 10)).join();
        int files = disk.list().size();

        log.retention().releaseSpare();
        log.sync(append(ONE, 10)).join();
        assertThat(disk.list()).doesNotContain("spare");

        while (disk.list().size() < files) log.sync(append(ONE, 10)).join();
        log.retention().releaseSpare();
        assertThat(disk.list()).contains("spare");
    }

    @Test
    void zeroesSparseFileOnFullDisk() throws IOException {
        byte[] content = new byte[16_384];
        Arrays.fill(content, 0, 5_000, (byte) 7);

        SegmentFiles.zero(
                new FileOnFullDisk(ByteBuffer.wrap(content), 8_192), 1_000, content.length);

        assertThat(Arrays.copyOf(content, 1_000)).containsOnly(7);
        assertThat(Arrays.copyOfRange(content, 1_000, content.length)).containsOnly(0);
    }

    /** A file that ends in a hole, for which the disk has no space. */
    private record FileOnFullDisk(ByteBuffer content, int allocatedBytes) implements LogDisk.File {
        @Override
        public long size() {
            return content.capacity();
        }

        @Override
        public void read(ByteBuffer into, long position) {
            into.put(content.slice((int) position, into.remaining()));
        }

        @Override
        public void write(ByteBuffer from, long position) throws IOException {
            if (position + from.remaining() > allocatedBytes) {
                throw new IOException("No space left on device");
            }
            content.slice((int) position, from.remaining()).put(from);
        }

        @Override
        public void sync() {}

        @Override
        public void close() {}
    }
}
