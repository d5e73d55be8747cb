package io.lynse.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.node.JsonNodeFactory;

class LogDemoTest {

    @Test
    void aTableRoundsOnlyItsFractions() {
        var row =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("pod", "1.23456")
                        .put("count", 61)
                        .put("percent", 81.33333333333333);

        assertThat(LogDemo.rounded(row))
                .hasToString("{\"pod\":\"1.23456\",\"count\":61,\"percent\":81.33}");
    }
}
