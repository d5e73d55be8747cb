package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.lynse.coordinator.shardclient.FakeShard.Fault;
import io.lynse.error.LynseError;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.Ids;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/**
 * Tests writes that first need a metadata change, when that change fails or its outcome is unknown.
 */
class WritesWithoutMetadataIT extends TwoGroupTestBase {

    @Test
    void writesNothingIfSettingTheDimensionIsUnconfirmed() {
        cluster.authority.setLoseResponses(true);

        assertThatError(() -> add(Ids.of(5), vectors(1)))
                .isInstanceOf(LynseError.Unavailable.class);

        cluster.authority.setLoseResponses(false);
        assertThat(rows()).isZero();
        add(Ids.of(5), vectors(1));
    }

    @Test
    void writesNothingIfTheIdReservationIsUnconfirmed() {
        add(Ids.of(5), vectors(1));
        cluster.authority.setLoseResponses(true);

        assertThatError(() -> add(null, vectors(20))).isInstanceOf(LynseError.Unavailable.class);

        cluster.authority.setLoseResponses(false);
        assertThat(rows()).isOne();
        assertThat(add(null, vectors(20)).size()).isEqualTo(20);
    }

    @Test
    void writesNothingIfTheHighestIdLookupTimesOut() {
        add(Ids.of(5), vectors(1));
        cluster.a.injectFault(Fault.HANGS);

        assertThatError(() ->
                        cluster.backend
                                .writes()
                                .write(
                                        DOCS,
                                        batch(null, vectors(1)),
                                        null,
                                        RequestMemory.unbounded(),
                                        Deadline.after(Duration.ofSeconds(1))))
                .isInstanceOf(LynseError.Unavailable.class);
    }

    /** Guards against an endless loop of id reservations. */
    @Test
    void failsWhenIntegerIdsAreExhausted() {
        add(Ids.of(Long.MAX_VALUE), vectors(1));

        assertThatError(() -> add(null, vectors(1)))
                .isInstanceOf(LynseError.Conflict.class)
                .extracting(LynseError::message)
                .asString()
                .contains("no integer ids left");
    }

    /**
     * If the error said that nothing was written, the client would retry and duplicate most rows.
     */
    @Test
    void rejectsOnlyRowsThatGetNoReplacementId() {
        add(null, vectors(40));
        // From a block that the coordinator has already reserved.
        long next = 1 + add(null, vectors(1)).intAt(0);
        add(Ids.of(next + 7), vectors(1));
        cluster.authority.setUnavailable(true);

        assertThatError(() -> add(null, vectors(20)))
                .asInstanceOf(type(LynseError.PartialWrite.class))
                .satisfies(partial -> {
                    assertThat(partial.written()).isNotEmpty();
                    assertThat(partial.refused()).isNotEmpty();
                    assertThat(partial.unknown()).isEmpty();
                    assertThat(partial.written().size() + partial.refused().size()).isEqualTo(20);
                    assertThat(partial.reason()).contains("simulated metadata outage");
                    assertThat(rows()).isEqualTo(partial.written().size() + 42L);
                });
    }

    private long rows() {
        return cluster.backend
                .reads()
                .stats(DOCS, false, ReadContext.defaults(), deadline())
                .rows();
    }
}
