package io.lynse.tests.loki;

import io.lynse.testkit.process.Cluster;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;

import java.io.IOException;
import java.util.List;

/** Runs the contract on a coordinator of two shard groups. */
class LokiCoordinatorE2E extends LokiApiContract {
    @AutoClose private final Cluster cluster;

    LokiCoordinatorE2E() throws IOException {
        cluster =
                Cluster.builder("loki-coordinator")
                        .group("a")
                        .group("b")
                        .metadataOwners("a")
                        .build();
    }

    @BeforeAll
    void startAndPushEntries() throws IOException {
        cluster.start().awaitServing();
        load(List.of(cluster.api()), 300, 40, 2);
    }
}
