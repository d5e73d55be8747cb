package io.lynse.tests.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.row.RowId;
import io.lynse.testkit.http.Api;
import io.lynse.tests.ledger.Ledger.PendingRead;
import io.lynse.tests.ledger.LedgerProblem.Kind;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Random;

/** Tests the checker itself by violating each guarantee on purpose. */
class LedgerTest {

    private static final Version ONE = Version.first(RowId.of(1));
    private static final Version TEXT = Version.first(RowId.of("doc"));

    private final Ledger ledger = new Ledger();

    @Test
    void acceptsWhatWasAcknowledged() {
        ledger.acknowledged(ONE);
        ledger.acknowledged(TEXT.next());

        assertThat(ledger.problems(List.of(stored(ONE), stored(TEXT.next())))).isEmpty();
    }

    @Test
    void findsALostRow() {
        ledger.acknowledged(ONE);
        ledger.acknowledged(TEXT);

        assertThat(ledger.problems(List.of(stored(ONE))))
                .singleElement()
                .asString()
                .contains("doc is lost");
    }

    @Test
    void findsAnEarlierVersion() {
        ledger.acknowledged(ONE);
        ledger.acknowledged(ONE.next());

        assertThat(ledger.problems(List.of(stored(ONE))))
                .singleElement()
                .asString()
                .contains("1 is stored as");
    }

    @Test
    void findsARejectedRow() {
        ledger.rejected(ONE);

        assertThat(ledger.problems(List.of(stored(ONE))))
                .singleElement()
                .asString()
                .contains("rejected or never sent");
        assertThat(ledger.problems(List.of())).isEmpty();
    }

    @Test
    void findsARejectedVersionOfAnAcknowledgedRow() {
        ledger.acknowledged(ONE);
        ledger.rejected(ONE.next());

        assertThat(ledger.problems(List.of(stored(ONE)))).isEmpty();
        assertThat(ledger.problems(List.of(stored(ONE.next())))).isNotEmpty();
    }

    @Test
    void findsARowThatWasNeverSent() {
        assertThat(ledger.problems(List.of(stored(ONE)))).isNotEmpty();
    }

    @Test
    void findsADuplicateRow() {
        ledger.acknowledged(ONE);

        assertThat(ledger.problems(List.of(stored(ONE), stored(ONE))))
                .singleElement()
                .asString()
                .contains("twice");
    }

    @Test
    void findsADeletionThatWasUndone() {
        ledger.acknowledged(ONE);
        ledger.acknowledged(ONE.tombstone());

        assertThat(ledger.problems(List.of(stored(ONE)))).isNotEmpty();
        assertThat(ledger.problems(List.of(stored(ONE.tombstone())))).isEmpty();
    }

    @Test
    void acceptsEitherOutcomeOfAWriteInDoubt() {
        ledger.acknowledged(ONE);
        ledger.inDoubt(ONE.next());
        ledger.inDoubt(TEXT);

        assertThat(ledger.problems(List.of(stored(ONE)))).isEmpty();
        assertThat(ledger.problems(List.of(stored(ONE.next()), stored(TEXT)))).isEmpty();
        assertThat(ledger.problems(List.of(stored(TEXT))))
                .as("the acknowledged version may not vanish")
                .isNotEmpty();
    }

    @Test
    void resolvedVersionsBecomeExpected() {
        ledger.inDoubt(ONE);
        ledger.inDoubt(TEXT);
        ledger.resolveInDoubt(List.of(stored(TEXT)));

        assertThat(ledger.problems(List.of(stored(TEXT)))).isEmpty();
        assertThat(ledger.problems(List.of(stored(ONE), stored(TEXT)))).isNotEmpty();
        assertThat(ledger.problems(List.of())).isNotEmpty();
    }

    @Test
    void findsCorruptFieldsAndVectors() {
        ledger.acknowledged(ONE);
        ObservedRow intact = stored(ONE);
        ObjectNode otherFields = ((ObjectNode) intact.fields()).deepCopy().put("name", "other");
        var otherVector = Api.JSON.createArrayNode().add(1.0);

        assertThat(
                        ledger.problems(
                                List.of(
                                        new ObservedRow(
                                                intact.id(), intact.vector(), otherFields, false))))
                .isNotEmpty();
        assertThat(
                        ledger.problems(
                                List.of(
                                        new ObservedRow(
                                                intact.id(), otherVector, intact.fields(), false))))
                .isNotEmpty();
    }

