package io.lynse.tests.simulation.reshard;

import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Carries calls and their responses. It can lose, duplicate and delay both. */
final class ModelNetwork {
    private static final long TIMEOUT = 20 * World.MILLI;

    /** A delayed message can outlast a whole resharding. */
    static final long DELAY_MAX = 1_000 * World.MILLI;

    private final World world;
    private final RandomSource random;
    private double loss;
    private double delay;

    ModelNetwork(World world) {
        this.world = world;
        random = world.randomSource("network");
    }

    void setUnreliability(double loss, double delay) {
        this.loss = loss;
        this.delay = delay;
    }

    /** Calls a server that runs {@code work} on arrival, unless it is down. */
    <T> void call(
            ModelCoordinator caller,
            BooleanSupplier isUp,
            Supplier<Reply<T>> work,
            Consumer<Reply<T>> then) {
        boolean[] finished = {false};
        Consumer<Reply<T>> finish =
                reply -> {
                    if (finished[0]) return;
                    finished[0] = true;
                    caller.run(() -> then.accept(reply));
                };
        send(() -> {
            if (!isUp.getAsBoolean()) return;
            Reply<T> reply = work.get();
            send(() -> finish.accept(reply));
        });
        world.schedule(TIMEOUT, () -> finish.accept(new Reply.Timeout<>()));
    }

    /** Like {@link #call}, but the request may also arrive a second time. */
    <T> void callAtLeastOnce(
            ModelCoordinator caller,
            BooleanSupplier isUp,
            Supplier<Reply<T>> work,
            Consumer<Reply<T>> then) {
        call(caller, isUp, work, then);
        if (random.chance(delay))
            world.schedule(longDelay(), () -> call(caller, isUp, work, _ -> {}));
    }

    private void send(Runnable arrive) {
        if (random.chance(loss)) return;
        world.schedule(
                random.chance(delay) ? longDelay() : random.between(0, 2 * World.MILLI), arrive);
    }

    private long longDelay() {
        return random.between(0, DELAY_MAX >> random.below(5));
    }
}
