package io.lynse.http.error;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.http.error.LogErrors.LogError;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;

/**
 * The errors of Loki's query API, which are plain text. Every rejected query has status 400. The
 * path selects this format, so it also applies to a request that Tomcat rejects before any filter.
 */
final class LokiErrorFormat implements ErrorFormat {

    static final String PREFIX = "/loki/api/v1";

    @Override
    public void send(HttpServletRequest request, HttpServletResponse response, LogError error)
            throws IOException {
        String text =
                error.suggestion() == null
                        ? error.message()
                        : error.message().replaceFirst("\\.$", "") + ". " + error.suggestion();
        response.setStatus(error.status() == 422 ? 400 : error.status());
        response.setContentType("text/plain; charset=utf-8");
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.getOutputStream().write((text + "\n").getBytes(UTF_8));
    }
}
