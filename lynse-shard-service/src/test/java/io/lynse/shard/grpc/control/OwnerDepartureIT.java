package io.lynse.shard.grpc.control;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

class OwnerDepartureIT {

    /** Restarts all owners at once, as Kubernetes does when it updates all shard groups. */
    @Test
    void onlyOneOwnerStopsAtATime(@TempDir Path directory) throws Exception {
        var down = new AtomicInteger();
        try (var cluster = new OwnerCluster(directory);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<OwnerCluster.Node> nodes = cluster.form("a", "b", "c");
            OwnerCluster.leader(nodes);
            var restarts = new ArrayList<Future<?>>();
            for (OwnerCluster.Node node : nodes) {
                restarts.add(
                        threads.submit(() -> {
                            node.awaitTurnToLeave();
                            assertThat(down.incrementAndGet())
                                    .as("owners that are down")
                                    .isEqualTo(1);
                            node.stop();
                            down.decrementAndGet(); // the next owner waits until this
                            // one has restarted
                            node.start();
                            return null;
                        }));
            }
            for (Future<?> restart : restarts) restart.get();
        }
    }
}
