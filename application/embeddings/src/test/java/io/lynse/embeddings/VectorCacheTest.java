package io.lynse.embeddings;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class VectorCacheTest {

    @Test
    void aVectorOfAnotherDimensionEvictsAllOthers() {
        var cache = new VectorCache(10_000);
        cache.put("question", new float[2000]);
        cache.put("pattern", new float[100]);
        assertThat(cache.get("question")).isNull();
        assertThat(cache.get("pattern")).hasSize(100);
    }

    @Test
    void evictsTheLeastRecentlyUsedVector() {
        var cache = new VectorCache(10_000);
        for (String text : List.of("a", "a", "b")) cache.put(text, new float[1000]);
        assertThat(cache.get("a")).isNotNull();
        cache.put("c", new float[1000]);
        assertThat(List.of("a", "b", "c"))
                .filteredOn(text -> cache.get(text) != null)
                .containsExactly("a", "c");
    }
}
