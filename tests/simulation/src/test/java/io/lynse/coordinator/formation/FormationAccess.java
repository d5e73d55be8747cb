package io.lynse.coordinator.formation;

import io.lynse.coordinator.config.HostLayout;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.HostStatus;
import io.lynse.metadata.ClusterImage;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/** Gives the membership simulation access to the policies of this package. */
public final class FormationAccess {

    /** The cases of {@link BootstrapDecision} that the simulation distinguishes. */
    public sealed interface Step {
        record Start(HostLayout layout, List<NodeAddress> owners) implements Step {}

        record VerifyAddress(String address) implements Step {}

        record Retry() implements Step {}

        record Refuse(String reason) implements Step {}
    }

    private FormationAccess() {}

    /** Calls {@link BootstrapPolicy}. {@link SeedSurvey} describes the last four parameters. */
    public static Step bootstrap(
            LocalHost local,
            @Nullable ClusterImage cached,
            Map<String, HostStatus> reports,
            Map<String, String> failures,
            @Nullable String dialBack,
            boolean observed) {
        var survey = new SeedSurvey(reports, failures, dialBack, observed);
        return switch (BootstrapPolicy.decide(local, cached, survey)) {
            case BootstrapDecision.Start(var layout, var owners) -> new Step.Start(layout, owners);
            case BootstrapDecision.VerifyAddress(String address) -> new Step.VerifyAddress(address);
            case BootstrapDecision.Observe _, BootstrapDecision.KeepWaiting _ -> new Step.Retry();
            case BootstrapDecision.Refuse(String reason) -> new Step.Refuse(reason);
        };
    }

    /** Returns whether {@link SecondClusterPolicy} finds that another cluster lists the host. */
    public static boolean isListedByOtherCluster(ClusterImage own, HostStatus self) {
        return SecondClusterPolicy.otherCluster(own, self).isPresent();
    }
}
