package io.lynse.coordinator.shardclient;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Why no secure connection comes about with a node that answers. Nothing was sent then. A handshake that merely broke off says nothing of the kind: so
 * it ends with a node that dies or hangs, too.
 */
public final class Distrust {

    /** What the JDK says of an answer in plain, where Netty has a type for it. */
    private static final String PLAIN = "plaintext connection?";

    /** What it says when the node could not agree to any way of securing the connection: an alert that only a living one sends. */
    private static final String ALERT = "Received fatal alert: handshake_failure";

    private Distrust() {}

    /** @return for an operator; null: the failure has another reason */
    public static @Nullable String reason(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) return "its certificate is not believed (" + cause.getMessage() + "): check --tls-authority, and the certificate's names and dates";
            String message = String.valueOf(cause.getMessage());
            if (cause instanceof SSLException && message.contains(ALERT)) return "its certificate is of a kind that this Java does not take: give it an RSA or EC key of a usual size";
            if (cause instanceof NotSslRecordException || cause instanceof SSLException && message.contains(PLAIN)) return "it shows no certificate, and the cluster has its address with https://: start it with --tls-certificate";
        }
        return null;
    }
}
