package io.lynse.coordinator.metadata;

import io.lynse.coordinator.shardclient.control.OwnerState;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Diagnoses the metadata owners and selects the next repair.
 *
 * <p>Changes are made one at a time, and only while a majority is healthy, because a quorum must
 * commit them. An unresponsive owner is not replaced, because it catches up when it returns.
 */
final class OwnerRepairPolicy {

    private OwnerRepairPolicy() {}

    /**
     * The diagnosis.
     *
     * @param problems the problems, for operators; empty if all owners are healthy
     * @param change the next repair, or null if none is needed or possible
     */
    record Diagnosis(List<Problem> problems, @Nullable OwnerChange change) {
        Diagnosis {
            problems = List.copyOf(problems);
        }
    }

    /**
     * Diagnoses the owners.
     *
     * @param current the last known membership
     * @param states the state of every responding node, by gRPC address
     * @param addable the gRPC addresses of nodes that may become owners, in order of preference
     */
    static Diagnosis decide(
            CommittedOwners current,
            Map<String, OwnerState> states,
            List<String> addable,
            MetadataAdvice advice) {
        Map<OwnerState.Owner, OwnerCondition> conditions = new LinkedHashMap<>();
        for (OwnerState.Owner owner : current.owners()) {
            conditions.put(owner, OwnerCondition.of(owner, current, states));
        }
        var problems = new ArrayList<Problem>();
        conditions.forEach((owner, condition) ->
                describeProblem(owner, condition, current.isSingle(), advice)
                        .ifPresent(problems::add));
        boolean incomplete = current.owners().size() % 2 == 0;
        if (incomplete) {
            problems.add(
                    new Problem(
                            ProblemCode.OWNER_MISSING,
                            "there are "
                                    + current.owners().size()
                                    + " metadata owners, an even number: one is missing"));
        }
        if (!hasHealthyMajority(current, states)) {
            long lost = conditions.values().stream().filter(OwnerRepairPolicy::isLost).count();
            boolean quorumLost = current.owners().size() - lost <= current.owners().size() / 2;
            if (!current.isSingle()) {
                problems.add(
                        new Problem(
                                ProblemCode.METADATA_NO_QUORUM,
                                "a majority of the metadata owners is not healthy: the metadata"
                                    + " cannot be changed, but known collections are still served"
                                        + (quorumLost ? ". " + advice.lostQuorum() : "")));
            }
            return new Diagnosis(problems, null);
        }
        for (var entry : conditions.entrySet()) {
            Optional<OwnerChange> change = repairFor(current, entry.getKey(), entry.getValue());
            if (change.isPresent()) return new Diagnosis(problems, change.get());
        }
        return new Diagnosis(
                problems,
                incomplete ? addMissingOwner(current, states, addable).orElse(null) : null);
    }

    static boolean hasHealthyMajority(CommittedOwners current, Map<String, OwnerState> states) {
        long healthy =
                current.owners().stream()
                        .filter(owner ->
                                OwnerCondition.of(owner, current, states)
                                        instanceof OwnerCondition.Healthy)
                        .count();
        return healthy > current.owners().size() / 2;
    }

    private static boolean isLost(OwnerCondition condition) {
        return condition instanceof OwnerCondition.MetadataLost
                || condition instanceof OwnerCondition.Replaced;
    }

    private static Optional<Problem> describeProblem(
            OwnerState.Owner owner,
            OwnerCondition condition,
            boolean single,
            MetadataAdvice advice) {
        String subject =
                "the metadata owner at " + owner.address() + " (node " + owner.node() + ") ";
        String lost =
                single
                        ? ": this was the only copy of the metadata, and it is not recreated"
                                + " automatically. "
                                + advice.lostOnlyOwner()
                        : "";
        return switch (condition) {
            case OwnerCondition.Healthy _ -> Optional.empty();
            case OwnerCondition.Unresponsive _ ->
                    Optional.of(
                            new Problem(
                                    ProblemCode.OWNER_UNRESPONSIVE,
                                    subject
                                            + "does not respond: start it, or open that port"
                                            + (single ? "" : "; " + advice.replaceOwner())));
            case OwnerCondition.RaftStopped _ ->
                    Optional.of(
                            new Problem(
                                    ProblemCode.OWNER_STOPPED,
                                    subject + "has stopped its Raft server: restart that node"));
            case OwnerCondition.MetadataLost _ ->
                    Optional.of(
                            new Problem(
                                    ProblemCode.OWNER_DATA_LOST,
                                    subject + "has lost its metadata" + lost));
            case OwnerCondition.Replaced(var replacement, _) ->
                    Optional.of(
                            new Problem(
                                    ProblemCode.OWNER_DATA_LOST,
                                    subject
                                            + "was replaced by node "
                                            + replacement.node()
                                            + ", which has no metadata"
                                            + lost));
            case OwnerCondition.Moved(var to) ->
                    Optional.of(
                            new Problem(
                                    ProblemCode.OWNER_MOVED,
                                    subject + "has moved to " + to.address() + ""));
            case OwnerCondition.Misconfigured(String reason) ->
                    Optional.of(
                            new Problem(
                                    ProblemCode.OWNER_MISMATCH,
                                    subject + "is not at its address: " + reason));
        };
    }

    private static Optional<OwnerChange> repairFor(
            CommittedOwners current, OwnerState.Owner owner, OwnerCondition condition) {
        return switch (condition) {
            case OwnerCondition.Replaced(var replacement, boolean knowsGroup) ->
                    Optional.of(OwnerChange.swap(current, owner, replacement, !knowsGroup));
            case OwnerCondition.Moved(var to) ->
                    Optional.of(OwnerChange.swap(current, owner, to, false));
            // It could never catch up under its existing membership. Remove it now; the next repair
            // adds an owner again.
            case OwnerCondition.MetadataLost _ ->
                    Optional.of(OwnerChange.swap(current, owner, null, false));
            case OwnerCondition.Healthy _,
                    OwnerCondition.Unresponsive _,
                    OwnerCondition.RaftStopped _,
                    OwnerCondition.Misconfigured _ ->
                    Optional.empty();
        };
    }

    /**
     * Adds an owner to restore an odd number. Operators cannot choose an even number, so one always
     * results from an incomplete change or repair.
     */
    private static Optional<OwnerChange> addMissingOwner(
            CommittedOwners current, Map<String, OwnerState> states, List<String> addable) {
        for (String address : addable) {
            OwnerState state = states.get(address);
            if (state == null) continue;
            var candidate = new OwnerState.Owner(state.node(), address);
            if (current.contains(candidate)
                    || (state.group() != null && !current.group().equals(state.group()))) {
                continue;
            }
            // A removed owner has stopped Raft, and must join the group again.
            return Optional.of(
                    OwnerChange.swap(
                            current, null, candidate, state.group() == null || state.closed()));
        }
        return Optional.empty();
    }
}
