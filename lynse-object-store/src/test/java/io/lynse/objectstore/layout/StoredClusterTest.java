package io.lynse.objectstore.layout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.objectstore.layout.StoredCluster.ClusterOrigin;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.Instant;
import java.util.List;

class StoredClusterTest {
    // The last upload of the original cluster "a" was at time 10.
    private static final StoredCluster A = original("a", 10);

    static final List<Arguments> TABLE =
            List.of(
                    row("one cluster", "a", A),
                    row("unrelated clusters", "ba", A, original("b", 20)),
                    row("a successor", "b", A, restored("b", "a", 11, 20)),
                    row("a restore within the same second", "b", A, restored("b", "a", 10, 20)),
                    row("the source keeps running", "ba", A, restored("b", "a", 5, 20)),
                    row("a chain", "c", A, restored("b", "a", 11, 20), restored("c", "b", 21, 30)),
                    row(
                            "a second restore",
                            "c",
                            A,
                            restored("b", "a", 11, 20),
                            restored("c", "a", 21, 30)),
                    row("another cluster's successor", "ca", A, restored("c", "b", 21, 30)));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void findsTheCurrentClusters(String when, String expected, List<StoredCluster> clusters) {
        assertThat(StoredCluster.current(clusters))
                .extracting(StoredCluster::cluster)
                .containsExactly(expected.split(""));
    }

    private static Arguments row(String when, String expected, StoredCluster... clusters) {
        return arguments(when, expected, List.of(clusters));
    }

    private static StoredCluster original(String id, long lastUpload) {
        return new StoredCluster(id, Instant.ofEpochSecond(lastUpload), null);
    }

    private static StoredCluster restored(String id, String source, long at, long lastUpload) {
        return new StoredCluster(
                id,
                Instant.ofEpochSecond(lastUpload),
                new ClusterOrigin(source, Instant.ofEpochSecond(at)));
    }
}
