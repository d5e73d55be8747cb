package io.lynse.tests.linearizability;

import io.lynse.metadata.LeaseImage;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Generates a history for an object that executes each call atomically, so the history is
 * linearizable by construction. It depends only on the seed.
 */
final class SimulatedHistory {

    static final MetadataState INITIAL =
            new MetadataState(
                    new ControlState(LeaseImage.NONE, new TreeSet<>(), new TreeMap<>(), 4),
                    Map.of(1L, new Counter(0, 0), 2L, new Counter(0, 0), 3L, new Counter(0, 4)));

    private static final int DELAY_MAX = 50;
    private static final int UNKNOWN_CALL_DELAY_MAX = 2_000;

    private record Event(long time, Runnable action) {}

    private final Random random;
    private final double unknownFraction;
    private final MetadataModel model = new MetadataModel(INITIAL);
    private final PriorityQueue<Event> events =
            new PriorityQueue<>((a, b) -> Long.compare(a.time(), b.time()));
    private final List<HistoryOperation<Call, CallResult>> operations = new ArrayList<>();
    private MetadataState state = INITIAL;
    private int invokedCalls;

    private SimulatedHistory(long seed, double unknownFraction) {
        this.random = new Random(seed);
        this.unknownFraction = unknownFraction;
    }

    /**
     * Generates a history.
     *
     * @param unknownFraction the fraction of calls with an unknown outcome; half of them take
     *     effect, some much later
     */
    static CallHistory of(long seed, int clients, int calls, double unknownFraction) {
        var simulation = new SimulatedHistory(seed, unknownFraction);
        for (int client = 0; client < clients; client++) {
            int number = client;
            var generator =
                    new CallGenerator(client, new Random(simulation.random.nextLong()), INITIAL);
            simulation.schedule(client, () -> simulation.invoke(number, generator, number, calls));
        }
        while (!simulation.events.isEmpty()) simulation.events.remove().action().run();
        return new CallHistory(INITIAL, simulation.operations);
    }

    private void schedule(long time, Runnable action) {
        events.add(new Event(time, action));
    }

    private void invoke(int client, CallGenerator generator, long now, int calls) {
        if (invokedCalls++ >= calls) return;
        Call call = generator.next();
        long effect = now + 1 + random.nextInt(DELAY_MAX);
        long returned = effect + 1 + random.nextInt(DELAY_MAX);
        if (random.nextDouble() < unknownFraction) {
            operations.add(HistoryOperation.unknown(client, call, now));
            if (random.nextBoolean()) {
                schedule(
                        now + 1 + random.nextInt(UNKNOWN_CALL_DELAY_MAX),
                        () -> state = model.apply(state, call).next());
            }
        } else {
            schedule(
                    effect,
                    () -> {
                        Model.Step<MetadataState, CallResult> step = model.apply(state, call);
                        state = step.next();
                        operations.add(
                                HistoryOperation.completed(
                                        client, call, now, step.result(), returned));
                        schedule(returned, () -> generator.observe(step.result()));
                    });
        }
        long nextCallTime = returned + 1 + random.nextInt(DELAY_MAX);
        schedule(nextCallTime, () -> invoke(client, generator, nextCallTime, calls));
    }
}
