package io.lynse.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.FilterOperations;
import io.lynse.backend.ReadOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.maintenance.compaction.CollectionSurvey.LastChange;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.ExpiryRule;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.page.RowScope;
import io.lynse.model.request.ReadCall;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WholeRow;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

class RowExpiryTest {
    private static final Instant NOW = Instant.parse("2026-04-01T12:00:00Z");

    private final Map<String, String> properties = new TreeMap<>(Map.of("expire_field", "t"));
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final List<Object> deleteFilters = new ArrayList<>();
    private Optional<Instant> clock = Optional.of(NOW);
    private Instant localTime = NOW;
    private long expiredRows = 3;
    private long collectionId = 1;
    private boolean leader = true;
    private Optional<LastChange> lastChange = Optional.empty();
    private Optional<Condition> matchesLater = Optional.empty();
    private boolean unconfirmed;
    private int reads;
    private Runnable duringScan = () -> {};
    private Runnable duringHoldWrite = () -> {};
    private RowExpiry expiry = newExpiry();

    private RowExpiry newExpiry() {
        return new RowExpiry(
                proxy(CatalogOperations.class),
                proxy(ReadOperations.class),
                proxy(FilterOperations.class),
                proxy(CollectionSurvey.class),
                () -> clock,
                () -> localTime,
                registry);
    }

    @Test
    void deletesByFilterAndWritesNothingWithoutExpiredRows() {
        expiredRows = RowExpiry.BATCH_ROWS + 1;
        for (int round = 0; round < 3; round++) runRound();

        assertThat(deleteFilters)
                .hasSize(2)
                .containsOnly(new ExpiryRule("t", Duration.ZERO).expiredAt(NOW));
        assertThat(registry.counter("lynse.expiry.deleted.rows").count())
                .isEqualTo(RowExpiry.BATCH_ROWS + 1.0);
    }

    @Test
    void theFirstRowsOfARuleAreHeldForADayAlsoByTheNextLeader() {
        assertThat(isHeldAfter(Duration.ZERO, 0)).as("before any deletion").isFalse();
        assertThat(isHeldAfter(Duration.ZERO, 3)).isTrue();

        expiry = newExpiry();
        assertThat(isHeldAfter(Duration.ofDays(1), 3)).isTrue();
        assertThat(isHeldAfter(ExpiryHold.DURATION, 3)).as("the same rule").isFalse();

        properties.put("expire_after", "1s");
        assertThat(isHeldAfter(ExpiryHold.DURATION, 3)).as("a changed rule").isTrue();
    }

    @Test
    void theHoldOutlastsItsRuleAndStartsAgainWithIt() {
        runRound();
        properties.remove("expire_field");
        assertThat(isHeldAfter(Duration.ofDays(1), 0)).isTrue();

        properties.put("expire_field", "t");
        assertThat(isHeldAfter(Duration.ofDays(1), 3)).isTrue();
        assertThat(isHeldAfter(Duration.ofDays(2), 0)).isTrue();

        properties.remove("expire_field");
        assertThat(isHeldAfter(Duration.ofDays(3), 0)).isFalse();
        assertThat(properties).isEmpty();
    }

    @Test
    void theHoldLastsADayWhileTheAgreedTimeCatchesUpAfterDowntime() {
        localTime = NOW.plus(Duration.ofDays(3));
        runRound();

        localTime = localTime.plus(Duration.ofHours(7));
        assertThat(isHeldAfter(Duration.between(NOW, localTime), 0)).isTrue();
        assertThat(isHeldAfter(Duration.ofDays(3).plus(ExpiryHold.DURATION), 0)).isFalse();
    }

    @Test
    void aHoldFromAClockThatWasAheadEndsADayAfterTheCorrection() {
        localTime = NOW.plus(Duration.ofDays(3650));
        runRound();

        localTime = NOW;
        assertThat(isHeldAfter(Duration.ZERO, 0)).isTrue();
        assertThat(isHeldAfter(ExpiryHold.DURATION, 0)).isFalse();
    }

    @Test
    void theHoldDoesNotEndWithoutAnAgreedTime() {
        runRound();
        clock = Optional.empty();
        assertThat(expiry.holdsDeletedRows(info().name())).isTrue();
    }

