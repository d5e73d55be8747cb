package io.lynse.storage.entry;

import java.nio.ByteBuffer;

/**
 * An entry to be appended, with its decoded form. The submitter decodes the payload once and may
 * inspect the result. The apply thread uses the same result.
 *
 * @param type the number of an {@code EntryType}
 * @param version the version of the payload message; currently always 1
 * @param payload the message; it is not copied and must not be modified
 * @param decoded has an {@link Operation#invalidReason} if the payload is malformed; storage
 *     rejects such an entry
 */
public record ParsedEntry(int type, int version, ByteBuffer payload, DecodedEntry decoded) {}
