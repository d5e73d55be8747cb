package io.lynse.wire;

import io.lynse.model.cluster.CredentialStatus;
import io.lynse.wire.v1.CredentialReport;

import java.time.Instant;

/**
 * Converts a shard node's credential status to and from its message. The message has no
 * fingerprint, because a shard node may have its own keys file.
 */
public final class CredentialWire {

    private CredentialWire() {}

    public static CredentialReport report(CredentialStatus status) {
        Instant expiry = status.imminentExpiry();
        return CredentialReport.newBuilder()
                .setKeysFailure(status.keysFailure())
                .setTlsFailure(status.tlsFailure())
                .setImminentExpiryMillis(expiry == null ? 0 : expiry.toEpochMilli())
                .build();
    }

    public static CredentialStatus status(CredentialReport report) {
        long expiryMillis = report.getImminentExpiryMillis();
        return new CredentialStatus(
                report.getKeysFailure(),
                "",
                report.getTlsFailure(),
                expiryMillis == 0 ? null : Instant.ofEpochMilli(expiryMillis));
    }
}
