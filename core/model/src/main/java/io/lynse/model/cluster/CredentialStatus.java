package io.lynse.model.cluster;

import org.jspecify.annotations.Nullable;

import java.time.Instant;

/**
 * The state of one process's keys file and TLS files.
 *
 * @param keysFailure why the keys file on disk is refused, or empty
 * @param keysFingerprint a hash of the named keys in use, {@link #NO_KEYS_FILE}, or empty if it is
 *     unknown. It could confirm a guess of the whole file, so only callers with the process keys
 *     may receive it.
 * @param tlsFailure why the TLS files on disk are refused, or empty
 * @param imminentExpiry the expiry of the certificate if it is near or has passed, or null
 */
public record CredentialStatus(
        String keysFailure,
        String keysFingerprint,
        String tlsFailure,
        @Nullable Instant imminentExpiry) {

    public static final String NO_KEYS_FILE = "none";

    /** The status of a process that reports none, such as one of release 0.4.0. */
    public static final CredentialStatus UNKNOWN = new CredentialStatus("", "", "", null);

    /** Omits the fingerprint. */
    @Override
    public String toString() {
        return "CredentialStatus[keysFailure=%s, tlsFailure=%s, imminentExpiry=%s]"
                .formatted(keysFailure, tlsFailure, imminentExpiry);
    }
}
