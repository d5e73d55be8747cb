package io.lynse.testkit.http;

import java.util.HashMap;
import java.util.Map;

/** Builds the JSON bodies of requests. */
public final class RequestBodies {

    private RequestBodies() {}

    /**
     * Returns the entries of both maps. If a key is in both, the value from {@code overrides} is
     * used.
     */
    public static Map<String, Object> merge(Map<String, ?> base, Map<String, ?> overrides) {
        var merged = new HashMap<String, Object>(base);
        merged.putAll(overrides);
        return merged;
    }
}
