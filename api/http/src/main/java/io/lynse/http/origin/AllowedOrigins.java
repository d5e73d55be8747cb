package io.lynse.http.origin;

import io.lynse.http.routetable.SeparatePort;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.util.List;

/** The foreign origins that may call a port: the list for all ports, and the port's own list. */
public final class AllowedOrigins {
    private final List<String> onAllPorts;

    /** Creates the list, in which {@code *} stands for every origin. */
    public AllowedOrigins(List<String> onAllPorts) {
        this.onAllPorts = List.copyOf(onAllPorts);
    }

    /** Returns whether the request's port allows any foreign origin. */
    boolean isEnabled(HttpServletRequest request) {
        return !onAllPorts.isEmpty() || !ofPort(request).isEmpty();
    }

    boolean allows(HttpServletRequest request) {
        String origin = request.getHeader("Origin");
        return origin != null && (matches(onAllPorts, origin) || matches(ofPort(request), origin));
    }

    /** Sets the CORS headers that every response needs, including an error. */
    public void setHeaders(HttpServletRequest request, HttpServletResponse response) {
        if (!isEnabled(request)) return;
        response.setHeader("Vary", "Origin");
        if (!allows(request)) return;
        response.setHeader("Access-Control-Allow-Origin", request.getHeader("Origin"));
        response.setHeader("Access-Control-Expose-Headers", "*");
    }

    private static List<String> ofPort(HttpServletRequest request) {
        SeparatePort port = SeparatePort.of(request);
        return port == null ? List.of() : port.additionalOrigins();
    }

    private static boolean matches(List<String> origins, String origin) {
        return origins.contains("*") || origins.stream().anyMatch(origin::equalsIgnoreCase);
    }
}
