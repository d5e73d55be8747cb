package io.lynse.http.tomcat;

import io.lynse.error.LynseException;
import io.lynse.memory.MemoryBudget;

import org.apache.coyote.Adapter;
import org.apache.coyote.Request;
import org.apache.coyote.Response;
import org.apache.tomcat.util.net.SocketEvent;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The calls of one HTTP/2 connection whose handlers have not returned, and their buffers. Tomcat
 * passes each call to this adapter, which passes it on to the servlets. Thread-safe.
 */
final class UnfinishedCalls implements Adapter {
    private final Adapter servlets;
    private final MemoryBudget.Share buffers;
    private final long bytesPerCall;

    /** Whether each call is cancelled, by the id of its stream. */
    private final Map<String, Boolean> streams = new ConcurrentHashMap<>();

    UnfinishedCalls(Adapter servlets, MemoryBudget budget, long bytesPerCall) {
        this.servlets = servlets;
        // With one share per connection, the budget's headroom serves the quiet connections.
        this.buffers = budget.share();
        this.bytesPerCall = bytesPerCall;
    }

    int count() {
        return streams.size();
    }

    /** Adds a call, unless the budget has no room for its buffers. */
    boolean tryAdd(int stream) {
        try {
            buffers.grow(bytesPerCall);
        } catch (LynseException full) {
            return false;
        }
        streams.put(Integer.toString(stream), false);
        return true;
    }

    /** Returns false if the call has finished, or is already cancelled. */
    boolean cancel(int stream) {
        return streams.replace(Integer.toString(stream), false, true);
    }

    void remove(int stream) {
        finish(Integer.toString(stream));
    }

    /** Removes the calls of a closed connection, whose handlers may never start. */
    void clear() {
        streams.keySet().forEach(this::finish);
    }

    private void finish(String stream) {
        if (streams.remove(stream) != null) buffers.shrink(bytesPerCall);
    }

    @Override
    public void service(Request request, Response response) throws Exception {
        String stream = request.getProtocolRequestId();
        try {
            servlets.service(request, response);
        } finally {
            finish(stream);
        }
    }

    /** Tomcat calls this instead of {@link #service} for an invalid request. */
    @Override
    public void log(Request request, Response response, long time) {
        String stream = request.getProtocolRequestId();
        if (stream != null) finish(stream);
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
