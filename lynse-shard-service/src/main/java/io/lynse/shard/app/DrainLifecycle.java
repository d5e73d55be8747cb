package io.lynse.shard.app;

import io.lynse.error.LynseException;
import io.lynse.model.Deadline;
import io.lynse.shard.owner.MetadataOwner;
import io.lynse.shard.replica.MemberDriver;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.web.server.context.WebServerGracefulShutdownLifecycle;
import org.springframework.context.SmartLifecycle;

/**
 * Has a primary that is stopped hand over to another member before its listeners close, and an owner of the metadata that leads to another owner: then its clients notice
 * nothing. Before that, if it is given the time, a node waits while the cluster could not do without it.
 */
final class DrainLifecycle implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(DrainLifecycle.class);

    /** A switchover takes a probe and a moment; whoever stops a machine waits no longer than that for nothing. */
    private static final Duration SWITCHOVER_MAX = Duration.ofSeconds(5);

    private static final Duration ELECTION_MAX = Duration.ofSeconds(2);

    private final MemberDriver member;
    private final MetadataOwner owner;
    private final Duration patience;
    private volatile boolean running;

    /** @param patience see {@link ShardSettings#stopWait} */
    DrainLifecycle(MemberDriver member, MetadataOwner owner, Duration patience) {
        this.member = member;
        this.owner = owner;
        this.patience = patience;
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        try {
            if (patience.isPositive()) {
                Deadline deadline = Deadline.after(patience);
                member.awaitReplica(deadline);
                owner.awaitTurnToLeave(deadline, member::isAbandoned);
            }
            member.drain(SWITCHOVER_MAX);
        } catch (LynseException hangs) {
            log.atWarn().addKeyValue("reason", hangs.error().message()).log("stops without waiting for another member to lead");
        }
        owner.leaveLead(ELECTION_MAX); // last: the switchover was decided by the owners, too
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Stopped before the web server and gRPC begin to drain. */
    @Override
    public int getPhase() {
        return WebServerGracefulShutdownLifecycle.SMART_LIFECYCLE_PHASE + 1;
    }
}
