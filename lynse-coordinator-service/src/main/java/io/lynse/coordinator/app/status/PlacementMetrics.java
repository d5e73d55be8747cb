package io.lynse.coordinator.app.status;

import io.lynse.coordinator.placement.HostMonitor;
import io.lynse.coordinator.placement.HostState;
import io.lynse.coordinator.placement.PlacementView;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/** Exports the number of nodes in each state and the number of moves in progress. */
public final class PlacementMetrics implements MeterBinder {

    private final HostMonitor monitor;

    public PlacementMetrics(HostMonitor monitor) {
        this.monitor = monitor;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        for (HostState state : HostState.values()) {
            Gauge.builder("lynse.cluster.nodes", monitor, source -> count(source.view(), state))
                    .tag("state", state.toString())
                    .register(registry);
        }
        Gauge.builder("lynse.cluster.moves", monitor, source -> source.view().fills().size())
                .register(registry);
    }

    private static double count(PlacementView view, HostState state) {
        return (double) view.hosts().stream().filter(host -> view.stateOf(host) == state).count();
    }
}
