package io.lynse.coordinator.app;

import io.lynse.coordinator.lease.LeaseElector;

import org.springframework.context.SmartLifecycle;

/**
 * Releases the lease as the first step of shutdown, so that another coordinator becomes the leader
 * while this one drains its requests.
 */
final class LeaseReleaseLifecycle implements SmartLifecycle {

    private final LeaseElector lease;
    private volatile boolean running;

    LeaseReleaseLifecycle(LeaseElector lease) {
        this.lease = lease;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        lease.close();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /**
     * Spring stops the highest phase first. The web server's graceful shutdown has a lower phase.
     */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }
}
