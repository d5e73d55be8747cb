package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.row.ElementType;
import io.lynse.model.version.FormatLevel;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** Checks that an older member never receives a name that it cannot decode. */
class UnicodeNamesIT extends TwoGroupTestBase {
    @Test
    void unicodeNamesWaitForEveryMember() {
        CatalogOperations catalog = cluster.backend.catalog();
        var name = new CollectionName("db", "Company Docs");
        var definition =
                new CollectionDefinition(
                        new CollectionSpec(2, ElementType.FLOAT32, null),
                        HNSW,
                        IndexParameters.NONE,
                        List.of(),
                        Map.of());
        cluster.a.reportFormatLevel(FormatLevel.LOG_LIFECYCLE);
        cluster.b.reportFormatLevel(FormatLevel.LOG_LIFECYCLE);
        awaitLevel(FakeCluster.SG0, FormatLevel.LOG_LIFECYCLE);
        awaitLevel(FakeCluster.SG1, FormatLevel.LOG_LIFECYCLE);

        for (ThrowingCallable change :
                List.<ThrowingCallable>of(
                        () -> catalog.openCollection(name, UNSET_DIMENSION, false, deadline()),
                        () -> catalog.openCollection(name, UNSET_DIMENSION, true, deadline()),
                        () -> catalog.createCollection(name, definition, deadline()),
                        () -> change(new AliasAction.Create("文档", "docs")),
                        () -> change(new AliasAction.Delete("文档")))) {
            assertThatError(change)
                    .isInstanceOfSatisfying(
                            LynseError.Unavailable.class,
                            error -> assertThat(error.message()).contains("upgrade that node"));
        }

        assertThat(catalog.collectionExists(name)).isFalse();
        change(new AliasAction.Create("live", "docs"));
        assertThat(catalog.listAliases("db")).containsOnlyKeys("live");
    }

    private void change(AliasAction action) {
        cluster.backend.catalog().changeAliases(new AliasChange("db", List.of(action)), deadline());
    }
}
