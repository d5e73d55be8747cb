package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.backend.Backend;
import io.lynse.error.LynseError;
import io.lynse.memory.RequestMemory;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.field.Fields;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.ReadCall;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.version.FormatLevel;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** Tests row changes and reads of whole rows in a cluster of mixed versions. */
class ClusterRowChangesIT extends TwoGroupTestBase {

    private static final int ROWS = 20;
    private static final Ids ALL = Ids.range(0, ROWS);

    private final RequestMemory memory = RequestMemory.unbounded();
    private final Backend backend = cluster.backend;

    @Test
    void oneOutdatedGroupBlocksEveryChangeBeforeAnyGroupReceivesAnEntry() {
        add(ALL, vectors(ROWS));
        String outdated = upgradeOnlyFirstGroup();
        RowBatch rows = batch(ALL, vectors(ROWS));
        int entries = cluster.a.writeIds().size() + cluster.b.writeIds().size();

        for (RowChange change :
                List.of(
                        new RowChange.Replace(rows, List.of(), Presence.ANY, null),
                        new RowChange.Patch(
                                ALL,
                                List.of(new FieldChange.Overwrite(Fields.EMPTY)),
                                List.of(),
                                null))) {
            assertOutdated(
                    outdated,
                    () -> backend.writes().change(DOCS, change, null, memory, deadline()));
            assertOutdated(
                    outdated,
                    () ->
                            backend.writes()
                                    .change(
                                            DOCS,
                                            change,
                                            new IdempotencyKey("key"),
                                            memory,
                                            deadline()));
        }

        assertThat(cluster.a.writeIds().size() + cluster.b.writeIds().size()).isEqualTo(entries);
        assertThat(cluster.authority.image().formatLevel())
                .isLessThan(FormatLevel.ROW_CHANGES.number());
        assertThat(add(Ids.range(ROWS, ROWS), vectors(ROWS)).size()).isEqualTo(ROWS);
    }

    @Test
    void readsOfWholeRowsNameAnOutdatedMember() {
        String outdated = cluster.authority.image().group(FakeCluster.SG0).primary().uri();
        assertOutdated(
                outdated,
                () ->
                        backend.reads()
                                .retrieve(
                                        DOCS,
                                        ALL,
                                        true,
                                        true,
                                        ReadCall.defaults(memory, deadline())));
        assertOutdated(
                outdated,
                () ->
                        backend.reads()
                                .scan(
                                        DOCS,
                                        null,
                                        null,
                                        1,
                                        true,
                                        true,
                                        ReadCall.defaults(memory, deadline())));
    }

    /** Returns the address of the member that stays outdated. */
    private String upgradeOnlyFirstGroup() {
        cluster.a.reportFormatLevel(FormatLevel.ROW_CHANGES);
        String upgraded = cluster.authority.image().group(FakeCluster.SG0).primary().uri();
        await().until(() ->
                cluster.health
                        .formatLevel(upgraded)
                        .equals(Optional.of(FormatLevel.ROW_CHANGES.number())));
        return cluster.authority.image().group(FakeCluster.SG1).primary().uri();
    }

    private static void assertOutdated(String uri, ThrowingCallable call) {
        assertThatError(call)
                .isInstanceOfSatisfying(
                        LynseError.Unavailable.class,
                        error -> assertThat(error.reason()).contains(uri, "upgrade"));
    }
}
