package io.lynse.tests.simulation;

import io.lynse.coordinator.health.IdleDetector;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.model.logs.AlignedTime;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The host polls of one coordinator process. They cross the simulated network, and feed the
 * production {@link IdleDetector}.
 */
final class SimHostPolls {
    /** As with the production defaults, the polls have the interval of the probes. */
    private static final Duration INTERVAL = Duration.ofNanos(SimGroupMonitor.INTERVAL);

    private final Simulation simulation;
    private final SimCoordinator coordinator;
    private final IdleDetector detector;
    private final Map<String, Long> digests = new HashMap<>();
    private ClusterImage image;
    private long nextRoundNanos;
    private int pendingHosts;

    SimHostPolls(Simulation simulation, SimCoordinator coordinator, IdleDetector detector) {
        this.simulation = simulation;
        this.coordinator = coordinator;
        this.detector = detector;
        image = coordinator.image();
    }

    /** Polls all hosts, and repeats that until the process ends. */
    void pollAll() {
        image = coordinator.image();
        nextRoundNanos = AlignedTime.next(coordinator.nanos(), INTERVAL);
        digests.clear();
        var hosts = Objects.requireNonNull(image.topology()).hosts().values();
        pendingHosts = hosts.size();
        hosts.forEach(this::poll);
    }

    private void poll(HostImage host) {
        IdleDetector.Attempt attempt =
                simulation.bug.pollAttempt(
                        detector.nextAttempt(INTERVAL, coordinator.nanos()), INTERVAL);
        String address = SimNetwork.addressOf(host.uri());
        boolean[] completed = {false};
        Consumer<OptionalLong> complete =
                digest -> {
                    if (completed[0]) return;
                    completed[0] = true;
                    onResult(host, attempt, digest);
                };
        long incarnation = coordinator.incarnation();
        simulation.sendToCoordinator(
                coordinator.address,
                address,
                _ -> {
                    var digest =
                            OptionalLong.of(
                                    simulation.bug.membersDigest(simulation.membersDigest(host)));
                    simulation.sendToCoordinator(
                            address,
                            coordinator.address,
                            _ -> {
                                if (coordinator.incarnation() == incarnation)
                                    complete.accept(digest);
                            });
                });
        boolean refused = simulation.network.isConnectionRefused(coordinator.address, address);
        coordinator.schedule(
                refused ? World.MILLI : attempt.timeout().toNanos(),
                () -> complete.accept(OptionalLong.empty()));
    }

    private void onResult(HostImage host, IdleDetector.Attempt attempt, OptionalLong digest) {
        if (digest.isEmpty() && detector.recordFailure(attempt)) {
            poll(host);
            return;
        }
        digest.ifPresent(value -> digests.put(host.name(), value));
        if (--pendingHosts > 0) return;
        boolean hasQuorum = !simulation.network.isCut(coordinator.address, "metadata");
        detector.recordRound(image, digests, hasQuorum, coordinator.nanos());
        coordinator.scheduleAt(nextRoundNanos, this::pollAll);
    }
}
