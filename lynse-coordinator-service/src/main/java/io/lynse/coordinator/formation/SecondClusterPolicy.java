package io.lynse.coordinator.formation;

import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.model.logs.LogSettings;

import java.util.Map;
import java.util.Optional;

/**
 * Decides what a host does if another cluster with a metadata quorum lists the host's address. This
 * happens when a wiped seed has formed a second cluster before the nodes of its first cluster
 * started.
 */
public final class SecondClusterPolicy {

    private SecondClusterPolicy() {}

    /** What the host does with its own cluster. */
    public enum Verdict {
        /** The own cluster has no data. The host leaves it, and joins the other cluster. */
        LEAVE,
        /** The own cluster has data. The host keeps it, and reports the conflict to an operator. */
        KEEP,
        /** A shard group has not reported whether it has data. The host checks again later. */
        UNDECIDED
    }

    /** Returns the other cluster that lists the host's address, or empty if there is none. */
    static Optional<String> otherCluster(ClusterImage own, HostStatus self) {
        return Optional.of(self.pollingClusterId())
                .filter(id -> !self.pollingVoters().isEmpty() && !id.equals(own.clusterId()));
    }

    /**
     * Decides for a host that another cluster lists. Members do not report saved objects, so the
     * caller must check for those before the host leaves.
     *
     * @param hasData whether a member stores a collection or a log event, by the URI of each member
     *     that responded
     */
    public static Verdict decide(ClusterImage own, Map<String, Boolean> hasData) {
        if (!own.databases().isEmpty() || hasData.containsValue(true)) return Verdict.KEEP;
        LogSettings settings = own.logSettings();
        if (settings != null && !(settings.rules().isEmpty() && settings.ingestRates().isEmpty()))
            return Verdict.KEEP;
        boolean allGroupsReported =
                own.groups().values().stream()
                        .allMatch(group ->
                                !group.awaitsRestore()
                                        && group.activeMembers().stream()
                                                .map(MemberImage::uri)
                                                .anyMatch(hasData::containsKey));
        return allGroupsReported ? Verdict.LEAVE : Verdict.UNDECIDED;
    }
}
