package io.lynse.tests.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Durability;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;
import io.lynse.tests.linearizability.Checker.Verdict;
import io.lynse.tests.linearizability.HistoryOperation.Outcome;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;

class CheckerTest {

    private static final int CLIENTS = 6;
    private static final int CALLS = 300;
    private static final int HISTORIES = 20;

    @Test
    void acceptsValidHistory() {
        for (long seed = 1; seed <= HISTORIES; seed++) {
            CallHistory history = SimulatedHistory.of(seed, CLIENTS, CALLS, 0);
            assertThat(history.operations()).hasSizeGreaterThanOrEqualTo(CALLS);
            assertThat(history.check())
                    .as("seed %d", seed)
                    .isInstanceOf(Verdict.Linearizable.class);
        }
    }

    @Test
    void acceptsValidHistoryWithUnknownOutcomes() {
        int unknown = 0;
        for (long seed = 1; seed <= HISTORIES; seed++) {
            CallHistory history = SimulatedHistory.of(seed, CLIENTS, CALLS, 0.05);
            unknown +=
                    (int)
                            history.operations().stream()
                                    .filter(operation ->
                                            operation.outcome() instanceof Outcome.Unknown)
                                    .count();
            assertThat(history.check())
                    .as("seed %d", seed)
                    .isInstanceOf(Verdict.Linearizable.class);
        }
        assertThat(unknown).isGreaterThan(10 * HISTORIES);
    }

    @ParameterizedTest
    @EnumSource
    void detectsMutatedResult(Mutation mutation) {
        for (long seed = 1; seed <= HISTORIES; seed++) {
            CallHistory history =
                    SimulatedHistory.of(seed, CLIENTS, CALLS, seed % 2 == 0 ? 0 : 0.1);
            Optional<List<HistoryOperation<Call, CallResult>>> mutated =
                    mutation.apply(history, new Random(seed));
            assertThat(mutated).as("the mutation applies, seed %d", seed).isPresent();
            assertThat(new CallHistory(history.initial(), mutated.orElseThrow()).check())
                    .as("seed %d", seed)
                    .isInstanceOf(Verdict.Violation.class);
        }
    }

    /**
     * A client retries a call with an unknown outcome. The first attempt may be the one that
     * acquired the lease.
     */
    @Test
    void skipsMutationThatAnUnknownCallCouldExplain() {
        var holder = new LeaseImage.Holder("client", "1");
        Call acquire = Call.propose(new Command.AcquireLease(holder, LeaseEpoch.NONE, 0));
        MetadataState before = SimulatedHistory.INITIAL;
        MetadataState after =
                before.with(
                        before.control().with(new LeaseImage(LeaseEpoch.NONE.next(), holder, 0)));
        var completed =
                List.of(
                        HistoryOperation.<Call, CallResult>completed(
                                0, acquire, 2, new CallResult.Changed(after.control().lease()), 3),
                        HistoryOperation.<Call, CallResult>completed(
                                0, new Call.Read(), 4, new CallResult.Observed(after), 5));
        assertThat(
                        Mutation.APPLIED_BUT_REJECTED.apply(
                                new CallHistory(before, completed), new Random(1)))
                .isPresent();
        var withUnknown = new ArrayList<>(completed);
        withUnknown.add(HistoryOperation.unknown(0, acquire, 1));
        assertThat(
                        Mutation.APPLIED_BUT_REJECTED.apply(
                                new CallHistory(before, withUnknown), new Random(1)))
                .isEmpty();
    }

    @Test
    void detectsTornRead() {
        for (long seed = 1; seed <= HISTORIES; seed++) {
            CallHistory history = SimulatedHistory.of(seed, CLIENTS, CALLS, 0);
            assertThat(history.tornReads()).isEmpty();
            MetadataState last = history.initial();
            for (HistoryOperation<Call, CallResult> operation : history.operations()) {
                if (operation.outcome()
                        instanceof
                        Outcome.Completed<CallResult>(
                                CallResult.Observed(MetadataState state),
                                _)) {
                    last = state;
                }
            }
            var torn = new ArrayList<>(history.operations());
            torn.add(
                    HistoryOperation.completed(
                            0,
                            new Call.Read(),
                            0,
                            new CallResult.Observed(last.with(SimulatedHistory.INITIAL.control())),
                            Long.MAX_VALUE));
            assertThat(new CallHistory(history.initial(), torn).tornReads())
                    .as("seed %d", seed)
                    .isPresent();
        }
    }

    /** Compares the checker with a brute-force search, on short histories with random results. */
    @Test
    void agreesWithBruteForce() {
        var before = new Counter(0, 0);
        int good = 0;
        int all = 5_000;
        for (long seed = 0; seed < all; seed++) {
            List<HistoryOperation<Call, CallResult>> history = shortRandomHistory(new Random(seed));
            boolean expected = someOrderFits(before, history, new boolean[history.size()]);
            Verdict<Call, CallResult> verdict = Checker.check(new CounterModel(before), history);
            assertThat(verdict instanceof Verdict.Linearizable)
                    .as("seed %d: %s", seed, history)
                    .isEqualTo(expected);
            if (expected) good++;
        }
        assertThat(good).isBetween(all / 10, all - all / 10);
    }

