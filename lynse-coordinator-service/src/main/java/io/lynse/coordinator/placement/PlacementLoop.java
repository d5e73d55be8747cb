package io.lynse.coordinator.placement;

import io.lynse.coordinator.admin.MinActiveMembersService;
import io.lynse.coordinator.admin.SwitchoverService;
import io.lynse.coordinator.health.IdleDetector;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.placement.PlacementAction.ConfirmGroups;
import io.lynse.coordinator.placement.PlacementAction.MovePrimary;
import io.lynse.coordinator.placement.PlacementAction.OpenGroups;
import io.lynse.coordinator.placement.PlacementAction.Place;
import io.lynse.coordinator.placement.PlacementAction.PlaceGroup;
import io.lynse.coordinator.placement.PlacementAction.RaiseMinActiveMembers;
import io.lynse.coordinator.placement.PlacementAction.Retire;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.Command;
import io.lynse.model.request.Deadline;
import io.lynse.task.PeriodicTask;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Executes the actions of {@link PlacementPolicy} while this coordinator holds the lease. */
public final class PlacementLoop implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(PlacementLoop.class);

    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** The observations change at this interval, so an idle loop need not run more often. */
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

    private static final Duration ACTION_TIMEOUT = Duration.ofSeconds(5);

    /** A failed switchover can block a group's writes, so it must not be repeated at once. */
    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(10);

    private final HostMonitor monitor;
    private final Leadership leadership;
    private final LeaderCommands commands;
    private final SwitchoverService switchovers;
    private final MinActiveMembersService minimum;
    private final GroupOpener opener;
    private final PeriodicTask task =
            new PeriodicTask("lynse-placement", this::pause, this::runOnce);
    private volatile boolean idle;

    /** The end of the backoff of each failed action. Only the loop's thread accesses it. */
    private final Map<PlacementAction, Deadline> backoffs = new HashMap<>();

    public PlacementLoop(
            HostMonitor monitor,
            Leadership leadership,
            LeaderCommands commands,
            SwitchoverService switchovers,
            MinActiveMembersService minimum,
            GroupOpener opener) {
        this.monitor = monitor;
        this.leadership = leadership;
        this.commands = commands;
        this.switchovers = switchovers;
        this.minimum = minimum;
        this.opener = opener;
    }

    public void start() {
        monitor.idleDetector().addListener(task::wake);
        task.startNow();
    }

    @Override
    public void close() {
        task.closeAndWait(ACTION_TIMEOUT);
    }

    private Duration pause() {
        if (!idle) return INTERVAL;
        return monitor.idleDetector().isIdle(System.nanoTime())
                ? IdleDetector.REFRESH_INTERVAL
                : IDLE_INTERVAL;
    }

    private void runOnce() {
        idle = true;
        backoffs.values().removeIf(Deadline::passed);
        if (!isLeader()) return;
        // A slow action makes the observations behind the remaining actions stale.
        Deadline freshUntil = Deadline.after(INTERVAL);
        PlacementView view = monitor.view();
        idle =
                view.image().formingGroups().isEmpty()
                        && view.image().groups().values().stream()
                                .allMatch(group -> group.activeMembers().equals(group.members()));
        for (PlacementAction action : PlacementPolicy.decide(view)) {
            idle = false;
            if (backoffs.containsKey(action)) continue;
            try {
                execute(action, Deadline.after(ACTION_TIMEOUT));
            } catch (LynseException failure) {
                if (!isLeader() || isSuperseded(action, failure)) return;
                backoffs.put(action, Deadline.after(RETRY_BACKOFF));
                log.atWarn()
                        .addKeyValue("action", action)
                        .addKeyValue("reason", failure.error().message())
                        .log("placement action failed; it is retried if still needed");
            }
            if (freshUntil.passed() || !isLeader()) return;
        }
    }

    /** A group's version also changes when one of its new members starts or catches up. */
    private boolean isSuperseded(PlacementAction action, LynseException failure) {
        return failure.error() instanceof LynseError.Conflict
                && !PlacementPolicy.decide(monitor.view()).contains(action);
    }

    private boolean isLeader() {
        return !task.isClosed() && leadership.heldLease().isPresent();
    }

    private void execute(PlacementAction action, Deadline deadline) {
        LoggingEventBuilder event = log.atInfo();
        switch (action) {
            case Place(var group, String host, long version) -> {
                commands.propose(new Command.PlaceReplica(group, host, version), deadline);
                event.addKeyValue("group", group).addKeyValue("node", host).log("replica placed");
            }
            case Retire(var group, String uri, long version) -> {
                commands.propose(new Command.RetireReplica(group, uri, version), deadline);
                event.addKeyValue("group", group).addKeyValue("member", uri).log("replica retired");
            }
            case MovePrimary(var group, String uri) -> {
                switchovers.run(group, NodeAddress.parse(uri), deadline);
                event.addKeyValue("group", group).addKeyValue("member", uri).log("primary moved");
            }
            case PlaceGroup(var group, String host, long version) -> {
                commands.propose(new Command.PlaceGroup(group, host, version), deadline);
                event.addKeyValue("group", group)
                        .addKeyValue("node", host)
                        .log(version == 0 ? "shard group added" : "empty shard group formed again");
            }
            case OpenGroups(int count) ->
                    event.addKeyValue("groups", count)
                            .addKeyValue("loki_entries_from", opener.open(count, deadline))
                            .log("new shard groups opened");
            case ConfirmGroups(int count) -> {
                opener.confirm(count, deadline);
                event.addKeyValue("groups", count).log("new shard groups accept log events");
            }
            case RaiseMinActiveMembers(int members) -> {
                minimum.change(members, deadline);
                event.addKeyValue("min_active_members", members)
                        .log("min_active_members raised because every group has replicas");
            }
        }
    }
}
