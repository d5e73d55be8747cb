package io.lynse.snapshots;

import io.lynse.memory.RequestMemory;
import io.lynse.model.Checksums;
import io.lynse.model.row.RowId;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** A set of 64-bit id hashes with open addressing. It takes 12 bytes of request memory per id. */
final class IdHashSet {
    private final LongBuffer slots; // 0 marks a free slot
    private final MessageDigest digest = Checksums.sha256();

    IdHashSet(long idsMax, RequestMemory memory) {
        slots = memory.allocate((idsMax + idsMax / 2 + 1) * Long.BYTES).asLongBuffer();
    }

    /** Adds an id. Returns false if this id, or another with the same hash, was added before. */
    boolean add(RowId id) {
        digest.update((byte) (id instanceof RowId.TextId ? 1 : 0));
        long hash =
                ByteBuffer.wrap(digest.digest(id.toString().getBytes(StandardCharsets.UTF_8)))
                        .getLong();
        if (hash == 0) hash = 1;
        int slot = Math.floorMod(hash, slots.capacity());
        while (slots.get(slot) != 0) {
            if (slots.get(slot) == hash) return false;
            slot = (slot + 1) % slots.capacity();
        }
        slots.put(slot, hash);
        return true;
    }
}
