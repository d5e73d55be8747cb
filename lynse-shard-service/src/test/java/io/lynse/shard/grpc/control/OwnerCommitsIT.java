package io.lynse.shard.grpc.control;

import static org.awaitility.Awaitility.await;

import io.lynse.metadata.Command;
import io.lynse.shard.metadata.OwnerSettings;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Raft followers must learn of a commit immediately. Otherwise a promotion takes a quarter of a
 * second longer when the coordinator watches a follower.
 */
class OwnerCommitsIT {

    private static final OwnerSettings ONE_HEARTBEAT_A_SECOND =
            new OwnerSettings(Duration.ofSeconds(2), 10_000);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** More than the number of heartbeats before the test times out. */
    private static final int COMMITS = 80;

    @Test
    void followersLearnOfCommitWithoutHeartbeat(@TempDir Path directory) throws Exception {
        try (var cluster = new OwnerCluster(directory, ONE_HEARTBEAT_A_SECOND)) {
            var nodes = cluster.form("a", "b", "c");
            var committed = new AtomicInteger();
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .until(
                            () -> {
                                boolean allApplied =
                                        nodes.stream()
                                                .map(OwnerCluster.Node::readLocal)
                                                .allMatch(image ->
                                                        image != null
                                                                && image.databases().size()
                                                                        == committed.get());
                                if (allApplied) {
                                    nodes.getFirst()
                                            .propose(
                                                    new Command.CreateDatabase(
                                                            "db" + committed.incrementAndGet()));
                                }
                                return committed.get();
                            },
                            count -> count == COMMITS);
        }
    }
}
