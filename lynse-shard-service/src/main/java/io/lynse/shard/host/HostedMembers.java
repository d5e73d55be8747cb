package io.lynse.shard.host;

import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.shard.grpc.MemberEndpoint;
import io.lynse.shard.metrics.DiskMetrics;
import io.lynse.shard.metrics.IndexMetrics;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * The members of a host, by name. A member stays listed until its files are deleted. Thread-safe.
 */
final class HostedMembers implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(HostedMembers.class);

    /** A member that is not closed by then recovers from its log at the next start. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofMinutes(1);

    private final HostDirectory directory;
    private final HostResources resources;
    private final Map<String, MemberSupervisor> supervisors = new ConcurrentSkipListMap<>();
    private final List<MultiGauge> lsnGauges = new ArrayList<>();

    HostedMembers(HostDirectory directory, HostResources resources) {
        this.directory = directory;
        this.resources = resources;
    }

    Set<String> names() {
        return Set.copyOf(supervisors.keySet());
    }

    List<OpenMember> running() {
        return supervisors.values().stream().flatMap(member -> member.running().stream()).toList();
    }

    Optional<MemberEndpoint> endpoint(String name) {
        return Optional.ofNullable(supervisors.get(name))
                .flatMap(MemberSupervisor::running)
                .map(OpenMember::endpoint);
    }

    /** Opens or creates a member in the background. */
    void open(String name) {
        var supervisor = new MemberSupervisor(name, directory, resources, this::onDeleted);
        if (supervisors.putIfAbsent(name, supervisor) != null) return;
        supervisor.start();
        updateGauges();
    }

    /** Waits until each named member has opened or failed to open, or until the deadline. */
    void awaitOpened(Collection<String> names, Deadline deadline) {
        try {
            for (String name : names) {
                MemberSupervisor member = supervisors.get(name);
                if (member != null) member.awaitFirstAttempt(deadline);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes and deletes a member in the background. */
    void delete(String name) {
        MemberSupervisor supervisor = supervisors.get(name);
        if (supervisor != null) supervisor.delete();
    }

    private void onDeleted(String name) {
        supervisors.remove(name);
        updateGauges();
    }

    /** Waits until every primary on this host has a replica that could take over. */
    void awaitReplicas(Deadline deadline) {
        for (OpenMember member : running()) {
            try {
                member.driver().awaitReplica(deadline);
            } catch (LynseException failure) {
                log.atWarn()
                        .addKeyValue("member", member.name())
                        .addKeyValue("reason", failure.error().message())
                        .log("stopping without waiting for an in-sync replica");
            }
        }
    }

    /** Hands over all primaries in parallel, and waits for at most the timeout. */
    void drain(Duration timeout) {
        try (ExecutorService handovers =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofPlatform().name("lynse-drain-", 0).factory())) {
            running().forEach(member -> handovers.execute(() -> drain(member, timeout)));
        }
    }

    private static void drain(OpenMember member, Duration timeout) {
        try {
            member.driver().drain(timeout);
        } catch (LynseException failure) {
            log.atWarn()
                    .addKeyValue("member", member.name())
                    .addKeyValue("reason", failure.error().message())
                    .log("stopping without waiting for a new primary");
        }
    }

    IndexMetrics indexMetrics() {
        return new IndexMetrics(() ->
                running().stream()
                        .collect(
                                Collectors.toMap(
                                        member -> HostMetrics.labels(member.name()),
                                        OpenMember::engine)));
    }

    synchronized void bindTo(MeterRegistry registry) {
        resources.metrics().bindTo(registry);
        new DiskMetrics(() -> running().stream().map(OpenMember::engine).toList()).bindTo(registry);
        Gauge.builder("lynse.host.members", supervisors, Map::size).register(registry);
        Gauge.builder("lynse.host.members.running", this, members -> members.running().size())
                .register(registry);
        lsnGauges.add(MultiGauge.builder("lynse.member.last.lsn").register(registry));
        updateGauges();
    }

    private synchronized void updateGauges() {
        var rows = new ArrayList<MultiGauge.Row<?>>();
        for (MemberSupervisor member : supervisors.values()) {
            rows.add(
                    MultiGauge.Row.of(
                            Tags.of("member", member.name()), member, HostedMembers::lastLsn));
        }
        lsnGauges.forEach(gauge -> gauge.register(rows));
    }

    private static double lastLsn(MemberSupervisor member) {
        return member.running()
                .map(open -> (double) open.engine().storage().lastLsn().value())
                .orElse(Double.NaN);
    }

    /** Closes all members in parallel. */
    @Override
    public void close() {
        supervisors.values().forEach(MemberSupervisor::stop);
        Deadline deadline = Deadline.after(CLOSE_TIMEOUT);
        try {
            for (MemberSupervisor member : supervisors.values()) {
                if (!member.awaitStopped(deadline)) {
                    log.atWarn()
                            .addKeyValue("member", member.name())
                            .log("member did not close in time");
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
