package io.lynse.shard.app;

import io.lynse.engine.EngineResources;
import io.lynse.storage.resource.RateLimiter;

/**
 * The thread pools, memory budgets and rate limits of the process. All replicas that the process
 * hosts share them.
 *
 * @param snapshotRate limits the bytes that the process sends to all snapshot receivers together
 */
record NodeResources(EngineResources engines, RateLimiter snapshotRate) implements AutoCloseable {

    static NodeResources create(ShardSettings settings) {
        var snapshotRate = new RateLimiter(settings.catchUp().bytesPerSecond(), System::nanoTime);
        return new NodeResources(new EngineResources(settings.engine()), snapshotRate);
    }

    @Override
    public void close() {
        engines.close();
    }
}
