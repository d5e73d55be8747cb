package io.lynse.shard.host;

import io.lynse.engine.Engine;
import io.lynse.model.request.Deadline;
import io.lynse.shard.grpc.MemberEndpoint;
import io.lynse.shard.member.MemberResources;
import io.lynse.shard.member.MemberRuntime;
import io.lynse.shard.metrics.MemberMetrics;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.storage.log.LogSettings;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** A member that a host has opened, with its gRPC services and its metrics. */
record OpenMember(
        String name, MemberRuntime runtime, MemberEndpoint endpoint, MemberMetrics metrics) {

    private static final Logger log = LoggerFactory.getLogger(OpenMember.class);
    private static final Duration CALL_GRACE_PERIOD = Duration.ofSeconds(3);
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(10);

    /** A quarter of the default sizes, because a host has one log per member. */
    private static final LogSettings LOG_SETTINGS =
            new LogSettings(
                    4 << 20,
                    LogSettings.DEFAULT.frameBytesMax(),
                    4 << 20,
                    LogSettings.DEFAULT.markerDelay());

    /** Opens or creates a member. */
    static OpenMember open(String name, Path directory, HostResources host) throws IOException {
        MemberResources shared = host.shared();
        Engine engine = shared.openEngine(directory, LOG_SETTINGS);
        try {
            var runtime = MemberRuntime.start(engine, shared);
            var endpoint =
                    new MemberEndpoint(
                            name,
                            engine,
                            runtime.streams(),
                            runtime.membership(),
                            runtime.driver(),
                            runtime.uploader(),
                            host.memoryFactory(),
                            shared.settings.catchUp(),
                            shared.transferRate,
                            host.version());
            return new OpenMember(
                    name,
                    runtime,
                    endpoint,
                    runtime.metrics(endpoint::staleCalls, HostMetrics.tags(name)));
        } catch (IOException | RuntimeException | Error failure) {
            engine.close();
            throw failure;
        }
    }

    Engine engine() {
        return runtime.engine();
    }

    MemberDriver driver() {
        return runtime.driver();
    }

    /** Ends the member's calls, and closes its engine once no call uses it. */
    void close() throws InterruptedException {
        try (Engine _ = engine();
                endpoint) {
            try (runtime) {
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
