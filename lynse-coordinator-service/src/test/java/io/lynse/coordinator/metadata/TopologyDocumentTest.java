package io.lynse.coordinator.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.config.ConfigValue;
import io.lynse.metadata.Topology;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;

class TopologyDocumentTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsAPendingRaiseOfTheMinimum(boolean raises) {
        Topology topology =
                Topology.of(1, List.of("a:9400"), 7, List.of()).withReplication(3, raises);

        JsonNode document = JsonMapper.shared().valueToTree(TopologyDocument.of(topology));

        assertThat(TopologyDocument.topology(new ConfigValue("topology", document)))
                .isEqualTo(topology);
    }
}
