package io.lynse.coordinator.events;

import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.placement.HostMonitor;
import io.lynse.http.history.EventHistory;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.request.Deadline;
import io.lynse.task.PeriodicTask;

import org.jspecify.annotations.Nullable;

import java.time.Duration;

/**
 * Follows the metadata and the probe results, and adds the resulting events to a history. Every
 * coordinator runs a recorder, whether or not it is the leader.
 */
public final class EventRecorder implements AutoCloseable {
    private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(1);

    private final MetadataAuthority authority;
    private final ClusterHealth health;
    private final @Nullable HostMonitor hosts;
    private final EventHistory history;
    private final PeriodicTask task =
            new PeriodicTask("lynse-events", Duration.ZERO, this::recordNextChange);

    // After the start, only the recorder's thread uses these fields.
    private ClusterImage image;
    private Deadline nextHealthCheck = Deadline.after(Duration.ZERO);
    private HealthEvents healthEvents = HealthEvents.INITIAL;

    /**
     * Creates a recorder whose history begins at the current image.
     *
     * @param hosts null unless the cluster consists of equal nodes
     */
    public EventRecorder(
            MetadataAuthority authority,
            ClusterHealth health,
            @Nullable HostMonitor hosts,
            EventHistory history) {
        this.authority = authority;
        this.health = health;
        this.hosts = hosts;
        this.history = history;
        image = authority.image();
    }

    public void start() {
        task.start();
    }

    private void recordNextChange() {
        ClusterImage previous = image;
        image = authority.awaitChange(previous, nextHealthCheck);
        // Lease renewals and announcements cause no event, and collections only by a resharding.
        boolean changed =
                !image.hasSameLayout(previous)
                        || !image.lease().epoch().equals(previous.lease().epoch());
        if (changed || nextHealthCheck.passed()) recordHealth();
        if (changed) ImageEvents.between(previous, image).forEach(history::add);
        else ReshardingEvents.between(previous, image).forEach(history::add);
    }

    private void recordHealth() {
        nextHealthCheck = Deadline.after(HEALTH_INTERVAL);
        if (health.idleDetector().isIdle(System.nanoTime())) return;
        var sample =
                HealthSample.of(
                        image,
                        health,
                        hosts == null ? null : hosts.view(),
                        authority.quorumHealth().hasQuorum());
        healthEvents = healthEvents.next(sample, System.nanoTime());
        healthEvents.events().forEach(history::add);
    }

    @Override
    public void close() {
        task.close();
    }
}
