package io.lynse.alerts;

import io.lynse.backend.saved.SavedObjectStorage;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.request.Deadline;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Saved objects in a map, with failures on demand. */
final class InMemoryObjects implements SavedObjectStorage {
    final NavigableMap<String, ByteBuffer> values = new TreeMap<>();
    int reads;
    int writes;
    boolean rejectsReads;
    boolean rejectsWrites;
    boolean losesResponses;

    @Override
    public Optional<ByteBuffer> read(
            String key, BlobRange range, RequestMemory memory, Deadline deadline) {
        reads++;
        if (rejectsReads)
            throw new LynseException(new LynseError.Unavailable("no primary", Duration.ZERO));
        return Optional.ofNullable(values.get(key));
    }

    @Override
    public List<String> keys(String after, int limit, Deadline deadline) {
        return values.tailMap(after, false).keySet().stream().limit(limit).toList();
    }

    @Override
    public boolean change(SavedObjectChange change, Deadline deadline) {
        if (rejectsWrites)
            throw new LynseException(new LynseError.Unavailable("disk full", Duration.ZERO));
        long version =
                SavedObjectChange.versionOf(
                        values.getOrDefault(change.key(), ByteBuffer.allocate(0)));
        if (change.expectedVersion() != null && change.expectedVersion() != version) return false;
        writes++;
        if (change.value().hasRemaining()) values.put(change.key(), change.value());
        else values.remove(change.key());
        if (losesResponses) throw new LynseException(new LynseError.OutcomeUnknown("no response"));
        return true;
    }
}
