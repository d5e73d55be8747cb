package io.lynse.memory;

import java.util.List;

/**
 * The plan of one region and its use at one moment.
 *
 * @param region the label of the {@link MemoryRegion}
 * @param bytesMax the parent limit
 * @param shares the uses of the region. A newer release may report other names.
 */
public record MemoryUsage(String region, long bytesMax, List<Share> shares) {

    /**
     * One use of the region.
     *
     * @param name the label of the {@link MemoryUse}
     * @param reservedBytes the guaranteed part and the headroom
     * @param refusals the number of reservations that were refused since the process started
     */
    public record Share(
            String name, long usedBytes, long reservedBytes, long bytesMax, long refusals) {}

    public MemoryUsage {
        shares = List.copyOf(shares);
    }

    public long usedBytes() {
        return shares.stream().mapToLong(Share::usedBytes).sum();
    }
}
