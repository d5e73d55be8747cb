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
                    row("a restore without later writes", "a", A, restored("b", "a", 20, false)),
                    row(
                            "a drill or a successor with writes",
                            "ba",
                            A,
                            restored("b", "a", 20, true)),
                    row("the source has uploaded last", "ab", A, restored("b", "a", 5, true)),
                    row(
                            "a drill of a successor",
                            "ba",
                            A,
                            restored("b", "a", 20, true),
                            restored("c", "b", 30, false)),
                    row(
                            "the source's objects were deleted",
                            "ca",
                            A,
                            restored("c", "b", 30, false)));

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

    private static StoredCluster restored(
            String id, String source, long lastUpload, boolean diverged) {
        return new StoredCluster(
                id,
                Instant.ofEpochSecond(lastUpload),
                new ClusterOrigin(
                        source, "latest", Instant.ofEpochSecond(lastUpload - 1), diverged));
    }
}
