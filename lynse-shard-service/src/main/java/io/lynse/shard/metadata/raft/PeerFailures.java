package io.lynse.shard.metadata.raft;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** Logs when Raft messages to another owner start and stop failing. Thread-safe. */
final class PeerFailures {

    private static final Logger log = LoggerFactory.getLogger(PeerFailures.class);
    private static final int THRESHOLD = 3;

    private final UnaryOperator<String> nodeNames;
    private final Map<String, Long> consecutiveFailures = new ConcurrentHashMap<>();

    PeerFailures(UnaryOperator<String> nodeNames) {
        this.nodeNames = nodeNames;
    }

    void onFailure(String peer, String reason) {
        if (consecutiveFailures.merge(peer, 1L, Long::sum) != THRESHOLD) return;
        log.atWarn()
                .addKeyValue("node", nodeNames.apply(peer))
                .addKeyValue("reason", nodeNames.apply(reason))
                .log("raft messages to a metadata owner fail; retrying");
    }

    void onSuccess(String peer) {
        Long failures = consecutiveFailures.remove(peer);
        if (failures == null || failures < THRESHOLD) return;
        log.atInfo()
                .addKeyValue("node", nodeNames.apply(peer))
                .log("raft messages reach the metadata owner again");
    }
}
