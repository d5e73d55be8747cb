package io.lynse.storage.log;

import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;

import java.nio.ByteBuffer;

/**
 * One entry of the log.
 *
 * @param type the payload type. Type 0 is reserved for the log and is never returned.
 * @param version the payload format version
 * @param payload the bytes from position to limit, owned by the receiver. A multi-frame payload is
 *     stored in a buffer from the caller's allocator.
 */
public record LogEntry(Lsn lsn, Epoch epoch, int type, int version, ByteBuffer payload) {}
