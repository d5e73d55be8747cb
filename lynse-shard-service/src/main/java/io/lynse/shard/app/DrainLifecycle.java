package io.lynse.shard.app;

import io.lynse.config.settings.ShardSettings;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.shard.metadata.MetadataOwner;
import io.lynse.shard.replica.MemberDriver;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.SmartLifecycle;

import java.time.Duration;

/**
 * Hands over leadership before the listeners close, so that clients do not notice the shutdown. A
 * primary switches over to another member, and a Raft leader transfers leadership to another
 * metadata owner. If a stop wait is configured, the node first waits until the cluster can tolerate
 * its absence.
 */
final class DrainLifecycle implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(DrainLifecycle.class);

    /**
     * A switchover takes little more than one probe interval. This limit keeps a failed one from
     * delaying the shutdown.
     */
    private static final Duration SWITCHOVER_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

    private final MemberDriver member;
    private final MetadataOwner owner;
    private final Duration stopWait;
    private volatile boolean running;

    /**
     * Creates the lifecycle.
     *
     * @param stopWait see {@link ShardSettings#stopWait}
     */
    DrainLifecycle(MemberDriver member, MetadataOwner owner, Duration stopWait) {
        this.member = member;
        this.owner = owner;
        this.stopWait = stopWait;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        try {
            if (stopWait.isPositive()) {
                Deadline deadline = Deadline.after(stopWait);
                member.awaitReplica(deadline);
                owner.awaitTurnToLeave(deadline, member::isAbandoned);
            }
            member.drain(SWITCHOVER_TIMEOUT);
        } catch (LynseException failure) {
            log.atWarn()
                    .addKeyValue("reason", failure.error().message())
                    .log("stopping without waiting for a new primary");
        }
        // Last, because the switchover needs the metadata leader.
        owner.transferLeadership(ELECTION_TIMEOUT);
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Returns a phase that stops before the web server and gRPC begin to drain. */
    @Override
    public int getPhase() {
        return WebServerApplicationContext.GRACEFUL_SHUTDOWN_PHASE + 1;
    }
}