    private static List<HistoryOperation<Call, CallResult>> shortRandomHistory(Random random) {
        var calls = new ArrayList<HistoryOperation<Call, CallResult>>();
        int count = 2 + random.nextInt(4);
        for (int i = 0; i < count; i++) {
            long invoked = random.nextInt(20);
            long returned = invoked + 1 + random.nextInt(15);
            boolean read = random.nextInt(3) == 0;
            Call call =
                    read
                            ? new Call.Read()
                            : Call.propose(new Command.AllocateIds(new CollectionId(1), 1, 0));
            int value = random.nextInt(3);
            if (random.nextInt(4) == 0) {
                calls.add(HistoryOperation.unknown(i, call, invoked));
            } else {
                calls.add(
                        HistoryOperation.completed(
                                i,
                                call,
                                invoked,
                                read
                                        ? new CallResult.Observed(new Counter(value, 0))
                                        : new CallResult.Changed((long) value),
                                returned));
            }
        }
        return calls;
    }

    private static boolean someOrderFits(
            Counter state, List<HistoryOperation<Call, CallResult>> history, boolean[] placed) {
        boolean done = true;
        for (int next = 0; next < placed.length; next++) {
            HistoryOperation<Call, CallResult> operation = history.get(next);
            if (placed[next]) continue;
            if (operation.outcome() instanceof Outcome.Completed) done = false;
            if (mustWait(next, history, placed)) continue;
            Model.Step<Counter, CallResult> step =
                    new CounterModel(state).apply(state, operation.call());
            if (operation.outcome() instanceof Outcome.Completed<CallResult>(CallResult result, _)
                    && !result.equals(step.result())) {
                continue;
            }
            boolean[] more = Arrays.copyOf(placed, placed.length);
            more[next] = true;
            if (someOrderFits(step.next(), history, more)) return true;
        }
        return done;
    }

    private static boolean mustWait(
            int next, List<HistoryOperation<Call, CallResult>> history, boolean[] placed) {
        for (int other = 0; other < placed.length; other++) {
            if (!placed[other] && history.get(other).precedes(history.get(next))) return true;
        }
        return false;
    }

    /**
     * The models are written independently of the production code. This test checks that the two
     * agree.
     */
    @Test
    void modelsAgreeWithProductionMetadata() {
        for (long seed = 1; seed <= HISTORIES; seed++) {
            ClusterImage image = withCounters();
            MetadataState state = MetadataState.of(image);
            var generators =
                    List.of(
                            new CallGenerator(1, new Random(seed), state),
                            new CallGenerator(2, new Random(-seed), state));
            for (int i = 0; i < CALLS; i++) {
                CallGenerator generator = generators.get(i % 2);
                Call call = generator.next();
                Model.Step<MetadataState, CallResult> step =
                        new MetadataModel(state).apply(state, call);
                state = step.next();
                if (call instanceof Call.Propose(Command command)) {
                    switch (Decision.decide(image, command)) {
                        case Decision.Rejected _ ->
                                assertThat(step.result())
                                        .as("%s", command)
                                        .isEqualTo(CallResult.REJECTED);
                        case Decision.Accepted(var records) -> {
                            assertThat(step.result())
                                    .as("%s", command)
                                    .isEqualTo(MetadataState.resultOf(records));
                            for (MetadataRecord record : records) image = image.apply(record);
                        }
                    }
                }
                assertThat(state).as("%s", call).isEqualTo(MetadataState.of(image));
                generator.observe(step.result());
            }
        }
    }

    private static ClusterImage withCounters() {
        ClusterImage image =
                ClusterImage.initial(
                        "cluster",
                        8,
                        Durability.DEFAULT,
                        List.of(
                                new ShardGroupImage(
                                        new ShardGroupId("sg0"),
                                        new MemberImage("http://a:1", new NodeId("a")),
                                        new Epoch(1),
                                        1,
                                        List.of())));
        for (Command command : commands()) {
            if (!(Decision.decide(image, command) instanceof Decision.Accepted(var records))) {
                throw new AssertionError(command);
            }
            for (MetadataRecord record : records) image = image.apply(record);
        }
        return image;
    }

    private static List<Command> commands() {
        var commands =
                new ArrayList<Command>(
                        List.of(new Command.CreateDatabase(MetadataState.COUNTERS_DATABASE)));
        for (int i = 0; i < 3; i++) {
            commands.add(
                    new Command.DeclareCollection(
                            new CollectionName(MetadataState.COUNTERS_DATABASE, "c" + i),
                            new CollectionSpec(0, ElementType.FLOAT32, null),
                            null));
        }
        return commands;
    }
}