    @Test
    void deletesNothingIfTheHoldCannotBeStored() {
        duringHoldWrite =
                () -> {
                    throw new LynseException(new LynseError.Unavailable("down", Duration.ZERO));
                };
        runRound();
        assertThat(deleteFilters).isEmpty();
    }

    @Test
    void rowsExpireAndAreHeldIfTheMetadataHasNoRoomForTheHold() {
        refuseHolds();
        assertThat(isHeldAfter(Duration.ZERO, 3)).isTrue();
        assertThat(expiredRows).isZero();
        assertThat(isHeldAfter(Duration.ofDays(1), 3)).isTrue();
        assertThat(isHeldAfter(ExpiryHold.DURATION, 3)).as("the same rule").isFalse();

        properties.put("expire_after", "1s");
        assertThat(isHeldAfter(Duration.ofDays(2), 3)).as("a changed rule").isTrue();
        properties.clear();
        assertThat(isHeldAfter(Duration.ofDays(3), 0)).as("a removed rule").isTrue();
        assertThat(isHeldAfter(Duration.ofDays(4), 0)).isFalse();
    }

    @Test
    void theNextLeaderRestartsAHoldThatHadNoRoom() {
        refuseHolds();
        runRound();

        expiry = newExpiry();
        assertThat(isHeldAfter(Duration.ofDays(1), 0)).isTrue();
        assertThat(isHeldAfter(Duration.ofDays(2), 0)).isTrue();
        assertThat(isHeldAfter(Duration.ofDays(3), 0)).isFalse();
    }

    @Test
    void aHoldInMemoryDoesNotReplaceTheNewerHoldOfAnotherLeader() {
        refuseHolds();
        runRound();

        duringHoldWrite = () -> {};
        String newer = NOW.plus(Duration.ofDays(3)).toString();
        properties.clear();
        properties.put("expiry_hold", newer);

        assertThat(isHeldAfter(Duration.ofDays(2), 0)).isTrue();
        assertThat(properties).containsEntry("expiry_hold", newer);
    }

    private void refuseHolds() {
        duringHoldWrite =
                () -> {
                    throw new LynseException(LynseError.invalid("properties", "full"));
                };
    }

    private boolean isHeldAfter(Duration time, long newlyExpiredRows) {
        clock = Optional.of(NOW.plus(time));
        expiredRows = newlyExpiredRows;
        runRound();
        return expiry.holdsDeletedRows(info().name());
    }

    @Test
    void deletesNothingWithoutAnAgreedTime() {
        clock = Optional.empty();
        runRound();
        assertThat(deleteFilters).isEmpty();
    }

    @Test
    void deletesNothingIfTheRuleTheCollectionOrTheLeaderChangesDuringTheScan() {
        for (Runnable change :
                List.<Runnable>of(
                        () -> properties.put("expire_after", "1d"),
                        () -> collectionId++,
                        () -> leader = false)) {
            duringScan = change;
            runRound();
            assertThat(deleteFilters).isEmpty();
        }
    }

    @Test
    void anInvalidStoredDurationIsAFailure() {
        properties.put("expire_after", "soon");
        runRound();
        assertThat(deleteFilters).isEmpty();
        assertThat(registry.counter("lynse.expiry.failures").count()).isOne();
    }

    @Test
    void gaugesAreRemovedWithTheRule() {
        runRound();
        assertThat(registry.find("lynse.expiry.unscheduled.rows").gauges()).hasSize(3);
        properties.clear();
        runRound();
        assertThat(registry.find("lynse.expiry.unscheduled.rows").gauges()).isEmpty();
    }

    @Test
    void anUnchangedCollectionIsNotReadUntilARowMayExpire() {
        expiredRows = 0;
        changeAt(1, 1);
        matchesLater =
                Optional.of(
                        new ExpiryRule("t", Duration.ZERO)
                                .expiredAt(NOW.plus(Duration.ofMinutes(64))));
        runRound();

        expiry.pause();
        assertThat(registry.find("lynse.expiry.unscheduled.rows").gauges()).isEmpty();
        assertThat(readsAfter(Duration.ofMinutes(15))).isZero();
        assertThat(registry.find("lynse.expiry.unscheduled.rows").gauges()).hasSize(3);
        assertThat(readsAfter(Duration.ofMinutes(16))).isPositive();
    }

