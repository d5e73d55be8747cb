package io.lynse.streams;

import io.lynse.error.LynseError;
import io.lynse.model.CollectionId;
import io.lynse.query.event.EventBatch;
import io.lynse.storage.dataset.StoredCollection;
import io.lynse.storage.entry.Operation;

import java.util.List;

/** A decoded log entry of the log streams. */
public sealed interface StreamOperation extends Operation {

    /** The events of one stream. The batch is not empty. */
    record NamedBatch(String stream, EventBatch batch) {}

    /**
     * Appends events, and creates the streams that do not exist.
     *
     * @param arrivalMillis when the request arrived, in Unix time
     * @param blockBytesMax the raw bytes at which a block is sealed
     */
    record Append(long arrivalMillis, long blockBytesMax, List<NamedBatch> batches)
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

    /** A payload that is not a valid entry. Applying it changes nothing. */
    record Malformed(LynseError error) implements StreamOperation {
        @Override
        public LynseError invalidReason() {
            return error;
        }
    }
}
