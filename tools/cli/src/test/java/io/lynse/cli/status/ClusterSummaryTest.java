package io.lynse.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;

class ClusterSummaryTest {

    @Test
    void summarizesClusterByGroup() {
        String info =
                """
                {"meta_epoch": 12, "bucket_count": 4096, "collections": {"demo/packages": {"dim": 384, "index_mode": "FLAT-IP"}},
                 "shard_groups": [{"name": "sg0", "primary": "http://a:1", "primary_epoch": 3, "replicas": [{"uri": "http://b:2", "state": "stale"}],
                                   "nodes": [{"uri": "http://b:2", "state": "unhealthy"}, {"uri": "http://a:1", "state": "healthy"}]}],
                 "degraded": true, "degraded_reasons": ["http://b:2 is unhealthy"], "degraded_codes": ["node_not_healthy"]}\
                """;
        assertThat(lines(JsonMapper.shared().readTree(info)))
                .containsExactly(
                        "metadata version 12, 4096 buckets",
                        "group sg0, epoch 3",
                        "  primary  http://a:1  healthy",
                        "  replica  http://b:2  unhealthy  stale",
                        "collection demo/packages, dimension 384, index FLAT-IP",
                        "degraded: [node_not_healthy] http://b:2 is unhealthy");
        assertThat(lines(JsonMapper.shared().readTree("{}")))
                .containsExactly("metadata version ?, ? buckets");
    }

    @Test
    void summaryShowsProblemsOfCoordinatorThatSendsNoCodes() {
        JsonNode info = JsonMapper.shared().readTree("{\"degraded_reasons\": [\"a is down\"]}");
        assertThat(lines(info)).endsWith("degraded: a is down");
    }

    private static List<String> lines(JsonNode info) {
        JsonNode missing = JsonMapper.shared().missingNode();
        return StatusDetail.lines(
                new StatusSample(info, missing, missing, "", missing, missing, List.of()));
    }
}
