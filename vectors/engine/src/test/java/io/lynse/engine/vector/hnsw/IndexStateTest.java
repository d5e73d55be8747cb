package io.lynse.engine.vector.hnsw;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.collection.CollectionPart;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Coordinators learn the state of an index from its text. */
class IndexStateTest {
    @ParameterizedTest
    @CsvSource({
        "NONE, , EXACT",
        "BUILDING, , BUILDING",
        "READY, , READY",
        "READY, 'a merge failed: disk full, retrying', READY",
        "FAILED, 'too large: raise the heap', EXACT"
    })
    void textPreservesPhaseAndProblem(
            IndexState.Phase phase, @Nullable String problem, CollectionPart.IndexPhase expected) {
        var cause = problem == null ? null : new IndexState.Problem(IndexState.Cause.HEAP, problem);
        assertThat(CollectionPart.of(9, 1, new IndexState(phase, 9, 5, cause).text()))
                .contains(
                        new CollectionPart(
                                9,
                                1,
                                expected,
                                expected == CollectionPart.IndexPhase.EXACT ? 8 : 4,
                                problem));
    }

    @Test
    void anyOtherTextMeansUnavailable() {
        assertThat(CollectionPart.of(0, 0, "collection 7 is corrupt: bad checksum")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"60000, 2048, true", "60000, 56000, false", "1000000, 950000, false"})
    void onlyALargeBacklogIsFarBehind(long rows, long linked, boolean expected) {
        assertThat(new IndexState(IndexState.Phase.BUILDING, rows, linked, null).isFarBehind())
                .isEqualTo(expected);
    }
}
