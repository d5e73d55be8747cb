package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.control.OwnerClient;
import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The owner states that a set of nodes reported.
 *
 * @param states the state of each node, or null if it did not respond
 * @param failures the error of each node that did not respond
 */
record OwnerSurvey(
        Map<NodeAddress, @Nullable OwnerState> states, Map<NodeAddress, LynseError> failures) {

    static OwnerSurvey of(
            Collection<NodeAddress> nodes,
            Function<NodeAddress, OwnerClient> clients,
            Duration timeout) {

        var failures = new ConcurrentHashMap<NodeAddress, LynseError>();
        // The timeout starts with each call, so a wait for a local thread is not the node's
        // failure.
        Map<NodeAddress, @Nullable OwnerState> states =
                FanOut.callAll(
                        nodes,
                        node -> query(clients.apply(node), failures, Deadline.after(timeout)));
        return new OwnerSurvey(states, failures);
    }

    private static @Nullable OwnerState query(
            OwnerClient node, Map<NodeAddress, LynseError> failures, Deadline deadline) {
        try {
            return node.describe(deadline);
        } catch (LynseException failure) {
            failures.put(node.node(), failure.error());
            return null;
        }
    }

    String describePending(List<NodeAddress> pending) {
        return pending.stream()
                .map(node ->
                        failures.get(node) instanceof LynseError failure
                                ? failure.message()
                                : node + " has not loaded the metadata yet")
                .collect(Collectors.joining("; "));
    }

    /** Describes every node, for error messages. */
    String describe() {
        var descriptions = new ArrayList<String>();
        states.forEach((node, state) ->
                descriptions.add(
                        state == null
                                ? describePending(List.of(node))
                                : node
                                        + (state.group() == null
                                                ? " stores no metadata"
                                                : " is " + state.role())));
        return String.join("; ", descriptions);
    }
}
