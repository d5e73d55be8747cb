package io.lynse.coordinator.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.lynse.coordinator.shardclient.FakeShard.Mood;
import io.lynse.error.LynseError;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Deadline;
import io.lynse.model.Ids;
import io.lynse.model.Reading;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests writes that first need a metadata change, when that change fails or its outcome is unknown. */
class UndecidedWritesIT extends DocsOverTwoGroups {

    @Test
    void ofAFirstWriteWhoseDimensionMayBeFixedNothingIsWritten() {
        cluster.authority.loseAnswers(true);

        refusal(() -> add(Ids.of(5), vectors(1))).isInstanceOf(LynseError.Unavailable.class);

        cluster.authority.loseAnswers(false);
        assertThat(rows()).isZero();
        add(Ids.of(5), vectors(1));
    }

    @Test
    void ofAWriteWhoseIdsMayBeTakenNothingIsWritten() {
        add(Ids.of(5), vectors(1));
        cluster.authority.loseAnswers(true);

        refusal(() -> add(null, vectors(20))).isInstanceOf(LynseError.Unavailable.class);

        cluster.authority.loseAnswers(false);
        assertThat(rows()).isOne();
        assertThat(add(null, vectors(20)).size()).isEqualTo(20);
    }

    @Test
    void ofAWriteWhoseIdsCannotBeAskedForInTimeNothingIsWritten() {
        add(Ids.of(5), vectors(1));
        cluster.a.feel(Mood.HANGS);

        refusal(() -> cluster.backend.writes().write(DOCS, batch(null, vectors(1)), null, RequestMemory.unbounded(), Deadline.after(Duration.ofSeconds(1))))
                .isInstanceOf(LynseError.Unavailable.class);
    }

    /** Guards against an endless loop of id reservations. */
    @Test
    void thereIsNoIdBehindTheLastOne() {
        add(Ids.of(Long.MAX_VALUE), vectors(1));

        refusal(() -> add(null, vectors(1))).isInstanceOf(LynseError.Conflict.class).extracting(LynseError::message).asString().contains("no integer ids left");
    }

    /** If the error said that nothing was written, the client would retry and duplicate most rows. */
    @Test
    void rowsThatGetNoSecondIdAreTheOnlyOnesRefused() {
        add(null, vectors(40));
        long next = 1 + add(null, vectors(1)).intAt(0); // from a block that the coordinator has already reserved
        add(Ids.of(next + 7), vectors(1));
        cluster.authority.silence(true);

        refusal(() -> add(null, vectors(20))).asInstanceOf(type(LynseError.PartialWrite.class)).satisfies(partial -> {
            assertThat(partial.written()).isNotEmpty();
            assertThat(partial.refused()).isNotEmpty();
            assertThat(partial.unknown()).isEmpty();
            assertThat(partial.written().size() + partial.refused().size()).isEqualTo(20);
            assertThat(partial.reason()).contains("simulated metadata outage");
            assertThat(rows()).isEqualTo(partial.written().size() + 42L);
        });
    }

    private long rows() {
        return cluster.backend.reads().stats(DOCS, false, Reading.usual(), soon()).rows();
    }

}
