package io.lynse.qdrant.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.qdrant.service.CollectionSize.Shard;
import io.lynse.qdrant.service.RequestStatistics.Series;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;

class MetricsTextTest {
    private final RequestStatistics statistics = new RequestStatistics();

    @Test
    void aCollectionWithASilentGroupHasNoPointCount() throws IOException {
        var complete = new CollectionSize("a", List.of(new Shard("g0", 2L), new Shard("g1", 3L)));
        var partial = new CollectionSize("b", List.of(new Shard("g0", 2L), new Shard("g1", null)));

        var out = new StringWriter();
        new MetricsText(out).collections(List.of(complete, partial));
        String text = out.toString();

        assertThat(text.lines()).contains("collections_total 2", "collection_points{id=\"a\"} 5");
        assertThat(text).doesNotContain("id=\"b\"");
    }

    @Test
    void totalsCoverAllCollections() throws IOException {
        statistics.record(new Series("PUT", "/p", 200, "a"), 2_000_000, Instant.EPOCH);
        statistics.record(new Series("PUT", "/p", 200, "b\"\n"), 2_000_000_000, Instant.EPOCH);

        String labels = "{method=\"PUT\",endpoint=\"/p\",status=\"200\"";
        assertThat(responses(false).lines())
                .contains(
                        "rest_responses_total" + labels + "} 2",
                        "rest_responses_avg_duration_seconds" + labels + "} 1.001",
                        "rest_responses_min_duration_seconds" + labels + "} 0.002",
                        "rest_responses_max_duration_seconds" + labels + "} 2.0",
                        "rest_responses_duration_seconds_bucket" + labels + ",le=\"0.001\"} 0",
                        "rest_responses_duration_seconds_bucket" + labels + ",le=\"1\"} 1",
                        "rest_responses_duration_seconds_bucket" + labels + ",le=\"5\"} 2",
                        "rest_responses_duration_seconds_sum" + labels + "} 2.002");
        assertThat(responses(true).lines())
                .contains("rest_responses_total" + labels + ",collection=\"b\\\"\\n\"} 1");
    }

    @Test
    void onlyRecentlyUsedCollectionsKeepTheirSeries() {
        var busy = new Series(null, "/m", 0, "busy");
        for (int i = 0; i <= RequestStatistics.COLLECTION_SERIES_MAX; i++) {
            statistics.record(busy, 1, Instant.EPOCH);
            statistics.record(new Series(null, "/m", 0, "c" + i), 1, Instant.EPOCH);
        }

        var kept = statistics.read(true);
        assertThat(kept.size()).isEqualTo(RequestStatistics.COLLECTION_SERIES_MAX);
        assertThat(kept.get(new Series(null, "/m", 0, "c0"))).isNull();
        assertThat(kept.get(busy))
                .extracting(RequestStatistics.Durations::count)
                .isEqualTo(RequestStatistics.COLLECTION_SERIES_MAX + 1L);
    }

    private String responses(boolean perCollection) throws IOException {
        var out = new StringWriter();
        new MetricsText(out).responses(statistics.read(perCollection));
        return out.toString();
    }
}
