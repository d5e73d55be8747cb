package io.lynse.coordinator.owners;

import io.lynse.coordinator.shardclient.OwnerState;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A planned change of the metadata owners.
 *
 * @param expected the current owners
 * @param wanted the owners after the change
 * @param joining the new owners that must join the Raft group first
 */
record OwnerChange(UUID group, List<OwnerState.Owner> expected, List<OwnerState.Owner> wanted, List<OwnerState.Owner> joining) {

    OwnerChange {
        expected = List.copyOf(expected);
        wanted = List.copyOf(wanted);
        joining = List.copyOf(joining);
    }

    static OwnerChange of(Committed now, List<OwnerState.Owner> wanted, List<OwnerState.Owner> joining) {
        return new OwnerChange(now.group(), now.owners(), wanted, joining);
    }

    /** Returns the owners to send the request to, in order. Prefers those that stay, because a different node may now be at a departing owner's address. */
    List<OwnerState.Owner> asked() {
        List<OwnerState.Owner> staying = expected.stream().filter(wanted::contains).toList();
        return staying.isEmpty() ? expected : staying;
    }

    /** Returns a change that removes one owner, adds one, or both. */
    static OwnerChange swap(Committed now, OwnerState.@Nullable Owner leaves, OwnerState.@Nullable Owner comes, boolean joins) {
        var wanted = new ArrayList<>(now.owners());
        if (leaves != null) wanted.remove(leaves);
        if (comes != null) wanted.add(comes);
        return of(now, wanted, comes != null && joins ? List.of(comes) : List.of());
    }
}
