package io.lynse.streams.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

class CacheSpaceTest {
    private static final int FILE_BYTES = 100;

    @TempDir Path directory;
    private long nowNanos;
    private final CacheSpace space =
            new CacheSpace(8 * FILE_BYTES, () -> Long.MAX_VALUE, () -> nowNanos);
    private final Set<CacheFile> evicted = new HashSet<>();

    private CacheFile newFile() {
        return new CacheFile(space, directory.resolve("unwritten"), 0, 0, evicted::add);
    }

    private CacheFile readByTwoQueries() {
        CacheFile file = newFile();
        assertThat(space.growData(file, FILE_BYTES, 1)).isTrue();
        space.onHit(file, 2);
        return file;
    }

    @Test
    void twoScansOfTheSameRangeEvictAProtectedFileOnlyIfItIsIdle() {
        CacheFile panel = readByTwoQueries();

        for (int i = 0; i < 50; i++) {
            readByTwoQueries();
            space.growData(panel, FILE_BYTES, 1);
        }
        assertThat(evicted).isNotEmpty().doesNotContain(panel);

        nowNanos += CacheSpace.IDLE_AFTER.toNanos();
        for (int i = 0; i < 50; i++) readByTwoQueries();
        assertThat(evicted).contains(panel);
        assertThat(space.usedBytes()).isLessThanOrEqualTo(space.bytesMax());
    }

    @Test
    void onlyAHigherRankDisplacesAnIndex() {
        CacheFile index = newFile();
        assertThat(space.growIndex(index, 4 * FILE_BYTES, 5, false)).isTrue();

        for (int i = 0; i < 50; i++) readByTwoQueries();
        assertThat(space.growIndex(newFile(), 1, 5, false)).isFalse();
        assertThat(evicted).doesNotContain(index);

        assertThat(space.growIndex(newFile(), 1, 6, false)).isTrue();
        assertThat(evicted).contains(index);
    }
}
