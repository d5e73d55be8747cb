package io.lynse.http.error;

import io.lynse.http.error.LogErrors.LogError;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;

/**
 * The error format of another product's protocol. If a request has one under {@link #ATTRIBUTE},
 * {@link LogErrors} uses it for every failure, including those in filters.
 */
public interface ErrorFormat {
    String ATTRIBUTE = ErrorFormat.class.getName();

    /** Writes the status and the body. The other headers are already set. */
    void send(HttpServletRequest request, HttpServletResponse response, LogError error)
            throws IOException;
}
