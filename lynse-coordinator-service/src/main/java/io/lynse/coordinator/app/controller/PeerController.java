package io.lynse.coordinator.app.controller;

import io.lynse.coordinator.failover.MonitorScheduler;
import io.lynse.coordinator.peer.CoordinatorKeys;
import io.lynse.coordinator.peer.HttpPeers;
import io.lynse.coordinator.peer.PeerJson;
import io.lynse.coordinator.peer.SettingsReportJson;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.RoutePolicy;
import io.lynse.http.routetable.Trait;
import io.lynse.maintenance.retention.SettingsReport;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

import java.io.IOException;
import java.util.function.Supplier;

/**
 * Receives messages from other coordinators. Responds with 204 and processes each message
 * asynchronously.
 */
@RestController
public final class PeerController {

    /** The largest message lists the members of one group. */
    private static final int BODY_MAX = 64 * 1024;

    private final MonitorScheduler monitors;
    private final CoordinatorKeys keys;
    private final Supplier<SettingsReport> logSettings;

    public PeerController(
            MonitorScheduler monitors, CoordinatorKeys keys, Supplier<SettingsReport> logSettings) {
        this.monitors = monitors;
        this.keys = keys;
        this.logSettings = logSettings;
    }

    @PostMapping(HttpPeers.PATH)
    @RoutePolicy(
            access = Access.NODE,
            traits = {Trait.EVERY_NODE, Trait.POLLED})
    void receive(HttpServletRequest request, HttpServletResponse response) throws IOException {
        authenticate(request);
        byte[] body = request.getInputStream().readNBytes(BODY_MAX + 1);
        if (body.length > BODY_MAX) {
            throw new LynseException(new LynseError.PayloadTooLarge(body.length, BODY_MAX));
        }
        monitors.onPeerMessage(PeerJson.decode(body));
        response.setStatus(HttpServletResponse.SC_NO_CONTENT);
    }

    /** Returns this coordinator's own log settings and clocks. */
    @GetMapping(HttpPeers.PATH)
    @RoutePolicy(
            access = Access.NODE,
            traits = {Trait.EVERY_NODE, Trait.POLLED})
    void report(HttpServletRequest request, HttpServletResponse response) throws IOException {
        authenticate(request);
        response.setContentType("application/json");
        response.getOutputStream().write(SettingsReportJson.encode(logSettings.get()));
    }

    private void authenticate(HttpServletRequest request) {
        if (!keys.accepts(request.getHeader(CoordinatorKeys.HEADER))) {
            throw new LynseException(
                    new LynseError.Unauthorized(
                            "this route accepts only coordinators of this cluster; check"
                                    + " --shard-api-key"));
        }
    }
}
