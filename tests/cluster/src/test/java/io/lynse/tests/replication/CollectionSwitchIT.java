package io.lynse.tests.replication;

import static io.lynse.tests.replication.ManualCluster.deadline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.Command;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.version.FormatLevel;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Switches from a collection to a hidden one, beside other requests and outdated coordinators. */
@SuppressWarnings("NullAway.Init")
class CollectionSwitchIT {
    private static ManualCluster cluster;
    private static int collections;

    private final Backend leader = cluster.leader.backend();
    private final CatalogOperations catalog = leader.catalog();
    private final CollectionName name = new CollectionName("db", "docs" + collections++);
    private final CollectionName hidden = new CollectionName("db", name.collection(), 7);
    private final CollectionId old = create(name, 1);
    private final CollectionSwitch change = new CollectionSwitch(create(hidden, 5), old);

    @BeforeAll
    static void startCluster(@TempDir Path directory) {
        cluster = new ManualCluster(directory, 2);
        cluster.propose(new Command.RaiseFormatLevel(FormatLevel.ATOMIC_LOADS.number()));
        cluster.leader.backend().catalog().createDatabase("db", false, deadline());
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @Test
    void outdatedCoordinatorsFollowTheSwitch() {
        Backend reader = cluster.coordinator(ManualCluster.TIMEOUT).backend();
        Backend writer = cluster.coordinator(ManualCluster.TIMEOUT).backend();
        assertThat(rows(reader)).isEqualTo(1);
        assertThat(catalog.listCollections("db"))
                .extracting(CollectionInfo::name)
                .doesNotContain(hidden);

        catalog.switchCollection(change, deadline());
        add(writer, name, 100);

        assertThat(rows(reader)).isEqualTo(6);
    }

    @Test
    void neitherARepetitionNorTheCleanupUndoesASwitch() {
        catalog.switchCollection(change, deadline());
        add(leader, name, 100);

        catalog.switchCollection(change, deadline());
        catalog.abandonLoad(hidden, deadline());

        assertThat(rows(leader)).isEqualTo(6);
    }

    @Test
    void loadedRowsAreFoundByTheirIds() {
        for (int id = 5; id < 20; id++) add(leader, hidden, id);
        catalog.switchCollection(change, deadline());

        leader.writes().setDeleted(name, Ids.range(0, 20), true, null, deadline());

        assertThat(leader.reads().stats(name, false, ReadContext.defaults(), deadline()).live())
                .isZero();
    }

    @Test
    void anAbandonedLoadCannotSwitch() {
        catalog.abandonLoad(hidden, deadline());

        assertFails(() -> catalog.switchCollection(change, deadline()), LynseError.NotFound.class);
        assertThat(rows(leader)).isEqualTo(1);
    }

    @Test
    void aDeletedCollectionStaysDeletedAndItsNameIsUsable() {
        catalog.dropCollection(name, deadline());
        assertFails(() -> catalog.switchCollection(change, deadline()), LynseError.Conflict.class);

        create(name, 3);

        assertThat(rows(leader)).isEqualTo(3);
        assertThat(catalog.listLoads()).doesNotContain(hidden);
    }

    @Test
    void aCollectionThatAnOlderReleaseLeftIncompleteServesNothingUntilItIsReplaced() {
        catalog.updateProperties(
                name, Map.of(CollectionProperties.RESTORING, "x"), List.of(), deadline());
        assertFails(() -> rows(leader), LynseError.Unavailable.class);
        assertFails(() -> add(leader, name, 100), LynseError.Unavailable.class);

        catalog.switchCollection(change, deadline());

        assertThat(rows(leader)).isEqualTo(5);
    }

    private CollectionId create(CollectionName target, int rows) {
        var spec = new CollectionSpec(1, ElementType.FLOAT32, null);
        CollectionId id = catalog.openCollection(target, spec, false, deadline()).id();
        for (int row = 0; row < rows; row++) add(leader, target, row);
        return id;
    }

    private static void add(Backend backend, CollectionName target, long id) {
        var batch =
                new RowBatch(
                        WriteKind.ADD, Vectors.of(new float[] {1}), Ids.of(id), FieldBlock.NONE);
        backend.writes()
                .write(
                        target,
                        batch,
                        new IdempotencyKey("row" + id),
                        RequestMemory.unbounded(),
                        deadline());
    }

    private long rows(Backend backend) {
        return backend.reads().stats(name, false, ReadContext.defaults(), deadline()).rows();
    }

    private static void assertFails(Runnable call, Class<? extends LynseError> type) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failed -> assertThat(failed.error()).isInstanceOf(type));
    }
}
