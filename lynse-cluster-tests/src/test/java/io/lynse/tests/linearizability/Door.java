package io.lynse.tests.linearizability;

import io.lynse.coordinator.metadata.OwnersAuthority;
import io.lynse.coordinator.shardclient.OwnerClient;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;

/** A way for clients to call the metadata. Thread-safe. */
interface Door {

    /**
     * Executes a call.
     *
     * @throws LynseException with the same errors that production clients get
     */
    CallResult ask(Call call);

    /** Returns the endpoint that a coordinator uses, which tries the owners in turn until one responds. */
    static Door coordinator(OwnersAuthority authority) {
        return call -> switch (call) {
            case Call.Read _ -> saw(authority.confirmed(Deadline.after(PATIENCE)));
            case Call.Propose(var command) -> Whole.answer(authority.propose(command, Deadline.after(PATIENCE)).records());
        };
    }

    Duration PATIENCE = Duration.ofSeconds(3);

    private static CallResult saw(ClusterImage image) {
        return new CallResult.Saw(Whole.of(image));
    }

    /** Returns an endpoint that calls one random owner. After an unknown outcome, it sometimes retries the same proposal at a random owner. Unlike a coordinator, it does not avoid owners that were slow before. */
    static Door anyOwner(List<OwnerClient> owners, byte[] proposer, Random random) {
        return new Door() {
            private long proposals;

            @Override
            public CallResult ask(Call call) {
                return switch (call) {
                    case Call.Read _ -> saw(Objects.requireNonNull(any().read(soon()).image()));
                    case Call.Propose propose -> propose(propose, new OwnerClient.ProposalId(proposer, ++proposals));
                };
            }

            private CallResult propose(Call.Propose propose, OwnerClient.ProposalId id) {
                try {
                    return Whole.answer(any().propose(id, propose.command(), soon()).records());
                } catch (LynseException failed) {
                    if (!(failed.error() instanceof LynseError.OutcomeUnknown) || random.nextBoolean()) throw failed;
                    return again(propose, id, failed);
                }
            }

            /** Retries a proposal. The outcome stays unknown unless the retry gets a definite result. */
            private CallResult again(Call.Propose propose, OwnerClient.ProposalId id, LynseException first) {
                try {
                    return Whole.answer(any().propose(id, propose.command(), soon()).records());
                } catch (LynseException failed) {
                    throw failed.error() instanceof LynseError.Unavailable ? first : failed;
                }
            }

            private OwnerClient any() {
                return owners.get(random.nextInt(owners.size()));
            }
        };
    }

    private static Deadline soon() {
        return Deadline.after(Duration.ofSeconds(1));
    }
}
