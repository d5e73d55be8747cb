package io.lynse.http.logs;

import io.lynse.http.codec.JsonOut;

import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.util.Map;

/** Writes the success response of the log API: {@code {"data":…}}, with status 200. */
public final class LogEnvelope {

    private LogEnvelope() {}

    /**
     * Sends a response.
     *
     * @param data values of the types that {@link JsonOut#value} accepts
     */
    public static void send(HttpServletResponse response, Map<String, ?> data) throws IOException {
        response.setContentType("application/json");
        new JsonOut(256, response.getOutputStream())
                .raw("{\"data\":")
                .object(data)
                .raw("}")
                .finish(response);
    }
}
