package io.lynse.memory;

import static io.lynse.memory.MemoryRegion.HEAP;
import static io.lynse.memory.MemoryRegion.OFF_HEAP;
import static io.lynse.memory.MemoryUse.Lifetime.CACHE;
import static io.lynse.memory.MemoryUse.Lifetime.INDEX;
import static io.lynse.memory.MemoryUse.Lifetime.RESIDENT;
import static io.lynse.memory.MemoryUse.Lifetime.TRANSIENT;

import java.util.Locale;

/** A use of memory that has a share in the {@link MemoryPlan}. */
public enum MemoryUse {
    WRITE_REQUESTS(HEAP, TRANSIENT),
    READ_REQUESTS(HEAP, TRANSIENT),
    LONG_URLS(HEAP, TRANSIENT),
    GRPC_CALLS(HEAP, TRANSIENT),
    QUERY_PARSING(HEAP, TRANSIENT),
    COORDINATOR_QUERIES(HEAP, TRANSIENT),
    SHARD_QUERIES(HEAP, TRANSIENT),
    VECTOR_MEMTABLES(HEAP, TRANSIENT),
    LOG_MEMTABLES(HEAP, TRANSIENT),
    FLUSH_BUFFERS(HEAP, TRANSIENT),
    MEMTABLE_TEXT_INDEXES(HEAP, TRANSIENT),
    GRAPH_BUILDS(HEAP, TRANSIENT),
    RESHARDING_COPIES(HEAP, TRANSIENT),
    SWEEPS(HEAP, TRANSIENT),
    REMOTE_READ_AHEAD(HEAP, TRANSIENT),
    LOADED_GRAPHS(HEAP, RESIDENT),
    SYSLOG(HEAP, RESIDENT),
    EVENT_IDS(HEAP, RESIDENT),
    DEDUPLICATION(HEAP, RESIDENT),
    CHANGED_KEYS(HEAP, RESIDENT),
    CODE_INDEXES(HEAP, RESIDENT),
    FIELD_INDEXES(HEAP, INDEX),
    RESULT_CACHE(HEAP, CACHE),
    FILTER_CACHE(HEAP, CACHE),
    FILTER_CODE_CACHE(HEAP, CACHE),
    EMBEDDING_CACHE(HEAP, CACHE),
    SEGMENT_COUNT_CACHE(HEAP, CACHE),
    SEGMENT_INDEX_CACHE(HEAP, CACHE),
    CHUNK_DIRECTORY_CACHE(HEAP, CACHE),
    CHUNK_INDEX_CACHE(HEAP, CACHE),
    REMOTE_SUMMARY_CACHE(HEAP, CACHE),
    REMOTE_FRAME_CACHE(HEAP, CACHE),

    OFF_HEAP_WRITE_REQUESTS(OFF_HEAP, TRANSIENT),
    OFF_HEAP_READ_REQUESTS(OFF_HEAP, TRANSIENT),
    OFF_HEAP_VECTOR_MEMTABLES(OFF_HEAP, TRANSIENT),
    OFF_HEAP_GRAPH_BUILDS(OFF_HEAP, TRANSIENT),
    OFF_HEAP_RESHARDING_COPIES(OFF_HEAP, TRANSIENT),
    OFF_HEAP_LOADED_GRAPHS(OFF_HEAP, RESIDENT),
    OFF_HEAP_QUANTIZED_VECTORS(OFF_HEAP, RESIDENT);

    /** How the memory returns to the pool. */
    enum Lifetime {
        /** The pool evicts it first. */
        CACHE,
        /** The pool evicts it if evicting the caches is not enough. */
        INDEX,
        /** It is released when a request, a flush or a build ends. */
        TRANSIENT,
        /** It is held for as long as its data exists. */
        RESIDENT;

        /** Returns whether memory of the other lifetime is evicted to make room for this one. */
        boolean displaces(Lifetime other) {
            return (other == CACHE || other == INDEX) && compareTo(other) > 0;
        }
    }

    private final MemoryRegion region;
    private final Lifetime lifetime;

    MemoryUse(MemoryRegion region, Lifetime lifetime) {
        this.region = region;
        this.lifetime = lifetime;
    }

    public MemoryRegion region() {
        return region;
    }

    Lifetime lifetime() {
        return lifetime;
    }

    /** Returns the name in metrics and responses, which is unique within the region. */
    public String label() {
        return name().replace("OFF_HEAP_", "").toLowerCase(Locale.ROOT);
    }
}
