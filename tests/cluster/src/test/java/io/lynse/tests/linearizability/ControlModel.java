package io.lynse.tests.linearizability;

import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.collection.CollectionName;

/**
 * Sequential model of the lease and the names. It is written independently, because the checker
 * must not rely on the code under test.
 */
record ControlModel(ControlState initial) implements Model<ControlState, Call, CallResult> {

    @Override
    public Step<ControlState, CallResult> apply(ControlState state, Call call) {
        return switch (call) {
            case Call.Read _ -> new Step<>(state, new CallResult.Observed(state));
            case Call.Propose(Command.UnderLease(LeaseEpoch leaseEpoch, Command command)) ->
                    leaseEpoch.equals(state.lease().epoch())
                            ? change(state, command)
                            : rejected(state);
            case Call.Propose(Command.AcquireLease(var holder, LeaseEpoch seen, long renewals)) ->
                    state.lease().epoch().equals(seen) && state.lease().renewals() == renewals
                            ? changeLease(state, new LeaseImage(seen.next(), holder, 0))
                            : rejected(state);
            case Call.Propose(Command.RenewLease(var holder, LeaseEpoch epoch)) ->
                    holdsLease(state, holder, epoch)
                            ? changeLease(
                                    state,
                                    new LeaseImage(epoch, holder, state.lease().renewals() + 1))
                            : rejected(state);
            case Call.Propose(Command.ReleaseLease(var holder, LeaseEpoch epoch)) ->
                    holdsLease(state, holder, epoch)
                            ? changeLease(
                                    state,
                                    new LeaseImage(epoch, null, state.lease().renewals() + 1))
                            : rejected(state);
            case Call.Propose(Command unfenced) ->
                    state.lease().epoch().equals(LeaseEpoch.NONE)
                            ? change(state, unfenced)
                            : rejected(state);
        };
    }

    private static boolean holdsLease(
            ControlState state, LeaseImage.Holder holder, LeaseEpoch epoch) {
        return holder.equals(state.lease().holder()) && epoch.equals(state.lease().epoch());
    }

    private static Step<ControlState, CallResult> change(ControlState state, Command command) {
        return switch (command) {
            case Command.CreateDatabase(String name) ->
                    state.databases().contains(name)
                            ? new Step<>(state, CallResult.UNCHANGED)
                            : new Step<>(state.withDatabase(name), new CallResult.Changed(name));
            case Command.DropDatabase(String name) ->
                    state.databases().contains(name)
                            ? new Step<>(state.withoutDatabase(name), new CallResult.Changed(name))
                            : new Step<>(state, CallResult.UNCHANGED);
            case Command.DeclareCollection(CollectionName name, _, _) ->
                    state.databases().contains(name.database())
                                    && !state.collections().containsKey(name.toString())
                            ? new Step<>(
                                    state.withCollection(name.toString()),
                                    new CallResult.Changed(state.nextCollection()))
                            : rejected(state);
            case Command.DropCollection(CollectionName name) -> {
                if (!state.databases().contains(name.database())) yield rejected(state);
                Long id = state.collections().get(name.toString());
                yield id == null
                        ? new Step<>(state, CallResult.UNCHANGED)
                        : new Step<>(
                                state.withoutCollection(name.toString()),
                                new CallResult.Changed(id));
            }
            default -> throw new IllegalArgumentException("unexpected command: " + command);
        };
    }

    private static Step<ControlState, CallResult> changeLease(
            ControlState state, LeaseImage lease) {
        return new Step<>(state.with(lease), new CallResult.Changed(lease));
    }

    private static Step<ControlState, CallResult> rejected(ControlState state) {
        return new Step<>(state, CallResult.REJECTED);
    }
}
