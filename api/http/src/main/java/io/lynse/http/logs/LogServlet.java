package io.lynse.http.logs;

import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.LogErrors;
import io.lynse.http.route.ReadOptions;
import io.lynse.http.running.RunningQuery;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.util.List;

/** Serves one route. Like the fast-path servlets, it bypasses Spring's dispatcher. */
final class LogServlet extends HttpServlet {

    /** Sends the response. An exception is converted to an error response. */
    interface RouteAction {
        void serve(HttpServletRequest request, HttpServletResponse response) throws IOException;
    }

    private final transient RouteAction action;
    private final transient List<String> methods;

    LogServlet(RouteAction action, List<String> methods) {
        this.action = action;
        this.methods = methods;
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        if (!methods.contains(request.getMethod())) {
            LogErrors.notFound(request, response);
            return;
        }
        try {
            RunningQuery.readFrom(ReadOptions.from(request, null));
            action.serve(request, response);
        } catch (IOException | RuntimeException failure) {
            HttpErrors.write(request, response, failure);
        }
    }
}
