package io.lynse.backend.status;

import io.lynse.model.version.FormatLevel;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How far a cluster or a standalone node can be rolled back.
 *
 * @param formatLevel the highest {@link FormatLevel} that the stored data may use
 */
public record UpgradeStatus(int formatLevel) {
    /** Returns whether every format of this build is enabled. */
    public boolean isFinalized() {
        return formatLevel >= FormatLevel.CURRENT.number();
    }

    public String oldestRelease() {
        return FormatLevel.oldestRelease(formatLevel);
    }

    /** Adds this status to the data of {@code /api/v1/cluster/status}. */
    public void addTo(Map<String, Object> data) {
        var json = new LinkedHashMap<String, Object>();
        json.put("finalized", isFinalized());
        json.put("oldest_release", oldestRelease());
        data.put("upgrade", json);
    }
}
