package io.lynse.http.tomcat;

import io.lynse.compute.TimeSlice;

import org.apache.coyote.Adapter;
import org.apache.coyote.Constants;
import org.apache.coyote.http11.Http11InputBuffer;
import org.apache.coyote.http11.Http11Processor;
import org.apache.tomcat.util.buf.MessageBytes;
import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tomcat's processor, changed to return after each request, to take a long query and to accept more
 * host names.
 */
final class SingleRequestProcessor extends Http11Processor {

    /**
     * RFC 3986 allows these names. Tomcat requires DNS host name syntax, which excludes the
     * underscore.
     */
    private static final Pattern HOST = Pattern.compile("([A-Za-z0-9._~-]+)(?::([0-9]{1,5}))?");

    private @Nullable String longQuery;

    SingleRequestProcessor(ApiProtocol protocol, Adapter adapter) {
        super(protocol, adapter);
    }

    Http11InputBuffer input() {
        return (Http11InputBuffer) request.getInputBuffer();
    }

    /**
     * Sets the query that was removed from the request line of the current request, or null if none
     * was removed.
     */
    void setLongQuery(@Nullable String query) {
        longQuery = query;
    }

    /**
     * Ends Tomcat's keep-alive loop after one request, so that {@link LongQueryProcessor} sees the
     * next request line first. Tomcat is in this stage only while it evaluates the loop condition.
     *
     * <p>Tomcat has no hook before it parses a request line. Without this override, a long query
     * works only in the first request of a connection, and {@link TimeSlice} never runs. {@code
     * ConnectorIT} fails if a Tomcat upgrade changes the loop.
     */
    @Override
    public boolean isAsync() {
        return request.getRequestProcessor().getStage() == Constants.STAGE_KEEPALIVE
                || super.isAsync();
    }

    /**
     * Tomcat calls this method after it has parsed the headers and before it dispatches the
     * request.
     */
    @Override
    protected void parseHost(@Nullable MessageBytes header) {
        ClientSocket.attach(request, getSocketWrapper());
        if (longQuery != null) request.queryString().setString(longQuery);
        String value = header == null || header.isNull() ? "" : header.toString();
        Matcher host = HOST.matcher(value);
        if (host.matches()) {
            request.serverName().setString(host.group(1));
            if (host.group(2) != null) request.setServerPort(Integer.parseInt(host.group(2)));
            return;
        }
        super.parseHost(header);
        if (!value.isEmpty() && request.serverName().isNull()) {
            request.setAttribute(JsonErrorValve.REJECTION, TomcatErrors.invalidHost(value));
        }
    }
}
