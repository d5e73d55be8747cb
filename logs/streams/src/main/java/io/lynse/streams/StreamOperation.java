package io.lynse.streams;

import io.lynse.error.LynseError;
import io.lynse.events.model.IdKind;
import io.lynse.events.model.IdWindowSize;
import io.lynse.events.model.StreamLimit;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.logs.BlockExpiry;
import io.lynse.model.logs.LogSettings;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.entry.Operation;
import io.lynse.streams.block.NamedBatch;
import io.lynse.streams.segment.SegmentObject;
import io.lynse.streams.segment.SequenceSet;
import io.lynse.streams.summary.SummaryObject;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** A decoded log entry of the log streams. */
public sealed interface StreamOperation extends Operation {

    /**
     * Appends events, and creates the streams that do not exist.
     *
     * @param arrivalMillis when the request arrived, in Unix time
     * @param blockBytesMax the raw bytes at which a block is sealed
     * @param idKind the kind of the ids, if the batches have any
     * @param idWindow the size that the window of that kind has at least afterwards
     */
    record Append(
            long arrivalMillis,
            long blockBytesMax,
            List<NamedBatch> batches,
            IdKind idKind,
            IdWindowSize idWindow,
            StreamLimit limit)
            implements StreamOperation {
        public Append {
            batches = List.copyOf(batches);
        }

        public long events() {
            return batches.stream().mapToLong(each -> each.batch().count()).sum();
        }

        @Override
        public CollectionId targetCollection() {
            return StoredCollection.RESERVED_ID;
        }
    }

    /** Drops every block whose newest event arrived before the given Unix time. */
    record Expire(long arrivedBeforeMillis) implements StreamOperation {
        @Override
        public boolean needsDiskSpace() {
            return false;
        }

        @Override
        public boolean dropsCollections() {
            return true;
        }
    }

    /** Drops a stream, and invalidates the ids of its events. */
    record Drop(String stream) implements StreamOperation {
        @Override
        public boolean needsDiskSpace() {
            return false;
        }

        @Override
        public boolean dropsCollections() {
            return true;
        }
    }

    /** Drops and seals the blocks that retention rules select. */
    record ExpireByRules(BlockExpiry expiry) implements StreamOperation {
        @Override
        public boolean needsDiskSpace() {
            return false;
        }

        @Override
        public boolean dropsCollections() {
            return true;
        }
    }

    /** Records the settings of a standalone node. Its entry is an expiry that drops nothing. */
    record RecordSettings(LogSettings settings) implements StreamOperation {
        @Override
        public boolean needsDiskSpace() {
            return false;
        }
    }

    /** Replaces the local events of a sealed block by their copy in the object store. */
    record RecordRemote(
            String stream,
            long firstSequence,
            List<SegmentObject> objects,
            @Nullable SummaryObject summary)
            implements StreamOperation {
        public RecordRemote {
            objects = List.copyOf(objects);
        }

        @Override
        public CollectionId targetCollection() {
            return StoredCollection.RESERVED_ID;
        }

        @Override
        public boolean needsDiskSpace() {
            return false;
        }
    }

    /**
     * Deletes events of one stream, unless another deletion or a drop follows {@code erasureLsn}.
     *
     * @param blocks the events, by the first sequence number of their block
     */
    record Delete(String stream, Lsn erasureLsn, Map<Long, BlockEvents> blocks)
            implements StreamOperation {
        /** The events of one block, with their totals. */
        public record BlockEvents(SequenceSet sequences, long rawBytes, long eventHash) {}

        public Delete {
            blocks = Map.copyOf(blocks);
        }

        @Override
        public CollectionId targetCollection() {
            return StoredCollection.RESERVED_ID;
        }

        @Override
        public boolean needsDiskSpace() {
            return false;
        }
    }

    /** Replaces the objects of a remote block by ones without the events deleted up to an LSN. */
    record ReplaceRemote(RecordRemote block, Lsn deletionLsn) implements StreamOperation {
        @Override
        public CollectionId targetCollection() {
            return StoredCollection.RESERVED_ID;
        }

        @Override
        public boolean needsDiskSpace() {
            return false;
        }
    }

    /** Seals the open blocks whose first event arrived at or before the given Unix time. */
    record Seal(long openSinceMillis) implements StreamOperation {
        @Override
        public CollectionId targetCollection() {
            return StoredCollection.RESERVED_ID;
        }
    }

    /** A payload that is not a valid entry. Applying it changes nothing. */
    record Malformed(LynseError error) implements StreamOperation {
        @Override
        public LynseError invalidReason() {
            return error;
        }
    }
}