    @Test
    void everyChangeOfAnIdleCollectionCausesAScan() {
        changeAt(1, 1);
        for (Runnable change :
                List.<Runnable>of(
                        () -> changeAt(1, 2),
                        () -> changeAt(2, 2),
                        () -> properties.put("expire_after", "1d"),
                        () -> collectionId++,
                        () -> lastChange = Optional.empty())) {
            runRound();
            assertThat(readsAfter(Duration.ZERO)).isZero();
            change.run();
            expiredRows = 3;
            runRound();
            assertThat(expiredRows).isZero();
        }
    }

    @Test
    void anUnconfirmedReadDoesNotPostponeTheNextScan() {
        changeAt(1, 1);
        unconfirmed = true;
        runRound();
        assertThat(readsAfter(Duration.ZERO)).isPositive();
    }

    @Test
    void theNumberOfGaugesIsLimited() {
        expiredRows = 0;
        for (int round = 0; round < 2; round++)
            runRoundWith(RowExpiry.EXPORTED_COLLECTIONS_MAX + 1);
        assertThat(registry.find("lynse.expiry.unscheduled.rows").gauges())
                .hasSize(3 * RowExpiry.EXPORTED_COLLECTIONS_MAX);
    }

    @Test
    void aNewLeaderSpreadsItsFirstVisitsOverSeveralRounds() {
        expiredRows = 0;
        changeAt(1, 1);
        int collections = RowExpiry.FIRST_VISITS_PER_ROUND + 1;
        int first = runRoundWith(collections);
        int second = runRoundWith(collections);
        assertThat(first).isPositive().isEqualTo(RowExpiry.FIRST_VISITS_PER_ROUND * second);
        assertThat(runRoundWith(collections)).isZero();
    }

    /** Returns the number of reads. */
    private int runRoundWith(int collections) {
        reads = 0;
        expiry.run(
                IntStream.range(0, collections).mapToObj(i -> info("c" + i)).toList(), () -> true);
        return reads;
    }

    private void changeAt(long epoch, long lsn) {
        lastChange = Optional.of(new LastChange(new Epoch(epoch), new Lsn(lsn)));
    }

    private int readsAfter(Duration time) {
        clock = Optional.of(NOW.plus(time));
        reads = 0;
        runRound();
        return reads;
    }

    private void runRound() {
        expiry.run(List.of(info()), () -> leader);
    }

    private CollectionInfo info() {
        return info("c");
    }

    private CollectionInfo info(String name) {
        return new CollectionInfo(
                new CollectionId(collectionId),
                new CollectionName("db", name),
                1,
                ElementType.FLOAT32,
                null,
                null);
    }

    private <T> T proxy(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, args) -> call(method.getName(), args)));
    }

    private Object call(String method, Object[] args) {
        return switch (method) {
            case "properties" -> properties;
            case "describeCollection" -> info();
            case "collectionExists" -> true;
            case "updateProperties" -> {
                duringHoldWrite.run();
                ((List<?>) args[2]).forEach(key -> properties.remove((String) key));
                ((Map<?, ?>) args[1])
                        .forEach((key, value) -> properties.put((String) key, (String) value));
                yield true;
            }
            case "lastChanges" ->
                    lastChange.map(change -> Map.of(info().id(), List.of(change))).orElse(Map.of());
            case "count" -> {
                reads++;
                boolean deleted = ((RowScope) args[1]).tombstones() == RowScope.Tombstones.ONLY;
                yield deleted ? (long) deleteFilters.size() : 0L;
            }
            case "scan" -> {
                reads++;
                duringScan.run();
                if (unconfirmed) ((ReadCall) args[6]).reading().unconfirmed("no primary");
                long rows = matchesLater.filter(args[2]::equals).isPresent() ? 1 : expiredRows;
                yield LongStream.range(0, Math.min(rows, (int) args[3]))
                        .mapToObj(id ->
                                new WholeRow(
                                        RowId.of(id), Fields.EMPTY, null, EncodedAttachments.NONE))
                        .toList();
            }
            case "deleteMatching" -> {
                long rows = ((Ids) args[1]).size();
                deleteFilters.add(args[2]);
                expiredRows -= rows;
                yield rows;
            }
            default -> throw new AssertionError(method);
        };
    }
}
