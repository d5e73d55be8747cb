package io.lynse.coordinator.app;

import io.lynse.coordinator.lease.LeaseKeeper;
import org.springframework.context.SmartLifecycle;

/** Releases the lease as the first step of shutdown, so that another coordinator becomes the leader while this one drains its requests. */
final class LeaseReturn implements SmartLifecycle {

    private final LeaseKeeper lease;
    private volatile boolean running;

    LeaseReturn(LeaseKeeper lease) {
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

    /** Spring stops the highest phase first. The web server's graceful shutdown has a lower phase. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE;
    }
}