    @Test
    void classifiesProblems() {
        ledger.acknowledged(ONE.next());
        ledger.acknowledged(TEXT);
        ledger.acknowledged(TEXT.tombstone());

        assertThat(ledger.problems(List.of(stored(ONE), stored(TEXT.tombstone()))))
                .extracting(LedgerProblem::kind)
                .containsExactly(Kind.LOST);
        assertThat(ledger.problems(List.of(stored(ONE.next().next()), stored(TEXT.tombstone()))))
                .extracting(LedgerProblem::kind)
                .containsExactly(Kind.PHANTOM);
        assertThat(ledger.problems(List.of(stored(ONE.next()), stored(TEXT))))
                .extracting(LedgerProblem::kind)
                .containsExactly(Kind.RESURRECTED);
        assertThat(ledger.problems(List.of(stored(TEXT.tombstone()))))
                .extracting(LedgerProblem::kind)
                .containsExactly(Kind.LOST);
        assertThat(
                        ledger.problems(
                                List.of(
                                        stored(ONE.next()),
                                        stored(TEXT.tombstone()),
                                        stored(TEXT.tombstone()))))
                .extracting(LedgerProblem::kind)
                .containsExactly(Kind.DUPLICATE);
    }

    @Test
    void rejectionResolvesAnInDoubtVersion() {
        ledger.acknowledged(ONE);
        ledger.inDoubt(ONE.next());
        ledger.rejected(ONE.next());

        assertThat(ledger.problems(List.of(stored(ONE)))).isEmpty();
        assertThat(ledger.problems(List.of(stored(ONE.next()))))
                .extracting(LedgerProblem::kind)
                .containsExactly(Kind.PHANTOM);
    }

    @Test
    void readMustSeeEarlierAcknowledgedWrites() {
        ledger.acknowledged(ONE);
        ledger.acknowledged(ONE.next());
        PendingRead read = ledger.beginRead(new Random(1)).orElseThrow();

        assertThat(ledger.endRead(read, stored(ONE.next()))).isEmpty();
        assertThat(ledger.endRead(read, stored(ONE)))
                .map(LedgerProblem::kind)
                .contains(Kind.STALE_READ);
        assertThat(ledger.endRead(read, null)).map(LedgerProblem::kind).contains(Kind.STALE_READ);
        assertThat(ledger.endRead(read, stored(ONE.next().next())))
                .map(LedgerProblem::kind)
                .contains(Kind.PHANTOM);
    }

    @Test
    void readMaySeeConcurrentWrites() {
        ledger.acknowledged(ONE);
        PendingRead read = ledger.beginRead(new Random(1)).orElseThrow();
        ledger.acknowledged(ONE.next());

        assertThat(ledger.endRead(read, stored(ONE))).isEmpty();
        assertThat(ledger.endRead(read, stored(ONE.next()))).isEmpty();
    }

    @Test
    void versionSeenByAReadMustSurvive() {
        ledger.inDoubt(ONE);
        assertThat(ledger.problems(List.of())).isEmpty();
        assertThat(ledger.endRead(ledger.beginRead(new Random(1)).orElseThrow(), stored(ONE)))
                .isEmpty();

        assertThat(ledger.problems(List.of()))
                .extracting(LedgerProblem::kind)
                .containsExactly(Kind.LOST);
        assertThat(ledger.problems(List.of(stored(ONE)))).isEmpty();
    }

    @Test
    void findsCorruptVectorInARead() {
        ledger.acknowledged(ONE);
        PendingRead read = ledger.beginRead(new Random(1)).orElseThrow();

        assertThat(
                        ledger.endRead(
                                read,
                                new ObservedRow(
                                        ONE.id(),
                                        Api.JSON.createArrayNode().add(1.0),
                                        stored(ONE).fields(),
                                        false)))
                .map(LedgerProblem::kind)
                .contains(Kind.CORRUPT);
    }

    private static ObservedRow stored(Version version) {
        var vector = Api.JSON.readTree(Api.JSON.writeValueAsString(version.vector()));
        var fields = Api.JSON.readTree(Api.JSON.writeValueAsString(version.fields()));
        return new ObservedRow(version.id(), vector, fields, version.deleted());
    }
}
