package io.lynse.http.logs;

/** The health that {@code /api/v1/status} reports. */
public interface ServiceHealth {

    /** Returns whether the service has a problem. Must not contact a peer. */
    boolean isDegraded();
}
