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
        send(response, data, Map.of());
    }

    /** Sends a response with a {@code meta} member, unless {@code meta} is empty. */
    static void send(HttpServletResponse response, Map<String, ?> data, Map<String, ?> meta)
            throws IOException {
        response.setContentType("application/json");
        JsonOut out = new JsonOut(1024, response.getOutputStream()).raw("{\"data\":").object(data);
        if (!meta.isEmpty()) out.raw(",\"meta\":").object(meta);
        out.raw("}").finish(response);
    }
}
