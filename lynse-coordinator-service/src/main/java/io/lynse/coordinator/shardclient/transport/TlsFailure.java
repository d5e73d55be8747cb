package io.lynse.coordinator.shardclient.transport;

import io.grpc.Status;
import io.lynse.error.ReasonCode;
import io.lynse.tls.CertificateRejection;
import io.netty.handler.ssl.NotSslRecordException;

import org.jspecify.annotations.Nullable;

import java.security.cert.CertificateException;

import javax.net.ssl.SSLException;

/**
 * Recognizes TLS configuration failures with a reachable node. No request was sent in these cases.
 * An interrupted handshake is not one of them, because a dying or hung node causes it too.
 */
public final class TlsFailure {

    /** The JDK's message for a plaintext response. Netty has an exception type instead. */
    private static final String PLAINTEXT_MESSAGE = "plaintext connection?";

    /**
     * The JDK's message if the node supports none of the offered TLS parameters. Only a live node
     * sends this alert.
     */
    private static final String HANDSHAKE_ALERT = "Received fatal alert: handshake_failure";

    private static final String VERIFICATION_FAILED = "TLS certificate verification failed";
    private static final String REJECTED = "the node rejects this coordinator's TLS certificate";

    private TlsFailure() {}

    /** Returns CERTIFICATE_REJECTED if either side rejected a certificate, and otherwise NONE. */
    static ReasonCode codeOfCall(Status status) {
        boolean rejected = CertificateRejection.causeOf(status) != null;
        for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
            rejected |= cause instanceof CertificateException;
        }
        return rejected ? ReasonCode.CERTIFICATE_REJECTED : ReasonCode.NONE;
    }

    /** Like {@link #reason(Throwable)}, and also recognizes a rejection by the node. */
    public static @Nullable String reasonOfCall(Status status) {
        String cause = CertificateRejection.causeOf(status);
        if (cause == null) return reason(status.getCause());
        return REJECTED
                + " ("
                + cause
                + "): check the coordinator's --tls-certificate and the node's --tls-authority";
    }

    /**
     * Returns a message for operators, or null if the failure is not a TLS configuration problem.
     */
    public static @Nullable String reason(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return VERIFICATION_FAILED
                        + " ("
                        + cause.getMessage()
                        + "): check --tls-authority, and the certificate's host names and validity"
                        + " dates";
            }
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof SSLException && message.contains(HANDSHAKE_ALERT)) {
                return "the TLS handshake failed, because this JVM does not support the node's"
                        + " certificate type: use an RSA or EC key of a standard size";
            }
            if (cause instanceof NotSslRecordException
                    || cause instanceof SSLException && message.contains(PLAINTEXT_MESSAGE)) {
                return "the node does not use TLS, but its cluster address is https://; start it"
                        + " with --tls-certificate";
            }
        }
        return null;
    }
}
