package io.lynse.tls;

import io.grpc.Status;
import io.lynse.net.RejectionLog;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The error with which a node rejects the certificate of a caller, on both transports. */
public final class CertificateRejection {

    private static final Logger log = LoggerFactory.getLogger(CertificateRejection.class);

    /** The HTTP response header that has the cause. */
    public static final String HEADER = "Lynse-Certificate-Rejected";

    /** The start of the gRPC status description, which continues with the cause. */
    private static final String PREFIX = "a node certificate is required: ";

    private CertificateRejection() {}

    public static String message(String cause) {
        return PREFIX + cause;
    }

    /** Returns the status of a rejected call. */
    public static Status status(String cause) {
        return Status.UNAUTHENTICATED.withDescription(message(cause));
    }

    /** Returns the cause, or null if the status is not a rejection of the caller's certificate. */
    public static @Nullable String causeOf(Status status) {
        String description = status.getDescription();
        return status.getCode() == Status.Code.UNAUTHENTICATED
                        && description != null
                        && description.startsWith(PREFIX)
                ? description.substring(PREFIX.length())
                : null;
    }

    public static RejectionLog newLog() {
        return new RejectionLog(log, "rejected a call without a valid node certificate");
    }
}
