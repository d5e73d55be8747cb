package io.lynse.coordinator.failover;

import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Logs and counts the promotions that this coordinator performed. */
public final class PromotionStats {

    private record Key(ShardGroupId group, PromotionCause cause) {}

    private static final Logger log = LoggerFactory.getLogger(PromotionStats.class);

    private final Map<Key, Long> counts = new ConcurrentHashMap<>();

    /**
     * Records one promotion.
     *
     * @param after the group after the promotion was committed
     */
    public void recordPromotion(ShardGroupImage after, PromotionCause cause) {
        counts.merge(new Key(after.id(), cause), 1L, Long::sum);
        log.atInfo()
                .addKeyValue("group", after.id())
                .addKeyValue("node", after.primary().uri())
                .addKeyValue("epoch", after.epoch())
                .addKeyValue("cause", cause.text())
                .log("primary promoted");
    }

    public long count(ShardGroupId group, PromotionCause cause) {
        return counts.getOrDefault(new Key(group, cause), 0L);
    }
}
