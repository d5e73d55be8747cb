package io.lynse.http.tomcat;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;

import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;

import java.io.IOException;

/**
 * Adds "Connection: close" to the responses of requests that were already running when draining
 * began. Tomcat adds it only for later requests. A port at its connection limit also adds the
 * header, to admit waiting clients. A streamed response does not get the header, which would turn
 * off chunking and so hide a truncated body.
 */
final class DrainValve extends ValveBase {

    DrainValve() {
        super(true);
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        if (!(request.getConnector().getProtocolHandler() instanceof ApiProtocol protocol)) {
            getNext().invoke(request, response); // an additional listener, such as OTLP's
            return;
        }
        var closing = new ClosingResponse(response.getResponse(), protocol);
        response.setResponse(closing);
        getNext().invoke(request, response);
        // Tomcat computes the length of a response that is still in its buffer.
        if (!response.isCommitted()) closing.closeIfRequired();
    }

    private static final class ClosingResponse extends HttpServletResponseWrapper {
        private final ApiProtocol protocol;

        ClosingResponse(HttpServletResponse response, ApiProtocol protocol) {
            super(response);
            this.protocol = protocol;
        }

        @Override
        public void setContentLength(int length) {
            setContentLengthLong(length);
        }

        @Override
        public void setContentLengthLong(long length) {
            if (length >= 0) closeIfRequired();
            super.setContentLengthLong(length);
        }

        void closeIfRequired() {
            if (protocol.closesConnections()) setHeader("Connection", "close");
        }
    }
}
