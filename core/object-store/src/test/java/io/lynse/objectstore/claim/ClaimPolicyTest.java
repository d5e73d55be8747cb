package io.lynse.objectstore.claim;

import static io.lynse.objectstore.claim.ClaimPolicy.ClaimDecision.COPY;
import static io.lynse.objectstore.claim.ClaimPolicy.ClaimDecision.OUTDATED_STORE;
import static io.lynse.objectstore.claim.ClaimPolicy.ClaimDecision.OWNER;
import static io.lynse.objectstore.claim.ClaimPolicy.ClaimDecision.SUPERSEDED;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.objectstore.claim.ClaimPolicy.Claim;
import io.lynse.objectstore.claim.ClaimPolicy.ClaimDecision;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;

class ClaimPolicyTest {
    private static final Claim OWN = new Claim(5, "own");

    static final List<Arguments> TABLE =
            List.of(
                    arguments(
                            "the store has the claim",
                            List.of(new Claim(4, "old"), OWN),
                            false,
                            false,
                            OWNER),
                    arguments(
                            "the last PUT has failed",
                            List.of(new Claim(4, "old")),
                            false,
                            false,
                            OWNER),
                    arguments("the store is empty", List.of(), false, false, OWNER),
                    arguments(
                            "another copy has renewed",
                            List.of(new Claim(6, "other")),
                            false,
                            false,
                            SUPERSEDED),
                    arguments(
                            "two copies renew at once",
                            List.of(OWN, new Claim(5, "other")),
                            false,
                            false,
                            SUPERSEDED),
                    arguments(
                            "the directory has used another store",
                            List.of(new Claim(3, "other")),
                            false,
                            false,
                            OUTDATED_STORE),
                    arguments("a file copy", List.of(OWN), true, false, COPY),
                    arguments(
                            "a file copy of a node that has never uploaded",
                            List.of(),
                            true,
                            true,
                            COPY),
                    arguments("a file copy with an empty store", List.of(), true, false, OWNER));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(
            String when,
            List<Claim> stored,
            boolean copied,
            boolean usedWithoutClaim,
            ClaimDecision expected) {
        assertThat(ClaimPolicy.decide(OWN, stored, copied, usedWithoutClaim)).isEqualTo(expected);
    }

    @Test
    void aClaimAdvancesOnlyAfterTheStoreHasIt() {
        assertThat(ClaimPolicy.renew(OWN, List.of(new Claim(4, "old")), "next")).isEqualTo(OWN);
        assertThat(ClaimPolicy.renew(OWN, List.of(OWN), "next")).isEqualTo(new Claim(6, "next"));
    }
}
