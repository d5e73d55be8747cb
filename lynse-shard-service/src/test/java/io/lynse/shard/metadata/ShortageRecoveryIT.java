package io.lynse.shard.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.inprocess.InProcessChannelBuilder;
import io.lynse.model.cluster.NodeId;
import io.lynse.task.PeriodicTask;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.ReadImageRequest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

class ShortageRecoveryIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"Too many open files", "No space left on device"})
    void anOwnerLeadsAgainAfterAShortageButReportsOtherLogFailures(String error)
            throws IOException {
        var shortage = new ShortageRecovery(() -> false);
        var group = new UUID(1, 1);
        try (var owner =
                MetadataOwner.start(
                        directory,
                        new NodeId("a"),
                        new OwnerSettings(Duration.ofMillis(50), 50),
                        address -> InProcessChannelBuilder.forName(address).build(),
                        shortage)) {
            owner.join(
                    group,
                    List.of(Owner.newBuilder().setNodeId("a").setAddress("127.0.0.1:1").build()));
            awaitRead(owner);
            long term = owner.describe().getTerm();

            // The first reopening fails too, because Ratis cannot delete its temporary file.
            Path obstacle =
                    Files.createDirectories(
                            directory.resolve(group + "/current/raft-meta.tmp/child"));
            shortage.onLogFailed(new IOException(error));
            await().atMost(TIMEOUT)
                    .until(() ->
                            PeriodicTask.failures().stream()
                                    .anyMatch(each -> each.task().equals("metadata-recovery")));
            assertThat(owner.describe().getGroupId()).isEqualTo(group.toString());

            Files.delete(obstacle);

            awaitRead(owner);
            assertThat(owner.describe().getTerm()).isGreaterThan(term);
            assertThat(owner.hasFailed()).isFalse();

            shortage.onLogFailed(new IOException("Input/output error"));
            assertThat(owner.hasFailed()).isTrue();
        }
    }

    @Test
    void aFailedLogIsReportedUntilTheDiskHasSpace() {
        var shortage = new ShortageRecovery(List.of(true, false).iterator()::next);
        var full = new IOException("No space left on device");
        shortage.onLogFailed(full);
        shortage.onLogFailed(new IOException("Log already failed"));

        assertThatThrownBy(() -> shortage.shouldReopen(() -> true)).hasCause(full);
        assertThat(shortage.needsRestart()).isFalse();
        assertThat(shortage.shouldReopen(() -> true)).isTrue();
    }

    @Test
    void onlyAGroupWithoutALeaderIsReopenedWhenAShortageEnds() {
        var exhausted = List.of(true, false, true, false, false).iterator();
        var shortage = new ShortageRecovery(exhausted::next);

        assertThat(List.of(false, true, false, false, false))
                .map(hasLeader -> shortage.shouldReopen(() -> hasLeader))
                .containsExactly(false, false, false, true, false);
    }

    private static void awaitRead(MetadataOwner owner) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> owner.read(ReadImageRequest.getDefaultInstance()).join());
    }
}
