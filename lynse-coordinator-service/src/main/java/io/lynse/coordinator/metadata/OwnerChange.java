package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.control.OwnerState;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A planned change of the metadata owners.
 *
 * @param expected the current owners
 * @param wanted the owners after the change
 * @param joining the new owners that must join the Raft group first
 */
record OwnerChange(
        UUID group,
        List<OwnerState.Owner> expected,
        List<OwnerState.Owner> wanted,
        List<OwnerState.Owner> joining) {

    OwnerChange {
        expected = List.copyOf(expected);
        wanted = List.copyOf(wanted);
        joining = List.copyOf(joining);
    }

    static OwnerChange of(
            CommittedOwners current,
            List<OwnerState.Owner> wanted,
            List<OwnerState.Owner> joining) {
        return new OwnerChange(current.group(), current.owners(), wanted, joining);
    }

    /**
     * Returns the owners to send the request to, in order. Prefers those that stay, because a
     * different node may now be at a departing owner's address.
     */
    List<OwnerState.Owner> recipients() {
        List<OwnerState.Owner> staying = expected.stream().filter(wanted::contains).toList();
        return staying.isEmpty() ? expected : staying;
    }

    /** Returns a change that removes one owner, adds one, or both. */
    static OwnerChange swap(
            CommittedOwners current,
            OwnerState.@Nullable Owner removed,
            OwnerState.@Nullable Owner added,
            boolean mustJoin) {
        var wanted = new ArrayList<>(current.owners());
        if (removed != null) wanted.remove(removed);
        if (added != null) wanted.add(added);
        return of(current, wanted, added != null && mustJoin ? List.of(added) : List.of());
    }
}
