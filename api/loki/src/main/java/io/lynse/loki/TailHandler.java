package io.lynse.loki;

import io.lynse.http.error.LogErrors;
import io.lynse.http.logs.RowBuffer;
import io.lynse.http.logs.TailRoute;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.http.tomcat.ClientSocket;
import io.lynse.query.logql.LogEntry;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.websocket.DeploymentException;
import jakarta.websocket.server.ServerContainer;
import jakarta.websocket.server.ServerEndpointConfig;

import org.apache.tomcat.websocket.server.UpgradeUtil;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Serves a tail over a WebSocket, or as server-sent events. Browsers need the latter, because they
 * cannot send a key with a WebSocket.
 */
@RestController
final class TailHandler {
    private final LokiQueries queries;
    private final TailRoute sessions;

    TailHandler(LokiQueries queries, TailRoute sessions) {
        this.queries = queries;
        this.sessions = sessions;
    }

    @GetMapping("/loki/api/v1/tail")
    @RoutePolicy(
            access = Access.READ,
            traits = {Trait.SCOPED, Trait.ENDLESS})
    void tail(HttpServletRequest http, HttpServletResponse response)
            throws IOException, DeploymentException {
        boolean isWebSocket = UpgradeUtil.isWebSocketUpgradeRequest(http, response);
        if (!isWebSocket && !acceptsEventStream(http))
            throw LogErrors.validation(
                    "this route requires a WebSocket, or the header Accept: text/event-stream; for"
                            + " a WebSocket, a proxy must pass the Upgrade and Connection headers");
        LokiRequest request = LokiRequest.of(http);
        // Late entries are always delivered, so a valid delay has no effect.
        request.integer("delay_for", 0, 0, 5);
        if (isWebSocket) serveWebSocket(http, response, request);
        else serveEventStream(http, response, request);
    }

    private static boolean acceptsEventStream(HttpServletRequest http) {
        String accepted = http.getHeader("Accept");
        return accepted != null && accepted.toLowerCase(Locale.ROOT).contains("text/event-stream");
    }

    private void serveEventStream(
            HttpServletRequest http, HttpServletResponse response, LokiRequest request)
            throws IOException {
        EntryEncoding encoding = EntryEncoding.of(http);
        sessions.serve(
                http,
                response,
                () -> queries.tail(request),
                row -> encoding.tailMessage(List.of(LogEntry.of(row))));
    }

    /**
     * The live query starts before the upgrade, on the request's thread. It therefore has the
     * caller's scope, its errors have an HTTP status, and it covers every event that is stored
     * after the handshake.
     */
    private void serveWebSocket(
            HttpServletRequest http, HttpServletResponse response, LokiRequest request)
            throws IOException, DeploymentException {
        TailRoute.Permit permit = sessions.admit(ClientSocket.of(http));
        TailSocket socket;
        try {
            var stored = new RowBuffer(request.memory(), "Lower the limit.");
            socket = new TailSocket(queries.tail(request, stored), permit, EntryEncoding.of(http));
            permit.startFollowing();
            socket.start(stored.rows(), request.memory());
        } catch (RuntimeException failure) {
            permit.close();
            throw failure;
        }
        try {
            upgrade(http, response, socket);
        } finally {
            if (response.getStatus() != HttpServletResponse.SC_SWITCHING_PROTOCOLS) socket.cancel();
        }
    }

    private static void upgrade(
            HttpServletRequest http, HttpServletResponse response, TailSocket socket)
            throws IOException, DeploymentException {
        var configurator =
                new ServerEndpointConfig.Configurator() {
                    @Override
                    public <T> T getEndpointInstance(Class<T> type) {
                        return type.cast(socket);
                    }
                };
        ServerEndpointConfig config =
                ServerEndpointConfig.Builder.create(TailSocket.class, http.getServletPath())
                        .configurator(configurator)
                        .build();
        var container =
                (ServerContainer)
                        http.getServletContext().getAttribute(ServerContainer.class.getName());
        container.upgradeHttpToWebSocket(http, response, config, Map.of());
    }
}
