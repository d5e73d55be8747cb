package io.lynse.testkit.http;

import tools.jackson.databind.JsonNode;

import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** A raw HTTP response. */
public record ApiResponse(int status, HttpHeaders headers, byte[] body) {

    // These errors have no code of their own. docker/check_sample.py and
    // tests/cluster/python/client_check.py match the same texts.
    private static final Pattern METADATA_ERROR =
            Pattern.compile(
                    "the cluster('s)? metadata|(this|no) metadata owner |the metadata owners (have"
                            + " no quorum|are electing|did not commit|cannot confirm)");

    public String text() {
        return new String(body, StandardCharsets.UTF_8);
    }

    public JsonNode json() {
        return Api.JSON.readTree(body);
    }

    public JsonNode params() {
        return json().path("params");
    }

    /**
     * Returns the error message: the {@code error} key of a JSON body, or otherwise the whole body.
     */
    public String error() {
        return text().startsWith("{") ? json().path("error").asString("") : text();
    }

    /**
     * Returns whether the request failed only because the metadata or the leading coordinator was
     * briefly unavailable. Such a request can be retried.
     */
    public boolean isMetadataUnavailable() {
        return (status == 503 || status == 504)
                && (isMetadataError() || error().contains("no active coordinator leader"));
    }

    /** Returns whether the error message names the cluster metadata or its owners as the cause. */
    public boolean isMetadataError() {
        return METADATA_ERROR.matcher(error()).find();
    }

    public ApiResponse orFail(String description) {
        if (status != 200) {
            throw new AssertionError(description + " returned " + status + " " + text());
        }
        return this;
    }

    @Override
    public String toString() {
        return status + " " + text();
    }
}
