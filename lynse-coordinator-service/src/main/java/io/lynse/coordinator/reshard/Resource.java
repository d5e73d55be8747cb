package io.lynse.coordinator.reshard;

import io.lynse.memory.MemoryUsage;
import io.lynse.memory.MemoryUse;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Something that a new generation takes from each node that stores a part of it. */
public enum Resource {
    DISK(null, "disk space above the soft watermark"),
    GRAPH_MEMORY(MemoryUse.OFF_HEAP_LOADED_GRAPHS, "graph memory (LYNSE_GRAPH_MEMORY)"),
    GRAPH_HEAP(MemoryUse.LOADED_GRAPHS, "heap for graphs (-Xmx)"),
    CODE_INDEX_MEMORY(MemoryUse.CODE_INDEXES, "code index memory (LYNSE_CODE_INDEX_MEMORY)");

    private final @Nullable MemoryUse use;
    private final String description;

    Resource(@Nullable MemoryUse use, String description) {
        this.use = use;
        this.description = description;
    }

    /** Returns the name in responses. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    String description() {
        return description;
    }

    /** Returns the unused part of this resource's budget, or empty if the report lacks it. */
    Optional<Long> freeBytesIn(List<MemoryUsage> regions) {
        MemoryUse wanted = use;
        if (wanted == null) return Optional.empty();
        return regions.stream()
                .filter(region -> region.region().equals(wanted.region().label()))
                .flatMap(region -> region.shares().stream())
                .filter(share -> share.name().equals(wanted.label()))
                .map(share -> share.bytesMax() - share.usedBytes())
                .findFirst();
    }
}
