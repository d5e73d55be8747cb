package io.lynse.shard.host;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineResources;
import io.lynse.engine.EngineSettings;
import io.lynse.memory.RequestMemory;
import io.lynse.model.HybridClock;
import io.lynse.shard.grpc.Credentials;
import io.lynse.shard.grpc.MemberClients;
import io.lynse.shard.stream.StreamServices;
import io.lynse.shard.upload.UploadResources;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.resource.RateLimiter;

import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** The thread pools, budgets, rate limits and channels that all members of a host share. */
final class MemberResources implements AutoCloseable {

    private static final int MIB = 1 << 20;

    /** A quarter of the default sizes, because a host has one log per member. */
    private static final LogSettings LOG =
            new LogSettings(
                    4 * MIB,
                    LogSettings.DEFAULT.frameBytesMax(),
                    4 * MIB,
                    LogSettings.DEFAULT.markerDelay());

    final MemberSettings settings;
    final RateLimiter snapshotRate;
    final HostMetrics metrics = new HostMetrics();
    final HybridClock clock = new HybridClock(System::currentTimeMillis);
    final MemberClients clients;
    final Supplier<RequestMemory> memoryFactory;
    final String version;
    final StreamServices streams;
    final UploadResources uploads;
    final HostDiskMeter disk;

    private final EngineResources engines;
    private final AtomicBoolean warmUpPending = new AtomicBoolean(true);

    MemberResources(
            Path dataDir,
            MemberSettings settings,
            Credentials credentials,
            Supplier<RequestMemory> memoryFactory,
            String version) {
        this.settings = settings;
        this.snapshotRate = new RateLimiter(settings.catchUp().bytesPerSecond(), System::nanoTime);
        EngineSettings engine = settings.engine().apply(dataDir);
        this.engines = new EngineResources(engine);
        this.disk = new HostDiskMeter(engine, engines.diskBudget());
        this.streams =
                new StreamServices(
                        settings.streams(), settings.store(), engine, engines.diskBudget());
        this.uploads = new UploadResources(settings.store());
        this.clients = new MemberClients(credentials);
        this.memoryFactory = memoryFactory;
        this.version = version;
    }

    /** Opens a member's engine. Only the first engine runs the JIT warm-up. */
    Engine openEngine(Path directory) {
        EngineSettings engine = settings.engine().apply(directory);
        return Engine.open(
                engine.withWarmUp(engine.warmUp() && warmUpPending.getAndSet(false)),
                engines,
                LOG,
                streams.format());
    }

    @Override
    public void close() {
        uploads.close();
        clients.close();
        streams.close();
        engines.close();
    }
}
