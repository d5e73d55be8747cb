package io.lynse.http.running;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.request.SearchProfile;
import io.lynse.wire.ScanWire;

import org.junit.jupiter.api.Test;

class PlanHeaderTest {
    private final SearchProfile profile = new SearchProfile();

    @Test
    void aLargePlanFitsIntoATrailerAndAHeader() {
        for (int i = 0; i < 100; i++)
            profile.record("text", i + "\n" + "語".repeat(500), "scan", 1, 1);

        assertThat(ScanWire.encodePlan(profile).getSerializedSize()).isLessThan(4_096);
        assertThat(PlanHeader.encode(profile.steps(), true))
                .hasSizeLessThanOrEqualTo(PlanHeader.CHARS_MAX)
                .matches("[ -~]+")
                .contains("\"complete\":false", "rows_read");
    }

    @Test
    void aShardWithoutAReportMakesThePlanIncomplete() {
        var shard = new SearchProfile();
        shard.record("dense", "default", "hnsw", 10, 3);
        ScanWire.addPlan(ScanWire.encodePlan(shard), profile);
        ScanWire.addPlan(ScanWire.encodePlan(shard), profile);
        assertThat(profile.isComplete()).isTrue();

        ScanWire.addPlan(null, profile);

        assertThat(profile.isComplete()).isFalse();
        assertThat(profile.steps())
                .containsExactly(new SearchProfile.Step("dense", "default", "hnsw", 2, 20, 6));
    }
}
