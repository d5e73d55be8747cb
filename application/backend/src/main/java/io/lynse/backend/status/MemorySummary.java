package io.lynse.backend.status;

import io.lynse.memory.MemoryUsage;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes the memory plan of a process in the status routes. */
public final class MemorySummary {

    private MemorySummary() {}

    /** Adds the key {@code memory}, unless the process has not reported its plan. */
    public static void addTo(
            Map<String, ? super Map<String, Object>> node, List<MemoryUsage> regions) {
        if (regions.isEmpty()) return;
        var memory = new LinkedHashMap<String, Object>();
        for (MemoryUsage region : regions) {
            var json = new LinkedHashMap<String, Object>();
            json.put("used_bytes", region.usedBytes());
            json.put("max_bytes", region.bytesMax());
            json.put("shares", region.shares().stream().map(MemorySummary::share).toList());
            memory.put(region.region(), json);
        }
        node.put("memory", memory);
    }

    private static Map<String, Object> share(MemoryUsage.Share share) {
        var json = new LinkedHashMap<String, Object>();
        json.put("name", share.name());
        json.put("used_bytes", share.usedBytes());
        json.put("reserved_bytes", share.reservedBytes());
        json.put("max_bytes", share.bytesMax());
        json.put("refused", share.refusals());
        return json;
    }
}
