package io.lynse.streams.flush;

import io.lynse.compute.DeferrableWork;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.block.StreamTable;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The blocks of one replica whose segments may lack an id index. Any thread adds blocks, and one
 * thread at a time builds.
 */
final class IdIndexQueue {
    private static final Logger log = LoggerFactory.getLogger(IdIndexQueue.class);

    private final StreamTable table;

    // The stream of each block, by the block's first sequence number.
    private final NavigableMap<Long, String> blocks = new ConcurrentSkipListMap<>();
    private final AtomicBoolean allRequested = new AtomicBoolean();

    IdIndexQueue(StreamTable table) {
        this.table = table;
    }

    void add(EventBlock block) {
        blocks.put(block.firstSequence(), block.stream());
    }

    void addAll() {
        allRequested.set(true);
    }

    /** Forgets all blocks. A lookup that misses an index adds them again. */
    void clear() {
        blocks.clear();
    }

    /** Tries to index the newest segment that lacks an index. Returns false if there is none. */
    boolean buildNext() {
        if (allRequested.getAndSet(false))
            table.blocks(totals -> totals.openBlocks() + totals.pendingBlocks() > 0)
                    .forEach(this::add);
        Map.Entry<Long, String> next;
        while ((next = blocks.pollLastEntry()) != null) {
            EventBlock block = table.findLocal(next.getValue(), next.getKey());
            if (block == null) continue;
            for (StoredSegment segment : block.segments().reversed()) {
                if (!segment.idIndex().isBuildDue() || !segment.retain()) continue;
                buildAndRelease(segment);
                add(block);
                return true;
            }
        }
        return false;
    }

    private static void buildAndRelease(StoredSegment segment) {
        try {
            // Until the index exists, lookups read the filters of the segment's chunks.
            new DeferrableWork(() -> true).run(segment.idIndex()::build);
        } catch (IOException | RuntimeException failure) {
            log.atWarn()
                    .addKeyValue("segment", segment.listed().fileName())
                    .setCause(failure)
                    .log("failed to build the id index of a segment; its lookups are slower");
        } finally {
            segment.release();
        }
    }
}
