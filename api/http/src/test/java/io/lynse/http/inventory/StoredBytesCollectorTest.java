package io.lynse.http.inventory;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.Map;

class StoredBytesCollectorTest {
    @Test
    void theLargestHaveASeriesAndTheRestShareOne() {
        var sizes = new HashMap<String, Long>();
        for (long i = 1; i <= 10_000; i++) sizes.put("s" + i, i);

        Map<String, Double> series = series(StoredBytesCollector.streams(sizes, true));

        assertThat(series)
                .hasSize(StoredBytesCollector.LABELLED_MAX + 1)
                .containsEntry("s9901", 9901.0)
                .containsEntry("(other)", 9900.0 * 9901 / 2);
    }

    @Test
    void theRestIsUnknownIfAnySizeIs() {
        assertThat(series(StoredBytesCollector.streams(Map.of("a", 5L, "(other)", 1L), false)))
                .isEqualTo(Map.of("a", 5.0, "(other)", Double.NaN));
    }

    private static Map<String, Double> series(GaugeSnapshot gauge) {
        var values = new HashMap<String, Double>();
        gauge.getDataPoints()
                .forEach(point -> values.put(point.getLabels().get("stream"), point.getValue()));
        return values;
    }
}
