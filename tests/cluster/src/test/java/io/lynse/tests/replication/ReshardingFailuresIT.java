package io.lynse.tests.replication;

import static io.lynse.tests.replication.ManualCluster.TIMEOUT;
import static io.lynse.tests.replication.ManualCluster.deadline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.collection.SwitchGate;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.reshard.GenerationCalls;
import io.lynse.coordinator.reshard.GenerationPart;
import io.lynse.coordinator.reshard.GroupGenerations;
import io.lynse.coordinator.reshard.ReshardingLoop;
import io.lynse.coordinator.reshard.StepExecutor;
import io.lynse.coordinator.upload.ImageUploader;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Resharding;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.RowId;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.v1.WriteReply;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Tests that a resharding from three shards to two notices and reports its failures. */
class ReshardingFailuresIT {
    private static final CollectionName NAME = new CollectionName("db", "docs");

    @TempDir Path directory;

    private final AtomicInteger attempts = new AtomicInteger();
    private ManualCluster cluster;
    private CollectionImage collection;
    private Resharding resharding;

    @BeforeEach
    void start() {
        cluster = new ManualCluster(directory, 3);
        cluster.leader.backend().catalog().createDatabase("db", false, deadline());
        var spec = new CollectionSpec(2, ElementType.FLOAT32, null, 3);
        cluster.leader.backend().catalog().openCollection(NAME, spec, false, deadline());
        var _ = new ManualResharding(cluster, NAME, 2);
        collection = Objects.requireNonNull(cluster.image().collection(NAME));
        resharding = collection.requireResharding();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void entryWithoutAResponseFailsBeforeTheDeadlineOfItsStep() {
        GenerationPart part = GenerationPart.of(resharding.source()).getFirst();
        alwaysRespond(part.group(), null);
        var calls =
                new GroupGenerations(cluster.coordinator(TIMEOUT).groups(), Duration.ofSeconds(1));
        var sealed = new CollectionAccess(CollectionAccess.Mode.SEALED, resharding.version());
        Deadline step = deadline();

        LynseException failed =
                catchThrowableOfType(
                        LynseException.class, () -> calls.setAccess(part, sealed, step));

        assertThat(failed).isNotNull();
        assertThat(step.passed()).isFalse();
    }

    @Test
    void failedCopyStartsNoFurtherTransfers() {
        var error = new LynseError.Internal("scripted");
        WriteReply refusal = WriteReply.newBuilder().setRefused(ErrorWire.detail(error)).build();
        resharding.target().table().groups().forEach(group -> alwaysRespond(group, refusal));
        var calls = new GroupGenerations(cluster.coordinator(TIMEOUT).groups());
        List<RowId> keys = IntStream.range(0, 200).mapToObj(key -> RowId.of("key" + key)).toList();

        LynseException failed =
                catchThrowableOfType(
                        LynseException.class,
                        () ->
                                calls.copy(
                                        collection.in(resharding.source()),
                                        collection.in(resharding.target()),
                                        KeyKind.BLOBS,
                                        keys,
                                        resharding.version(),
                                        deadline()));

        assertThat(failed.error()).isInstanceOf(LynseError.Internal.class);
        // There are six transfers, and two of them run at once.
        assertThat(attempts.get()).isBetween(1, 2);
    }

    @Test
    void unexpectedErrorCountsAsAFailedRun() {
        var broken =
                (GenerationCalls)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {GenerationCalls.class},
                                (_, _, _) -> {
                                    throw new IllegalStateException("scripted");
                                });
        var metadata = cluster.leader.metadata();
        var leadership = new ManualCluster.AlwaysLeader();
        var images =
                new ImageUploader(
                        ConfiguredStore.NONE,
                        metadata,
                        leadership,
                        () -> {
                            throw new AssertionError("nothing is uploaded");
                        });
        var executor =
                new StepExecutor(
                        new LeaderCommands(metadata, leadership),
                        cluster.leader.groups(),
                        broken,
                        images);
        try (var loop = new ReshardingLoop(metadata, leadership, executor, new SwitchGate())) {
            loop.start();
            await().atMost(TIMEOUT)
                    .until(() -> loop.status(collection.origin()).orElseThrow().failures() > 0);
            assertThat(loop.status(collection.origin()).orElseThrow().lastError()).isNotEmpty();
        }
    }

    /** Replaces the response to every write to a group. Null breaks the connection. */
    private void alwaysRespond(ShardGroupId group, @Nullable WriteReply reply) {
        for (int i = 0; i < 10_000; i++) {
            cluster.writes.onNext(
                    group,
                    _ -> {
                        attempts.incrementAndGet();
                        return reply;
                    });
        }
    }
}
