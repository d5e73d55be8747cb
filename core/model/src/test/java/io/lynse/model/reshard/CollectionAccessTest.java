package io.lynse.model.reshard;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.reshard.CollectionAccess.Mode;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class CollectionAccessTest {

    @ParameterizedTest
    @CsvSource({
        "OPEN,      true,  true,  false",
        "RECEIVING, false, false, true",
        "SEALED,    false, true,  false",
        "RETIRED,   false, false, false"
    })
    void modeDecidesWhichRequestsAreAccepted(
            Mode mode, boolean writes, boolean reads, boolean copies) {
        var access = new CollectionAccess(mode, 7);
        assertThat(access.acceptsWrites()).isEqualTo(writes);
        assertThat(access.acceptsReads()).isEqualTo(reads);
        assertThat(access.acceptsCopies(7)).isEqualTo(copies);
    }

    @ParameterizedTest
    @EnumSource
    void copiesOfAnotherVersionAreRejected(Mode mode) {
        assertThat(new CollectionAccess(mode, 7).acceptsCopies(6)).isFalse();
        assertThat(new CollectionAccess(mode, 7).acceptsCopies(8)).isFalse();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a repetition,                     SEALED,    7, SEALED,    7, true",
        "the retirement after its seal,    SEALED,    7, RETIRED,   7, true",
        "a delayed seal,                   RETIRED,   7, SEALED,    7, false",
        "opening without a new version,    SEALED,    7, OPEN,      7, false",
        "the next run opens the source,    RETIRED,   7, OPEN,      8, true",
        "the retirement of an earlier run, OPEN,      8, RETIRED,   7, false",
        "the next run resets the target,   OPEN,      7, RECEIVING, 8, true",
        "a delayed creation of the target, OPEN,      8, RECEIVING, 7, false"
    })
    void versionFencesDelayedChanges(
            String change, Mode from, long version, Mode to, long nextVersion, boolean allowed) {
        var next = new CollectionAccess(to, nextVersion);
        assertThat(new CollectionAccess(from, version).allowsChangeTo(next)).isEqualTo(allowed);
    }
}
