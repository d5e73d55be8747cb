package io.lynse.tests.simulation.reshard;

import io.lynse.coordinator.routing.GenerationWrite;
import io.lynse.coordinator.routing.RowPartition;
import io.lynse.coordinator.routing.WriteAttempts;
import io.lynse.coordinator.write.PartOutcome;
import io.lynse.coordinator.write.Resend;
import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.Ids;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * One write request on one coordinator. {@link GenerationWrite}, {@link WriteAttempts} and {@link
 * Resend} decide, as they do for {@code PartSender} and {@code PrimaryCalls}.
 */
final class ModelWrite {
    private static final long BACKOFF_MAX = 30 * World.MILLI;

    private final ModelCluster cluster;
    private final ReshardOracle oracle;
    private final ModelCoordinator process;
    private final Write write;
    private final Ids ids;
    private final long deadline;
    private final Runnable onFailed;

    ModelWrite(
            ModelCluster cluster,
            ReshardOracle oracle,
            ModelCoordinator process,
            Write write,
            Runnable onFailed) {
        this.cluster = cluster;
        this.oracle = oracle;
        this.process = process;
        this.write = write;
        this.onFailed = onFailed;
        ids = Ids.of(write.keys().stream().map(Key::id).toList());
        deadline = cluster.world.now() + cluster.random.between(10, 300) * World.MILLI;
    }

    void start(CollectionImage collection) {
        send(cluster.bug.firstGeneration(collection, write.keyed()), allRows());
    }

    private int[] allRows() {
        return IntStream.range(0, ids.size()).toArray();
    }

    private void send(GenerationWrite target, int[] rows) {
        List<RowPartition.Part> parts = RowPartition.of(target.collection(), ids, rows);
        var outcomes = new ArrayList<PartOutcome>();
        for (RowPartition.Part part : parts) {
            attempt(
                    target,
                    part,
                    WriteAttempts.FIRST,
                    error -> {
                        outcomes.add(new PartOutcome(part, error));
                        if (outcomes.size() == parts.size()) onOutcomes(target, outcomes);
                    });
        }
    }

    private void onOutcomes(GenerationWrite target, List<PartOutcome> outcomes) {
        Resend resend = cluster.bug.resend(outcomes, write.keyed());
        resend.finished().forEach(this::report);
        if (resend.finished().stream().anyMatch(outcome -> outcome.error() != null)) onFailed.run();
        if (resend.moved().isEmpty()) return;
        cluster.count(resend.finished().isEmpty() ? Count.WRITE_MOVED : Count.WRITE_MOVED_IN_PART);
        target.successor(process.image()).ifPresent(next -> send(next, resend.rows()));
    }

    private void report(PartOutcome outcome) {
        List<Key> keys = keysOf(outcome.part());
        if (outcome.error() == null) {
            oracle.onAcknowledged(write, keys);
        } else if (outcome.error() instanceof LynseError.KeyReused) {
            oracle.onKeyRejected(write);
        } else if (outcome.error() instanceof LynseError.Unavailable && !write.keyed()) {
            cluster.count(Count.WRITE_REFUSED);
            oracle.onRefused(write, keys);
        }
    }

    /** {@code then} receives null for a success, and Sealed if the part may move. */
    private void attempt(
            GenerationWrite target,
            RowPartition.Part part,
            WriteAttempts attempts,
            Consumer<@Nullable LynseError> then) {
        ClusterImage imageWhenSent = process.image();
        CollectionId generation = target.collection().id();
        if (cluster.bug.movesWithoutAttempt(target, attempts, imageWhenSent)) {
            then.accept(new LynseError.Sealed(generation));
            return;
        }
        ModelGroup group = cluster.group(part.group());
        cluster.network.call(
                process,
                group::isUp,
                () -> group.write(generation, write, keysOf(part), oracle),
                reply -> {
                    switch (reply) {
                        case Reply.Success<Boolean> _ -> then.accept(null);
                        case Reply.Timeout<Boolean> _ ->
                                retry(target, part, attempts.onUnknownOutcome(), then);
                        case Reply.Rejection<Boolean>(LynseError error) -> {
                            if (target.movesAfter(error, imageWhenSent)) {
                                if (attempts.mayBeAppended())
                                    cluster.count(Count.WRITE_MOVED_AFTER_TIMEOUT);
                                then.accept(new LynseError.Sealed(generation));
                            } else {
                                onRejected(target, part, attempts, error, then);
                            }
                        }
                    }
                });
    }

    private void onRejected(
            GenerationWrite target,
            RowPartition.Part part,
            WriteAttempts attempts,
            LynseError error,
            Consumer<@Nullable LynseError> then) {
        if (target.isDropped(error, process.image())) return;
        switch (attempts.onApplyFailed(error, Epoch.NONE)) {
            case WriteAttempts.Verdict.Retry(var next) -> retry(target, part, next, then);
            case WriteAttempts.Verdict.Failed(var failure) -> then.accept(failure);
        }
    }

    private void retry(
            GenerationWrite target,
            RowPartition.Part part,
            WriteAttempts attempts,
            Consumer<@Nullable LynseError> then) {
        if (cluster.world.now() < deadline) {
            // The long waits stand for pauses of the coordinator.
            long backoffMax = cluster.random.chance(0.1) ? 20 * BACKOFF_MAX : BACKOFF_MAX;
            process.schedule(
                    cluster.random.between(0, backoffMax),
                    () -> attempt(target, part, attempts, then));
        } else if (attempts.mayBeAppended()) {
            then.accept(attempts.deadlineError(part.group().value()));
        } else {
            then.accept(new LynseError.Unavailable("the deadline has passed", Duration.ZERO));
        }
    }

    private List<Key> keysOf(RowPartition.Part part) {
        return Arrays.stream(part.rows()).mapToObj(write.keys()::get).toList();
    }
}
