package io.lynse.streams.remote;

import io.lynse.query.budget.StoreRetry;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.ChunkLayout;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentInput;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads an object from the prefetched responses, from the disk cache, or else from the store. Not
 * thread-safe.
 */
final class ObjectReader {
    private final RemoteObject object;
    private final RangeKind kind;
    private final List<ByteRange> units;
    private final Runnable onMiss;
    private final List<ByteRange> unverified = new ArrayList<>();
    private @Nullable RangeBuffer buffer;

    /**
     * @param units if a missing range is within one of these, the whole unit is fetched
     * @param onMiss runs before such a request, and can throw to prevent it
     */
    ObjectReader(RemoteObject object, RangeKind kind, List<ByteRange> units, Runnable onMiss) {
        this.object = object;
        this.kind = kind;
        this.units = units;
        this.onMiss = onMiss;
    }

    /**
     * Runs a function that reads ranges and verifies their checksums. If it throws {@link
     * CorruptSegmentException}, it runs once more with new responses from the store.
     *
     * @throws LynseException Unavailable if the store fails, or if the object is lost
     */
    <T> T decode(Function<SegmentInput, T> decode) {
        return verified(usesCache ->
                decode.apply(
                        new ForwardingInput(
                                object, (range, into) -> read(range, into, usesCache))));
    }

    /** Reads and verifies a frame, or a page of a filter. */
    void readFrame(ByteRange frame, byte[] into) {
        verified(usesCache -> {
            read(frame, into, usesCache);
            if (ChunkLayout.endsWithChecksum(into, 0, frame.bytes())) return true;
            throw new CorruptSegmentException(
                    object.location(), "checksum mismatch at offset " + frame.offset());
        });
    }

    private <T> T verified(Function<Boolean, T> read) {
        for (boolean usesCache = true; ; usesCache = false) {
            unverified.clear();
            try {
                return read.apply(usesCache);
            } catch (CorruptSegmentException corruption) {
                buffer = null;
                unverified.forEach(object::discard);
                if (!usesCache) throw object.lost(corruption);
            }
        }
    }

    private void read(ByteRange wanted, byte[] into, boolean usesCache) {
        unverified.add(wanted);
        if (buffer != null && buffer.range().contains(wanted)) buffer.copy(wanted, into);
        else StoreRetry.read(() -> readOnce(wanted, into, usesCache));
    }

    private byte[] readOnce(ByteRange wanted, byte[] into, boolean usesCache) {
        RangeBuffer found = usesCache ? object.awaitPrefetched(wanted) : null;
        if (found == null) {
            if (usesCache && object.cached.read(wanted, into)) return into;
            onMiss.run();
            found =
                    object.fetch(
                            units.stream()
                                    .filter(unit -> unit.contains(wanted))
                                    .findFirst()
                                    .orElse(wanted),
                            kind,
                            usesCache);
        }
        buffer = found;
        found.copy(wanted, into);
        return into;
    }
}
