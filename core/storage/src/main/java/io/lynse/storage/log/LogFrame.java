package io.lynse.storage.log;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;

import java.nio.ByteBuffer;

/**
 * One frame of an entry, with at most 1 MiB of payload. Frames are the unit that is streamed to
 * followers.
 *
 * @param entryBytes the payload size of the whole entry
 * @param index the frame's index within the entry, from 0
 * @param last whether this frame completes the entry
 * @param payload the bytes from position to limit, owned by the receiver
 */
public record LogFrame(
        Lsn lsn,
        Epoch epoch,
        int type,
        int version,
        long entryBytes,
        int index,
        boolean last,
        ByteBuffer payload) {}
