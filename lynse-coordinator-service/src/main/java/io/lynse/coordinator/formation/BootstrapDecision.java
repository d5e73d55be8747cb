package io.lynse.coordinator.formation;

import io.lynse.coordinator.config.HostLayout;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.HostImage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The next step of a starting host. */
sealed interface BootstrapDecision {

    /**
     * The host starts its coordinator.
     *
     * @param owners the first voters of a new cluster, or the likely voters of an existing one
     */
    record Start(HostLayout layout, List<NodeAddress> owners) implements BootstrapDecision {}

    /** The host dials the seeds again later, because an existing cluster may still poll a seed. */
    record Observe() implements BootstrapDecision {}

    /** The host asks the seeds to dial HOST:PORT, to verify that the address reaches this host. */
    record VerifyAddress(String address) implements BootstrapDecision {}

    /**
     * The host dials the seeds again later.
     *
     * @param reasons one message for each unmet condition
     * @param applicant the entry to offer to the seeds for the first image, or null
     */
    record KeepWaiting(List<String> reasons, @Nullable HostImage applicant)
            implements BootstrapDecision {}

    /** The host does not start. The reason names the cause and the fix. */
    record Refuse(String reason) implements BootstrapDecision {}
}
