package io.lynse.node.app;

import io.lynse.config.settings.ApiKeys;
import io.lynse.config.settings.ClusterBlock;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The effective settings of a cluster node, merged from flags, the environment and the file.
 *
 * @param bindHost the address of both listeners
 * @param nodeKeys the keys that nodes use to authenticate each other
 */
record ClusterNodeSettings(
        ClusterBlock cluster,
        Path dataDir,
        String bindHost,
        int httpPort,
        ApiKeys nodeKeys,
        Duration lease) {

    /** The name of the coordinator's metadata cache in the data directory. */
    static final String STATE_FILE = "cluster_state.cache.json";

    Path statePath() {
        return dataDir.resolve(STATE_FILE);
    }
}
