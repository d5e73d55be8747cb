package io.lynse.tests.faults;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A kind of node failure, with the longest service gap that clients may see.
 *
 * @see KillsRun
 */
enum Outage {
    KILLED_PRIMARY("kill -9 of a primary", Fault.Victim.PRIMARY, 1.0),
    KILLED_RAFT_LEADER(
            "kill -9 of a primary that is the Raft leader", Fault.Victim.RAFT_LEADER, 2.5),
    KILLED_REPLICA("kill -9 of a replica", Fault.Victim.REPLICA, 1.0),
    STOPPED_PRIMARY("SIGSTOP of a primary", Fault.Victim.PRIMARY, 4.5),
    STOPPED_RAFT_LEADER(
            "SIGSTOP of a primary that is the Raft leader", Fault.Victim.RAFT_LEADER, 4.5),
    KILLED_COORDINATOR("kill -9 of the leading coordinator", Fault.Victim.LEADING_COORDINATOR, 1.0),
    KILLED_STANDBY("kill -9 of a standby coordinator", Fault.Victim.STANDBY_COORDINATOR, 1.0),
    SWITCHOVER("planned switchover", Fault.Victim.PRIMARY, 1.0),
    SWITCHOVER_OF_RAFT_LEADER(
            "planned switchover of a primary that is the Raft leader",
            Fault.Victim.RAFT_LEADER,
            1.0),
    TERMINATED_PRIMARY("SIGTERM of a primary", Fault.Victim.PRIMARY, 1.0),
    TERMINATED_RAFT_LEADER(
            "SIGTERM of a primary that is the Raft leader", Fault.Victim.RAFT_LEADER, 1.0),
    STUCK_DISK("stuck disk of a primary", Fault.Victim.PRIMARY, 4.5),
    STUCK_RAFT_LEADER(
            "stuck disk of a primary that is the Raft leader", Fault.Victim.RAFT_LEADER, 4.5),
    FULL_DISK("full disk of a primary", Fault.Victim.PRIMARY, 4.5);

    private final String description;
    private final Fault.Victim victim;
    private final double gapMaxSeconds;

    Outage(String description, Fault.Victim victim, double gapMaxSeconds) {
        this.description = description;
        this.victim = victim;
        this.gapMaxSeconds = gapMaxSeconds;
    }

    /** Returns the role of the failing node. Here, the Raft leader is also a primary. */
    Fault.Victim victim() {
        return victim;
    }

    /**
     * Returns the allowed gap in writes, reads and searches. It applies to the affected group, or
     * to every group if a coordinator fails.
     */
    double gapMaxSeconds() {
        return gapMaxSeconds;
    }

    /** Returns whether the node needs a disk that can be frozen and filled. */
    boolean affectsDisk() {
        return this == STUCK_DISK || this == STUCK_RAFT_LEADER || this == FULL_DISK;
    }

    boolean affectsCoordinator() {
        return victim == Fault.Victim.LEADING_COORDINATOR
                || victim == Fault.Victim.STANDBY_COORDINATOR;
    }

    /**
     * Returns whether the clients use the standby coordinator in a round, counted from 0. Rounds
     * alternate, unless the outage leaves only one coordinator.
     */
    boolean usesStandby(int round) {
        return affectsCoordinator() ? victim == Fault.Victim.LEADING_COORDINATOR : round % 2 == 1;
    }

    /**
     * Returns whether a primary can be the victim of this outage.
     *
     * @param isRaftLeader whether that primary is also the Raft leader
     */
    boolean appliesTo(boolean isRaftLeader) {
        return isRaftLeader == (victim == Fault.Victim.RAFT_LEADER);
    }

    void begin(LiveCluster cluster, Member victim, String group) throws IOException {
        switch (this) {
            case KILLED_PRIMARY,
                    KILLED_RAFT_LEADER,
                    KILLED_REPLICA,
                    KILLED_COORDINATOR,
                    KILLED_STANDBY ->
                    victim.node().kill();
            case STOPPED_PRIMARY, STOPPED_RAFT_LEADER -> victim.node().pause();
            case TERMINATED_PRIMARY, TERMINATED_RAFT_LEADER -> victim.node().stop();
            case STUCK_DISK, STUCK_RAFT_LEADER -> victim.disk().freeze();
            case FULL_DISK -> victim.disk().exhaustSpace();
            case SWITCHOVER, SWITCHOVER_OF_RAFT_LEADER ->
                    cluster.leader()
                            .node()
                            .api()
                            .call("/cluster/switchover", Map.of("group", group));
        }
    }

    void end(Member victim) throws IOException {
        switch (this) {
            case STOPPED_PRIMARY, STOPPED_RAFT_LEADER -> victim.node().resume();
            case STUCK_DISK, STUCK_RAFT_LEADER -> victim.disk().thaw();
            case FULL_DISK -> victim.disk().freeSpace();
            // The old primary becomes a replica automatically.
            case SWITCHOVER, SWITCHOVER_OF_RAFT_LEADER -> {}
            default -> victim.node().start().awaitReady();
        }
    }

    static List<Outage> ofProcesses() {
        return selected().filter(outage -> !outage.affectsDisk()).toList();
    }

    static List<Outage> ofDisks() {
        return selected().filter(Outage::affectsDisk).toList();
    }

    /**
     * Returns the outages selected with {@code -Dlynse.outages=KILLED_PRIMARY,STOPPED_PRIMARY}, or
     * all by default.
     */
    private static Stream<Outage> selected() {
        String names = System.getProperty("lynse.outages", "");
        return names.isEmpty()
                ? Stream.of(values())
                : Stream.of(names.split(",")).map(Outage::valueOf);
    }

    @Override
    public String toString() {
        return description;
    }
}
