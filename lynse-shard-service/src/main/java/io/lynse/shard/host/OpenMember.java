package io.lynse.shard.host;

import io.lynse.engine.Engine;
import io.lynse.model.Deadline;
import io.lynse.shard.grpc.MemberEndpoint;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.metrics.MemberMetrics;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replica.ReplicaRebuild;
import io.lynse.shard.restore.ManifestInstaller;
import io.lynse.shard.snapshot.CatchUp;
import io.lynse.shard.stream.ReplicaStreams;
import io.lynse.shard.upload.BlockUploader;
import io.lynse.shard.upload.CheckpointUploader;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** A running member: its engine, its replication and its gRPC services. */
record OpenMember(
        String name,
        Engine engine,
        MemberDriver driver,
        CheckpointUploader uploader,
        BlockUploader blocks,
        MemberEndpoint endpoint,
        MemberMetrics metrics) {

    private static final Logger log = LoggerFactory.getLogger(OpenMember.class);
    private static final Duration CALL_GRACE_PERIOD = Duration.ofSeconds(3);
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

    /**
     * Opens or creates a member. It resumes its previous membership, or waits for its first view.
     */
    static OpenMember open(String name, Path directory, MemberResources shared) throws IOException {
        Engine engine = shared.openEngine(directory);
        try {
            var membership =
                    NodeMembership.open(
                            engine.directory(),
                            engine.nodeId(),
                            engine.quarantine() != null || engine.lastLsn().value() > 0);
            var catchUp = new CatchUp(engine.storage(), shared.settings.catchUp());
            var rebuild =
                    new ReplicaRebuild(
                                    engine.storage(),
                                    catchUp,
                                    shared.clients.snapshotSources(engine.nodeId()),
                                    shared.clock)
                            .restoringFrom(ManifestInstaller.of(shared.settings.store()));
            var driver =
                    MemberDriver.start(
                            engine.storage(),
                            membership,
                            rebuild,
                            shared.clients.peers(),
                            shared.clients.metadata(),
                            shared.settings.replication(),
                            System::nanoTime);
            ReplicaStreams streams = shared.streams.streamsOf(engine);
            var uploader =
                    CheckpointUploader.start(
                            shared.uploads,
                            engine.storage(),
                            membership,
                            driver,
                            streams::pendingBlocks);
            var endpoint =
                    new MemberEndpoint(
                            name,
                            engine,
                            streams,
                            membership,
                            driver,
                            uploader,
                            shared.memoryFactory,
                            shared.settings.catchUp(),
                            shared.snapshotRate,
                            shared.version);
            var metrics =
                    new MemberMetrics(
                            engine,
                            streams,
                            membership,
                            catchUp,
                            uploader,
                            endpoint::staleCalls,
                            HostMetrics.tags(name));
            var blocks =
                    BlockUploader.start(
                            shared.uploads,
                            engine,
                            membership,
                            driver,
                            uploader,
                            shared.clients.storeCheck());
            return new OpenMember(name, engine, driver, uploader, blocks, endpoint, metrics);
        } catch (IOException | RuntimeException | Error failure) {
            engine.close();
            throw failure;
        }
    }

    /** Ends the member's calls, and closes its engine once no call uses it. */
    void close() throws InterruptedException {
        try (engine;
                endpoint) {
            // Closing the driver completes the writes and reads that wait for other members.
            try (driver;
                    uploader;
                    blocks) {
                endpoint.stop(CALL_GRACE_PERIOD);
            }
            while (!endpoint.awaitIdle(Deadline.after(WARNING_INTERVAL))) {
                log.atWarn()
                        .addKeyValue("member", name)
                        .log("waiting for running calls before closing the member");
            }
        }
    }
}
