package io.lynse.http.tomcat;

import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;

import org.apache.coyote.Request;
import org.apache.coyote.http11.Http11InputBuffer;
import org.apache.tomcat.util.res.StringManager;
import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Names the cause of an error that Tomcat detected. For many errors Tomcat provides only a status
 * code.
 */
final class TomcatErrors {

    private static final StringManager MESSAGES = StringManager.getManager(Http11InputBuffer.class);

    /** Tomcat identifies these errors only by their localized messages. */
    private static final Set<String> HEADERS_TOO_LARGE =
            Set.of(
                    MESSAGES.getString("iib.requestheadertoolarge.error"),
                    MESSAGES.getString("iib.requesttargettoolong.error"));

    private static final int QUOTED_CHARS_MAX = 300;

    private TomcatErrors() {}

    /**
     * Returns the error to send to the client.
     *
     * @param message the text that was passed to {@code sendError}, if any
     * @param failure the exception that Tomcat caught, if any
     */
    static HttpRejection explain(
            int status,
            @Nullable String message,
            @Nullable Throwable failure,
            Request request,
            int headerBytesMax) {
        String detail =
                failure != null && failure.getMessage() != null ? failure.getMessage() : message;
        if (detail != null && HEADERS_TOO_LARGE.contains(detail)) {
            return new HttpRejection(
                    431,
                    ErrorCodes.HEADERS_TOO_LARGE,
                    "The request path and headers are larger than " + headerBytesMax + " bytes.");
        }
        return switch (status) {
            case 400 -> malformed(cause(detail, request));
            case 404 -> new HttpRejection(404, ErrorCodes.NOT_FOUND, "No such route.");
            case 408 ->
                    new HttpRejection(
                            408,
                            ErrorCodes.REQUEST_TIMEOUT,
                            "Timed out while reading the request body.");
            case 417 -> unsupported(417, "Expect header", request.getHeader("expect"));
            case 405, 501 ->
                    status == 501 && request.getHeader("transfer-encoding") != null
                            ? unsupported(
                                    501,
                                    "Transfer-Encoding",
                                    request.getHeader("transfer-encoding"))
                            : unsupported(status, "HTTP method", request.getMethod());
            case 503 ->
                    new HttpRejection(
                            503,
                            ErrorCodes.UNAVAILABLE,
                            "The server is stopping. The request was not executed.");
            case 505 -> unsupported(505, "HTTP version", request.protocol().toString());
            default ->
                    status >= 500
                            ? new HttpRejection(
                                    status,
                                    ErrorCodes.INTERNAL_ERROR,
                                    "Internal error. See the server log.")
                            : new HttpRejection(
                                    status,
                                    ErrorCodes.INVALID_ARGUMENT,
                                    "The request was rejected: " + abridged(detail));
        };
    }

    static HttpRejection invalidHost(String host) {
        return malformed("invalid Host header: " + abridged(host));
    }

    private static HttpRejection malformed(String cause) {
        return new HttpRejection(
                400, ErrorCodes.INVALID_ARGUMENT, "Malformed HTTP request: " + cause);
    }

    private static String cause(@Nullable String detail, Request request) {
        if (detail != null) return abridged(detail);
        List<String> hosts = values(request, "host");
        if (hosts.isEmpty() && request.protocol().equals("HTTP/1.1")) {
            return "the Host header is missing";
        }
        if (hosts.size() > 1) return "more than one Host header";
        List<String> lengths = values(request, "content-length");
        if (lengths.size() > 1) return "more than one Content-Length header";
        if (lengths.size() == 1 && !lengths.getFirst().matches("[0-9]{1,18}")) {
            return "invalid Content-Length header: " + abridged(lengths.getFirst());
        }
        String encodings = String.join(", ", values(request, "transfer-encoding"));
        if (!encodings.isEmpty() && !encodings.equalsIgnoreCase("chunked")) {
            return "invalid Transfer-Encoding header: " + abridged(encodings);
        }
        return "the URL is invalid or does not match the Host header: "
                + abridged(request.requestURI().toString());
    }

    private static HttpRejection unsupported(int status, String subject, @Nullable String value) {
        return new HttpRejection(
                status, ErrorCodes.UNSUPPORTED, "Unsupported " + subject + ": " + abridged(value));
    }

    private static List<String> values(Request request, String header) {
        return Collections.list(request.getMimeHeaders().values(header));
    }

    private static String abridged(@Nullable String text) {
        if (text == null) return "unknown";
        return text.length() <= QUOTED_CHARS_MAX
                ? text
                : text.substring(0, QUOTED_CHARS_MAX) + "...";
    }
}
