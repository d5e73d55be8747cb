package io.lynse.error;

/**
 * The cause of a {@link LynseError}, for code that acts on a specific cause. Code that wraps an
 * error keeps its reason code.
 *
 * <p>Nodes exchange the names, so a name must never change. An older node reads a new code as
 * {@link #NONE}, so the type of the error alone must lead to safe handling.
 */
public enum ReasonCode {
    /** The error has no specific cause that this release knows. */
    NONE,
    /** The filter of a write takes too long on its rows. A write of fewer rows can succeed. */
    COSTLY_FILTER,
    /** A shard group has fewer usable in-sync members than {@code min_active_members}. */
    TOO_FEW_IN_SYNC_MEMBERS,
    /** A running node rejects the caller's API key. */
    KEY_REJECTED,
    /** A running node rejects the caller's TLS certificate, or the caller rejects the node's. */
    CERTIFICATE_REJECTED,
    /** A shard does not support the protocol version of a log query. */
    UNSUPPORTED_QUERY_PROTOCOL,
    /** The object store throttles or fails the reads of a log query. A retry can succeed. */
    STORE_UNAVAILABLE,
    /** A deletion stopped midway. A retry can delete other data, so it must not be automatic. */
    INCOMPLETE_DELETION
}
