package io.lynse.model.row;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A request to remove the bytes of a collection's deleted and overwritten rows from all files.
 *
 * @param id the time of the request, in milliseconds since the epoch
 * @param collection null if the collection was dropped
 * @param groups the number of shard groups that must receive the request
 */
public record RowErasure(
        long id, CollectionName name, @Nullable CollectionId collection, int groups) {
    /** An erasure, and its entry in the log of one shard group. */
    public record Applied(RowErasure erasure, Lsn lsn) {}

    /**
     * The state of one member.
     *
     * @param erasedLsn the member has completed the erasures up to this entry
     */
    public record Progress(List<Applied> applied, Lsn erasedLsn) {
        public static final Progress NONE = new Progress(List.of(), Lsn.NONE);

        public Progress {
            applied = List.copyOf(applied);
        }

        public Optional<Lsn> lsnOf(RowErasure erasure) {
            return applied.stream()
                    .filter(each -> each.erasure.equals(erasure))
                    .map(Applied::lsn)
                    .findFirst();
        }

        public boolean hasCompleted(RowErasure erasure) {
            return lsnOf(erasure).filter(lsn -> lsn.compareTo(erasedLsn) <= 0).isPresent();
        }
    }

    public Instant requested() {
        return Instant.ofEpochMilli(id);
    }
}
