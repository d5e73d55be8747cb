package io.lynse.http.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.http.auth.Allowance;
import io.lynse.http.auth.KeyQuota;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.auth.TestScopes;
import io.lynse.model.collection.CollectionName;

import org.junit.jupiter.api.Test;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

class StorageLedgerTest {
    private static final StoredItem ROWS = new StoredItem.Rows(new CollectionName("shop", "items"));
    private static final StoredItem OTHER =
            new StoredItem.Rows(new CollectionName("bank", "items"));
    private static final KeyScope SCOPE = TestScopes.parse("databases=shop streams=s*");
    private static final List<Allowance> SHOP =
            List.of(
                    new Allowance(
                            "shop",
                            SCOPE,
                            new KeyQuota(
                                    Map.of(
                                            KeyQuota.Kind.STORED_BYTES,
                                            100L,
                                            KeyQuota.Kind.MAX_STREAMS,
                                            2L))));

    private final StorageLedger ledger = new StorageLedger();

    @Test
    void admittedBytesCountUntilAMeasurementIncludesThem() {
        measure(Map.of(ROWS, 50L, OTHER, 1000L));
        ledger.settle(reserve(ROWS, 30).reserved(), true);

        StorageLedger.Decision refused = reserve(ROWS, 21);
        assertThat(refused.overBytes())
                .isEqualTo(new Excess(SHOP.getFirst(), KeyQuota.Kind.STORED_BYTES, 80, 21));
        assertThat(refused.restsOnEstimate()).isTrue();

        measure(Map.of(ROWS, 60L));
        assertThat(reserve(ROWS, 41).restsOnEstimate()).isFalse();
        assertThat(reserve(ROWS, 40).admitsAll()).isTrue();
    }

    @Test
    void definitionsAndDataTakeNoRoomFromEachOther() {
        var definition = new StoredItem.Definition(new CollectionName("shop", "items"));
        long room = 64 << 10;
        measure(Map.of(ROWS, 50L, definition, room - 10));

        assertThat(reserve(ROWS, 50).admitsAll()).isTrue();
        assertThat(reserve(definition, 10).admitsAll()).isTrue();

        assertThat(usedBytes()).isEqualTo(100);
        assertThat(Objects.requireNonNull(reserve(definition, 1).overBytes()).message(true))
                .contains("stored_bytes=100", "uses " + room, "definitions");
    }

    @Test
    void aWriteThatOverlapsAMeasurementStillCountsAfterIt() {
        StorageLedger.Decision running = reserve(ROWS, 30);
        ledger.update(() -> {
            ledger.settle(running.reserved(), true);
            return new Measurement(Map.of(ROWS, 5L), _ -> false, true);
        });
        assertThat(usedBytes()).isEqualTo(35);

        measure(Map.of(ROWS, 20L));
        assertThat(usedBytes()).isEqualTo(20);
    }

    @Test
    void aFailedWriteReleasesItsBytesAndItsStream() {
        ledger.settle(reserve(new StoredItem.Events("s1"), 90).reserved(), false);

        assertThat(ledger.useOf(SCOPE)).isEqualTo(new StorageLedger.Use(0, 0, 0));
    }

    @Test
    void anItemThatCannotBeMeasuredKeepsItsEstimateUntilItIsDropped() {
        measure(Map.of(ROWS, 50L));
        for (int i = 0; i < 2; i++) {
            ledger.settle(reserve(ROWS, 20).reserved(), true);
            assertThat(ledger.update(() -> Measurement.failed(ROWS::equals))).isFalse();
        }
        assertThat(usedBytes()).isEqualTo(90);

        measure(Map.of());
        assertThat(usedBytes()).isZero();
    }

    @Test
    void onlyTheNewStreamsBeyondTheQuotaAreRefused() {
        measure(Map.of(new StoredItem.Events("s1"), 1L, new StoredItem.Events("other"), 1L));
        var write = new LinkedHashMap<StoredItem, Long>();
        for (String stream : List.of("s2", "s3", "s1"))
            write.put(new StoredItem.Events(stream), 10L);

        assertThat(ledger.reserve(write, SHOP, false).reserved()).isEmpty();
        assertThat(ledger.reserve(write, SHOP, true).overStreams()).containsOnlyKeys("s3");
        assertThat(ledger.useOf(SCOPE)).isEqualTo(new StorageLedger.Use(21, 0, 2));
        assertThat(reserve(new StoredItem.Events("s2"), 1).admitsAll()).isTrue();
    }

    @Test
    void aWriteMustFitIntoEveryAllowanceThatIncludesItsTarget() {
        measure(Map.of(OTHER, 10L));
        var bank =
                new Allowance(
                        "bank",
                        TestScopes.parse("databases=bank"),
                        new KeyQuota(Map.of(KeyQuota.Kind.STORED_BYTES, 1L)));
        var all =
                new Allowance(
                        "all",
                        TestScopes.parse(""),
                        new KeyQuota(Map.of(KeyQuota.Kind.STORED_BYTES, 30L)));
        List<Allowance> allowances = List.of(SHOP.getFirst(), bank, all);

        assertThat(ledger.reserve(Map.of(ROWS, 20L), allowances, true).admitsAll()).isTrue();
        assertThat(ledger.reserve(Map.of(ROWS, 1L), allowances, true).overBytes())
                .isEqualTo(new Excess(all, KeyQuota.Kind.STORED_BYTES, 30, 1));
        assertThat(usedBytes()).isEqualTo(20);
    }

    private StorageLedger.Decision reserve(StoredItem item, long bytes) {
        return ledger.reserve(Map.of(item, bytes), SHOP, true);
    }

    private void measure(Map<StoredItem, Long> bytes) {
        ledger.update(() -> new Measurement(bytes, _ -> false, true));
    }

    private long usedBytes() {
        return ledger.useOf(SCOPE).bytes();
    }
}
