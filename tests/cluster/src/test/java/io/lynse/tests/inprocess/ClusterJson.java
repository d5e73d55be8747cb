package io.lynse.tests.inprocess;

import io.lynse.testkit.http.Api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Writes the {@code cluster.json} of a cluster without replicas. */
public final class ClusterJson {

    private ClusterJson() {}

    /**
     * Makes the nodes the groups {@code sg0}, {@code sg1} and so on. The first node is the metadata
     * owner.
     */
    public static Path write(Path directory, List<String> nodeUris) throws IOException {
        var groups =
                IntStream.range(0, nodeUris.size())
                        .mapToObj(i ->
                                Map.of(
                                        "name",
                                        "sg" + i,
                                        "primary",
                                        nodeUris.get(i),
                                        "replicas",
                                        List.of()))
                        .toList();
        return Files.writeString(
                directory.resolve("cluster.json"),
                Api.JSON.writeValueAsString(
                        Map.of("shard_groups", groups, "metadata_owners", nodeUris.subList(0, 1))));
    }
}
