package io.lynse.tests.linearizability;

import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;
import io.lynse.tests.linearizability.CallResult.Changed;
import io.lynse.tests.linearizability.CallResult.Observed;

import java.util.List;
import java.util.Random;

/**
 * Generates one client's calls from a seed and from the results so far. The client's knowledge is
 * often stale when it acts, like that of a paused coordinator, and such calls must be rejected.
 */
final class CallGenerator {

    /**
     * Large enough that sums of block sizes are practically unique, so an id reveals which
     * allocations preceded it.
     */
    private static final int BLOCK_MAX = 1 << 20;

    private static final int NAMES = 2;
    private static final int DIMENSIONS = 3;

    private final Random random;
    private final LeaseImage.Holder self;
    private MetadataState known;

    CallGenerator(int client, Random random, MetadataState known) {
        this.random = random;
        this.self = new LeaseImage.Holder("client-" + client, "1");
        this.known = known;
    }

    Call next() {
        int percent = random.nextInt(100);
        if (percent < 30) return new Call.Read();
        if (percent < 55) return Call.propose(allocationCommand());
        if (percent < 60) {
            return Call.propose(
                    new Command.FixDimension(randomCollection(), 1 + random.nextInt(DIMENSIONS)));
        }
        if (percent < 72) return Call.propose(leaseCommand());
        return Call.propose(
                new Command.UnderLease(known.control().lease().epoch(), schemaCommand()));
    }

    void observe(CallResult result) {
        switch (result) {
            case Observed(MetadataState state) -> known = state;
            case Changed(LeaseImage lease) -> known = known.with(known.control().with(lease));
            default -> {}
        }
    }

    private CollectionId randomCollection() {
        List<Long> ids = known.counters().keySet().stream().sorted().toList();
        return new CollectionId(ids.get(random.nextInt(ids.size())));
    }

    private Command allocationCommand() {
        CollectionId id = randomCollection();
        long atLeast =
                random.nextInt(4) == 0
                        ? known.counter(id.value()).nextId() + random.nextInt(BLOCK_MAX)
                        : 0;
        return new Command.AllocateIds(id, 1 + random.nextInt(BLOCK_MAX), atLeast);
    }

    private Command leaseCommand() {
        LeaseImage seen = known.control().lease();
        if (!self.equals(seen.holder()) || random.nextInt(4) == 0) {
            return new Command.AcquireLease(self, seen.epoch(), seen.renewals());
        }
        return random.nextInt(4) == 0
                ? new Command.ReleaseLease(self, seen.epoch())
                : new Command.RenewLease(self, seen.epoch());
    }

    private Command schemaCommand() {
        String database = "db" + random.nextInt(NAMES);
        var collection = new CollectionName(database, "docs" + random.nextInt(NAMES));
        return switch (random.nextInt(6)) {
            case 0, 1 -> new Command.CreateDatabase(database);
            case 2 -> new Command.DropDatabase(database);
            case 3, 4 ->
                    new Command.DeclareCollection(
                            collection, new CollectionSpec(4, ElementType.FLOAT32, null), null);
            default -> new Command.DropCollection(collection);
        };
    }
}
