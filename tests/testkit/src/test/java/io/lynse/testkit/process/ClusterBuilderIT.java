package io.lynse.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.testkit.http.Api;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

class ClusterBuilderIT {

    @TempDir Path folder;

    @Test
    void describesGroupsAndOwnersAndAssignsAddressesInNodeOrder() throws IOException {
        Cluster cluster =
                builder()
                        .group("a", "b")
                        .singleNodeGroups(1)
                        .metadataOwners("owner", "a")
                        .coordinators("c1", "c2")
                        .build();

        assertThat(cluster.nodes())
                .extracting(Node::name)
                .containsExactly("a", "b", "sg1", "owner", "c1", "c2");
        assertThat(cluster.nodes()).extracting(Node::port).containsExactly(1, 2, 3, 4, 5, 6);
        assertThat(config())
                .isEqualTo(
                        Api.JSON.readTree(
                                """
                                {"shard_groups": [
                                   {"name": "sg0", "primary": "http://127.0.0.1:1", "replicas": ["http://127.0.0.1:2"]},
                                   {"name": "sg1", "primary": "http://127.0.0.1:3", "replicas": []}],
                                 "metadata_owners": ["http://127.0.0.1:4", "http://127.0.0.1:1"]}\
                                """));
    }

    @Test
    void writesHttpsAddressesAndOmitsOwnersThatAreNotSet() throws IOException {
        builder().group("a").https().build();

        assertThat(config())
                .isEqualTo(
                        Api.JSON.readTree(
                                """
                                {"shard_groups": [{"name": "sg0", "primary": "https://127.0.0.1:1", "replicas": []}]}\
                                """));
    }

    @Test
    void rejectsACustomizationOfAnUnknownNode() {
        assertThatThrownBy(() -> builder().group("a").customize(List.of("b"), node -> node).build())
                .hasMessageContaining("no node b");
    }

    private ClusterBuilder builder() {
        return Cluster.builder(folder)
                .places(count ->
                        IntStream.rangeClosed(1, count).mapToObj(Node.Address::loopback).toList());
    }

    private JsonNode config() {
        return Api.JSON.readTree(folder.resolve("cluster.json"));
    }
}
