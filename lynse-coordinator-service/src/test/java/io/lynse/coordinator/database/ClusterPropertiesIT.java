package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.metadata.Command;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** The format level and the limits of collection properties in the cluster metadata. */
class ClusterPropertiesIT extends TwoGroupTestBase {

    @Test
    void anOutdatedMemberBlocksPropertiesAndDefinitions() {
        cluster.b.reportFormatLevel(FormatLevel.CLUSTER_SETTINGS);
        awaitLevel(FakeCluster.SG1, FormatLevel.CLUSTER_SETTINGS);
        CatalogOperations catalog = cluster.backend.catalog();
        assertThatError(() ->
                        catalog.updateProperties(DOCS, Map.of("a", "1"), List.of(), deadline()))
                .isInstanceOf(LynseError.Unavailable.class);
        assertThatError(() -> create("new", "")).isInstanceOf(LynseError.Unavailable.class);
        assertThatError(() ->
                        cluster.authority.propose(
                                new Command.DefineCollection(
                                        new CollectionName("db", "new"), definition("")),
                                deadline()))
                .isInstanceOf(LynseError.Conflict.class);
        assertThat(catalog.properties(DOCS)).isEmpty();
        assertThat(catalog.listCollections("db")).hasSize(1);
    }

    @Test
    void thePropertiesOfAllCollectionsAreLimited() {
        upgradeMembers();
        String largest = "x".repeat(CollectionProperties.BYTES_MAX - 1);
        for (int i = 0; i < 32; i++) create("c" + i, largest);
        CatalogOperations catalog = cluster.backend.catalog();
        assertThatError(() -> create("extra", "")).isInstanceOf(LynseError.InvalidArgument.class);
        assertThatError(() ->
                        catalog.updateProperties(DOCS, Map.of("a", ""), List.of(), deadline()))
                .isInstanceOf(LynseError.InvalidArgument.class);
        catalog.updateProperties(
                new CollectionName("db", "c0"), Map.of(), List.of("k"), deadline());
        create("extra", largest);
    }

    private void create(String name, String value) {
        CollectionInfo _ =
                cluster.backend
                        .catalog()
                        .createCollection(
                                new CollectionName("db", name), definition(value), deadline());
    }

    private static CollectionDefinition definition(String value) {
        return new CollectionDefinition(
                UNSET_DIMENSION, HNSW, IndexParameters.NONE, List.of(), Map.of("k", value));
    }
}
