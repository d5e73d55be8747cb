package io.lynse.http.tomcat;

import io.lynse.memory.MemoryBudget;

import org.apache.coyote.ContinueResponseTiming;
import org.apache.coyote.Processor;
import org.apache.coyote.http11.Http11NioProtocol;

import java.io.IOException;
import java.time.Duration;

/**
 * Tomcat's HTTP/1.1 protocol with {@link LongQueryProcessor} and with connection draining. Tomcat
 * instantiates this class by name.
 *
 * <p>A graceful shutdown first pauses the connector, and a paused connector drops every request
 * that arrives on a kept-alive connection. A client cannot know whether such a request was
 * executed, so it does not retry. This class drains the connections before the pause takes effect.
 */
public final class ApiProtocol extends Http11NioProtocol {

    private MemoryBudget queryBudget = MemoryBudget.unlimited();
    private Duration drainTimeout = Duration.ZERO;
    private volatile boolean draining;

    public ApiProtocol() {
        super(new ListenerFirstEndpoint());
        // Browsers send these characters of a query string without percent-encoding.
        setRelaxedQueryChars("|[]{}^`\\");
        // A client that waits for "100 Continue" then does not upload a body that is rejected.
        setContinueResponseTiming(ContinueResponseTiming.ON_REQUEST_BODY_READ.toString());
    }

    /** Must be called before the connector starts. */
    void configure(MemoryBudget queryBudget, Duration drainTimeout) {
        this.queryBudget = queryBudget;
        this.drainTimeout = drainTimeout;
    }

    void configureLike(ApiProtocol other) {
        configure(other.queryBudget, other.drainTimeout);
    }

    /** Asks TLS clients other than browsers for a certificate, without requiring one. */
    public void requestClientCertificates() {
        ((ListenerFirstEndpoint) getEndpoint()).requestClientCertificates();
    }

    @Override
    protected Processor createProcessor() {
        return new LongQueryProcessor(
                this, new SingleRequestProcessor(this, getAdapter()), queryBudget);
    }

    @Override
    public void pause() throws Exception {
        if (!draining) drain();
        super.pause();
    }

    private void drain() throws IOException, InterruptedException {
        // From here on, new connections are refused, and Tomcat serves new requests with
        // "Connection: close".
        ((ListenerFirstEndpoint) getEndpoint()).stopListening();
        draining = true;
        getEndpoint().awaitConnectionsClose(drainTimeout.toMillis());
        getEndpoint().getConnections().forEach(ListenerFirstEndpoint::closeIfIdle);
    }

    /** Returns whether a response should end its connection. */
    boolean closesConnections() {
        return draining || ((ListenerFirstEndpoint) getEndpoint()).isFull();
    }
}
