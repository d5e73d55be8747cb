package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.AllAtOnce;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.OwnerClient;
import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.error.LynseException;
import io.lynse.model.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The owner states that a set of nodes reported.
 *
 * @param heard the state of each node, or null if it did not respond
 * @param silence the error of each node that did not respond
 */
record Survey(Map<NodeAddress, @Nullable OwnerState> heard, Map<NodeAddress, String> silence) {

    static Survey of(Collection<NodeAddress> nodes, Function<NodeAddress, OwnerClient> clients, Duration within) {
        Deadline deadline = Deadline.after(within);
        var silence = new ConcurrentHashMap<NodeAddress, String>();
        Map<NodeAddress, @Nullable OwnerState> heard = AllAtOnce.ask(nodes, node -> ask(clients.apply(node), silence, deadline));
        return new Survey(heard, silence);
    }

    private static @Nullable OwnerState ask(OwnerClient node, Map<NodeAddress, String> silence, Deadline deadline) {
        try {
            return node.describe(deadline);
        } catch (LynseException silent) {
            silence.put(node.node(), silent.error().message());
            return null;
        }
    }

    String why(List<NodeAddress> unheard) {
        return unheard.stream().map(node -> silence.getOrDefault(node, node + " has not loaded the metadata yet")).collect(Collectors.joining("; "));
    }

    /** Describes every node, for error messages. */
    String told() {
        var told = new ArrayList<String>();
        heard.forEach((node, state) -> told.add(
                state == null ? why(List.of(node)) : node + (state.group() == null ? " stores no metadata" : " is " + state.role())));
        return String.join("; ", told);
    }
}
