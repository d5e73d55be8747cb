package io.lynse.coordinator.owners;

import io.lynse.coordinator.metadata.MetadataRecovery;
import io.lynse.coordinator.shardclient.OwnerState;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Diagnoses the metadata owners and selects the next repair.
 *
 * <p>Changes are made one at a time, and only while a majority is healthy, because a quorum must commit them. An unresponsive owner is not replaced, because it catches up when it returns.
 */
final class OwnerRepair {

    private OwnerRepair() {}

    /**
     * The diagnosis.
     *
     * @param troubles the problems, for operators; empty if all owners are healthy
     * @param change the next repair, or null if none is needed or possible
     */
    record Finding(List<Problem> troubles, @Nullable OwnerChange change) {
        Finding {
            troubles = List.copyOf(troubles);
        }
    }

    /**
     * Diagnoses the owners.
     *
     * @param now the last known membership
     * @param heard the state of every responding node, by gRPC address
     * @param addable the gRPC addresses of nodes that may become owners, in order of preference
     */
    static Finding decide(Committed now, Map<String, OwnerState> heard, List<String> addable) {
        Map<OwnerState.Owner, OwnerCondition> conditions = new LinkedHashMap<>();
        for (OwnerState.Owner owner : now.owners()) conditions.put(owner, OwnerCondition.of(owner, now, heard));
        var troubles = new ArrayList<Problem>();
        conditions.forEach((owner, condition) -> trouble(owner, condition, now.isSingle()).ifPresent(troubles::add));
        boolean incomplete = now.owners().size() % 2 == 0;
        if (incomplete) troubles.add(new Problem(ProblemCode.OWNER_MISSING, "there are " + now.owners().size() + " metadata owners, an even number: one is missing"));
        long well = conditions.values().stream().filter(OwnerCondition.Well.class::isInstance).count();
        if (well <= now.owners().size() / 2) {
            long lost = conditions.values().stream().filter(OwnerRepair::isLost).count();
            boolean forGood = now.owners().size() - lost <= now.owners().size() / 2;
            if (!now.isSingle()) {
                troubles.add(new Problem(ProblemCode.METADATA_NO_QUORUM, "a majority of the metadata owners is not healthy: the metadata cannot be changed, but known collections are still served"
                        + (forGood ? ". " + MetadataRecovery.AFTER_LOST_MAJORITY : "")));
            }
            return new Finding(troubles, null);
        }
        for (var entry : conditions.entrySet()) {
            Optional<OwnerChange> change = mend(now, entry.getKey(), entry.getValue());
            if (change.isPresent()) return new Finding(troubles, change.get());
        }
        return new Finding(troubles, incomplete ? completed(now, heard, addable).orElse(null) : null);
    }

    private static boolean isLost(OwnerCondition condition) {
        return condition instanceof OwnerCondition.Emptied || condition instanceof OwnerCondition.Replaced;
    }

    private static Optional<Problem> trouble(OwnerState.Owner owner, OwnerCondition condition, boolean single) {
        String whose = "the metadata owner at " + owner.address() + " (node " + owner.node() + ") ";
        String lost = single ? ": this was the only copy of the metadata, and it is not recreated automatically. Stop the coordinators and run " + MetadataRecovery.COMMAND : "";
        return switch (condition) {
            case OwnerCondition.Well _ -> Optional.empty();
            case OwnerCondition.Silent _ -> Optional.of(new Problem(ProblemCode.OWNER_UNRESPONSIVE, whose + "does not respond: start it, or open that port"
                    + (single ? "" : "; if it is permanently lost, replace it with bin/lynse cluster change-owners")));
            case OwnerCondition.Ended _ -> Optional.of(new Problem(ProblemCode.OWNER_STOPPED, whose + "has stopped its Raft server: restart that node"));
            case OwnerCondition.Emptied _ -> Optional.of(new Problem(ProblemCode.OWNER_DATA_LOST, whose + "has lost its metadata" + lost));
            case OwnerCondition.Replaced(var by, _) -> Optional.of(new Problem(ProblemCode.OWNER_DATA_LOST, whose + "was replaced by node " + by.node() + ", which has no metadata" + lost));
            case OwnerCondition.Moved(var to) -> Optional.of(new Problem(ProblemCode.OWNER_MOVED, whose + "has moved to " + to.address() + ""));
            case OwnerCondition.Wrong(String why) -> Optional.of(new Problem(ProblemCode.OWNER_MISMATCH, whose + "is not at its address: " + why));
        };
    }

    private static Optional<OwnerChange> mend(Committed now, OwnerState.Owner owner, OwnerCondition condition) {
        return switch (condition) {
            case OwnerCondition.Replaced(var by, boolean knowsGroup) -> Optional.of(OwnerChange.swap(now, owner, by, !knowsGroup));
            case OwnerCondition.Moved(var to) -> Optional.of(OwnerChange.swap(now, owner, to, false));
            // It could never catch up under its existing membership. Remove it now; the next repair adds an owner again.
            case OwnerCondition.Emptied _ -> Optional.of(OwnerChange.swap(now, owner, null, false));
            case OwnerCondition.Well _, OwnerCondition.Silent _, OwnerCondition.Ended _, OwnerCondition.Wrong _ -> Optional.empty();
        };
    }

    /** Adds an owner to restore an odd number. Operators cannot choose an even number, so one always results from an incomplete change or repair. */
    private static Optional<OwnerChange> completed(Committed now, Map<String, OwnerState> heard, List<String> addable) {
        for (String address : addable) {
            OwnerState there = heard.get(address);
            if (there == null) continue;
            var candidate = new OwnerState.Owner(there.node(), address);
            if (now.has(candidate) || (there.group() != null && !now.group().equals(there.group()))) continue;
            // A removed owner has stopped Raft, and must join the group again.
            return Optional.of(OwnerChange.swap(now, null, candidate, there.group() == null || there.closed()));
        }
        return Optional.empty();
    }
}
