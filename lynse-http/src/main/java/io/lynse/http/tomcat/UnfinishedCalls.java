package io.lynse.http.tomcat;

import org.apache.coyote.Adapter;
import org.apache.coyote.Request;
import org.apache.coyote.Response;
import org.apache.tomcat.util.net.SocketEvent;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The calls of one HTTP/2 connection whose handlers have not returned. Tomcat passes each call to
 * this adapter, which passes it on to the servlets. Thread-safe.
 */
final class UnfinishedCalls implements Adapter {
    private final Adapter servlets;

    /** Whether each call is cancelled, by the id of its stream. */
    private final Map<String, Boolean> streams = new ConcurrentHashMap<>();

    UnfinishedCalls(Adapter servlets) {
        this.servlets = servlets;
    }

    int count() {
        return streams.size();
    }

    void add(int stream) {
        streams.put(Integer.toString(stream), false);
    }

    /** Returns false if the call has finished, or is already cancelled. */
    boolean cancel(int stream) {
        return streams.replace(Integer.toString(stream), false, true);
    }

    void remove(int stream) {
        streams.remove(Integer.toString(stream));
    }

    @Override
    public void service(Request request, Response response) throws Exception {
        String stream = request.getProtocolRequestId();
        try {
            servlets.service(request, response);
        } finally {
            streams.remove(stream);
        }
    }

    /** Tomcat calls this instead of {@link #service} for an invalid request. */
    @Override
    public void log(Request request, Response response, long time) {
        String stream = request.getProtocolRequestId();
        if (stream != null) streams.remove(stream);
        servlets.log(request, response, time);
    }

    @Override
    public boolean prepare(Request request, Response response) throws Exception {
        return servlets.prepare(request, response);
    }

    @Override
    public boolean asyncDispatch(Request request, Response response, SocketEvent event)
            throws Exception {
        return servlets.asyncDispatch(request, response, event);
    }

    @Override
    public void checkRecycled(Request request, Response response) {
        servlets.checkRecycled(request, response);
    }

    @Override
    public String getDomain() {
        return servlets.getDomain();
    }
}
