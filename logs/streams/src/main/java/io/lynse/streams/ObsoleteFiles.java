package io.lynse.streams;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.Erasure;
import io.lynse.streams.block.BlockTotals;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.block.StreamTable;
import io.lynse.streams.commit.StreamDirectory;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks the segment files that may still have deleted events. When no local block has such events
 * any more, these are all files that the applied state does not use. Thread-safe.
 */
final class ObsoleteFiles {
    private final StreamDirectory directory;
    private final StreamTable table;

    private Lsn listedAfter = Lsn.NONE;
    private Set<String> obsolete = new HashSet<>();

    ObsoleteFiles(StreamDirectory directory, StreamTable table) {
        this.directory = directory;
        this.table = table;
    }

    synchronized Erasure erasure() {
        Lsn upTo = table.erasureLsn();
        if (upTo.equals(Lsn.NONE)) return Erasure.NONE;
        if (!upTo.equals(listedAfter) || !obsolete.isEmpty()) {
            if (!table.blocks(BlockTotals::hasDeletions).stream().allMatch(EventBlock::isRemote))
                return new Erasure(upTo, Erasure.Phase.REWRITING);
            List<EventBlock> blocks = table.blocks();
            // Checked last, because closing the table empties it.
            if (table.isClosed()) return new Erasure(upTo, Erasure.Phase.REWRITING);
            Set<String> unused = directory.referencedSegments();
            for (EventBlock block : blocks) {
                for (StoredSegment segment : block.segments())
                    unused.remove(segment.listed().fileName());
            }
            if (upTo.equals(listedAfter)) obsolete.retainAll(unused);
            else obsolete = unused;
            listedAfter = upTo;
        }
        return new Erasure(upTo, obsolete.isEmpty() ? Erasure.Phase.DONE : Erasure.Phase.RETAINED);
    }
}
