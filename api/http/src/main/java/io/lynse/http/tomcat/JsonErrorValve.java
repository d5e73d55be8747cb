package io.lynse.http.tomcat;

import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.origin.AllowedOrigins;
import io.lynse.http.routetable.SeparatePort;

import jakarta.servlet.ServletException;

import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ErrorReportValve;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;

/** Replaces Tomcat's HTML error pages with the API's JSON error body. */
final class JsonErrorValve extends ErrorReportValve {
    private static final Set<Integer> UNANNOUNCED_CLOSES = Set.of(417, 431, 505);

    /**
     * The request attribute that holds an {@link HttpRejection} decided before the request was
     * dispatched.
     */
    static final String REJECTION = HttpRejection.class.getName();

    private final AllowedOrigins origins;

    JsonErrorValve(AllowedOrigins origins) {
        this.origins = origins;
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        // The port selects the error format, also for a request that reaches no filter.
        if (request.getConnector() instanceof SeparateConnector connector) {
            request.setAttribute(SeparatePort.ATTRIBUTE, connector.served());
        }
        if (request.getAttribute(REJECTION) instanceof HttpRejection rejection) {
            send(response, rejection);
        } else {
            super.invoke(request, response);
        }
    }

    @Override
    protected void report(Request request, Response response, @Nullable Throwable failure) {
        if (response.getStatus() < 400
                || response.getContentWritten() > 0
                || !response.setErrorReported()) {
            return;
        }
        var protocol = (AbstractHttp11Protocol<?>) request.getConnector().getProtocolHandler();
        try {
            send(
                    response,
                    TomcatErrors.explain(
                            response.getStatus(),
                            response.getMessage(),
                            failure,
                            request.getCoyoteRequest(),
                            protocol.getMaxHttpRequestHeaderSize()));
        } catch (IOException disconnected) {
            // The superclass ignores a report that fails.
            throw new UncheckedIOException(disconnected);
        }
    }

    private void send(Response response, HttpRejection rejection) throws IOException {
        response.setSuspended(false);
        response.resetBuffer(true);
        // Tomcat closes the connection after these errors, but does not announce it. A client
        // would send its next request on that connection, and get no response.
        if (UNANNOUNCED_CLOSES.contains(rejection.status()))
            response.setHeader("Connection", "close");
        // An error that Tomcat detects passes no filter.
        origins.setHeaders(response.getRequest(), response);
        HttpErrors.json(response.getRequest(), response, rejection);
    }
}
