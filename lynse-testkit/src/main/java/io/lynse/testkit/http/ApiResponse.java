package io.lynse.testkit.http;

import tools.jackson.databind.JsonNode;

import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;

/** A raw HTTP response. */
public record ApiResponse(int status, HttpHeaders headers, byte[] body) {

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
                && (error().contains("the cluster's metadata")
                        || error().contains("no active coordinator leader"));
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
