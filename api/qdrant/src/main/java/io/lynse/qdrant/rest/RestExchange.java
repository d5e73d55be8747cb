package io.lynse.qdrant.rest;

import io.lynse.http.codec.JsonOut;
import io.lynse.http.codec.QueryParameters;
import io.lynse.qdrant.model.Call;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;

/**
 * The request and the response of a {@link RestEndpoint}. The body has not been read.
 *
 * @param variables the decoded value of each variable in the route's path
 * @param call has the request timeout and the default consistency
 */
public record RestExchange(
        HttpServletRequest request,
        HttpServletResponse response,
        Map<String, String> variables,
        Call call,
        long startNanos) {
    private static final int RESPONSE_BYTES_EXPECTED = 1024;

    public String variable(String name) {
        return Objects.requireNonNull(variables.get(name), name);
    }

    public QueryParameters parameters() {
        return new QueryParameters(request.getQueryString());
    }

    public double elapsedSeconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Starts a JSON response. The caller ends it with {@code finish}. */
    public JsonOut openJson() throws IOException {
        response.setContentType("application/json");
        return new JsonOut(RESPONSE_BYTES_EXPECTED, response.getOutputStream());
    }

    /** Sends a value that {@link JsonOut#value} accepts, in Qdrant's envelope. */
    public void sendResult(Object result) throws IOException {
        openJson()
                .raw("{\"result\":")
                .value(result)
                .raw(",\"status\":\"ok\",\"time\":")
                .number(elapsedSeconds())
                .raw("}")
                .finish(response);
    }
}
