package io.lynse.node.app;

import io.lynse.http.app.ClusterIdentity;
import io.lynse.http.app.ServiceInfo;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.Topology;

import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Adds the host's conditions to the coordinator's responses on the unauthenticated routes. */
final class ClusterNodeInfo implements ServiceInfo {

    private final ServiceInfo coordinator;
    private final HostImage self;
    private final Supplier<ClusterImage> image;
    private final Supplier<Optional<String>> notReadyReason;
    private final BooleanSupplier deletionsSuspended;
    private final BooleanSupplier ownerFailed;
    private volatile boolean stopping;

    ClusterNodeInfo(
            ServiceInfo coordinator,
            HostImage self,
            Supplier<ClusterImage> image,
            Supplier<Optional<String>> notReadyReason,
            BooleanSupplier deletionsSuspended,
            BooleanSupplier ownerFailed) {
        this.coordinator = coordinator;
        this.self = self;
        this.image = image;
        this.notReadyReason = notReadyReason;
        this.deletionsSuspended = deletionsSuspended;
        this.ownerFailed = ownerFailed;
    }

    /** Fails the readiness check from now on, so that load balancers stop sending requests. */
    void markStopping() {
        stopping = true;
    }

    @Override
    public Map<String, Object> root() {
        return coordinator.root();
    }

    @Override
    public Map<String, Object> health() {
        return coordinator.health();
    }

    @Override
    public ClusterIdentity identity() {
        return coordinator.identity();
    }

    @Override
    public boolean isDegraded() {
        return !readiness().ready()
                || deletionsSuspended.getAsBoolean()
                || coordinator.isDegraded();
    }

    @Override
    public Readiness readiness() {
        if (stopping) return notReady("is stopping");
        Optional<String> reason = notReadyReason.get();
        if (reason.isPresent()) return notReady(reason.get());
        if (!isRegistered()) {
            return notReady("is not registered in the cluster; restart it to join again");
        }
        if (ownerFailed.getAsBoolean()) {
            return notReady(
                    "has a metadata owner that has stopped; check the log and restart the node");
        }
        return coordinator.readiness();
    }

    private boolean isRegistered() {
        Topology topology = image.get().topology();
        HostImage registered = topology == null ? null : topology.hosts().get(self.name());
        return registered != null && registered.nodeId().equals(self.nodeId());
    }

    private Readiness notReady(String condition) {
        var params =
                Map.of("status", "not_ready", "reason", "node " + self.name() + " " + condition);
        return new Readiness(false, Map.of("status", "success", "params", params));
    }
}
