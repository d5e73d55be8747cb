package io.lynse.model.cluster;

import java.util.Map;

/**
 * The disk of a host.
 *
 * @param spareBytes what new members can use before the free space reaches the soft watermark;
 *     negative below it. The segment cache counts as free, and checkpoint reservations as used.
 * @param memberBytes the size of each stored member including its reservation, by member name
 */
public record HostDisk(long totalBytes, long spareBytes, Map<String, Long> memberBytes) {

    public HostDisk {
        memberBytes = Map.copyOf(memberBytes);
    }
}
