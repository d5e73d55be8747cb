package io.lynse.shard.upload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.util.List;
import java.util.Map;

class BlockGatePolicyTest {
    static final List<Arguments> TABLE =
            List.of(
                    arguments("all members can read", Map.of("a", "", "b", ""), false, true),
                    arguments("the first block waits for all", Map.of("a", ""), false, false),
                    arguments("a later block does not", Map.of("a", ""), true, true),
                    arguments("a problem stops any block", Map.of("b", "no store"), true, false),
                    arguments(
                            "a former member does not count", Map.of("c", "no store"), true, true));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void decides(String when, Map<String, String> answers, boolean hasRemote, boolean allowed) {
        assertThat(BlockGatePolicy.obstacle(List.of("a", "b"), answers, hasRemote).isEmpty())
                .isEqualTo(allowed);
    }
}
