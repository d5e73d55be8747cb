package io.lynse.http;

import io.lynse.http.app.ServiceInfo;

import java.util.Map;

/** Supplies the responses of a coordinator that is always ready. */
final class ReadyCoordinatorInfo implements ServiceInfo {
    @Override
    public Map<String, Object> root() {
        return wrapped(Map.of("message", "LynseDB cluster coordinator"));
    }

    @Override
    public Map<String, Object> health() {
        return wrapped(Map.of("status", "healthy"));
    }

    @Override
    public Readiness readiness() {
        return new Readiness(true, wrapped(Map.of("status", "ready")));
    }

    private static Map<String, Object> wrapped(Map<String, Object> params) {
        return Map.of("status", "success", "params", params);
    }
}
