package io.lynse.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.tests.upgrade.ContinuousLoad.Operation;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Adds what release 0.7.0 stores in the format versions 19 to 22: small collections, and {@link
 * Release070Formats}. The cluster has that release's default number of shard groups, which must
 * never change.
 */
final class Release070Features implements AddedFeatures {
    private static final int DEFAULT_GROUPS = 12;
    private static final int SMALL_COLLECTIONS = 8;

    private final EqualCluster cluster;
    private final Release070Formats formats;
    private final List<NumberedRows> small;

    Release070Features(EqualCluster cluster, RoundRobin client, Release070Formats formats) {
        this.cluster = cluster;
        this.formats = formats;
        small =
                IntStream.range(0, SMALL_COLLECTIONS)
                        .mapToObj(i -> new NumberedRows(client, "small-" + i, "FLAT-L2"))
                        .toList();
    }

    @Override
    public void create() throws IOException {
        for (NumberedRows rows : small) rows.create(cluster.node(0).api(), 10);
        formats.write();
    }

    @Override
    public boolean hasIdleStreams() {
        return true;
    }

    @Override
    public void continueAfterRestart() throws IOException {
        for (NumberedRows rows : small) rows.add(1);
        verifyAll();
    }

    @Override
    public List<Operation> backupChecks() {
        var checks = new ArrayList<Operation>();
        checks.add(formats.currentContents());
        checks.add(this::verifyGroups);
        for (NumberedRows rows : small) {
            int count = rows.count();
            checks.add(() -> rows.verifyFirst(count));
        }
        return checks;
    }

    @Override
    public void verifyAll() throws IOException {
        for (NumberedRows rows : small) rows.verifyRows();
        formats.currentContents().run();
        verifyGroups();
    }

    private void verifyGroups() throws IOException {
        Node node = cluster.nodes().getLast();
        assertThat(node.api().clusterInfo().required("shard_groups")).hasSize(DEFAULT_GROUPS);
    }
}
