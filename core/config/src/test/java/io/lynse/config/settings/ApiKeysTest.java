package io.lynse.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.List;

class ApiKeysTest {

    private static final ApiKeys ROTATING = new ApiKeys("old", List.of("new", "", " next "));

    @Test
    void acceptsAnyConfiguredKey() {
        assertThat(List.of("old", "new", "next")).allMatch(ROTATING::accepts);
        assertThat(List.of("", " ", "ol", "olds", "old,new", "Old")).noneMatch(ROTATING::accepts);
        assertThat(ROTATING.accepts(null)).isFalse();
    }

    @Test
    void withoutKeyAcceptsEveryCallerAndRejectsAdditionalKeys() {
        assertThat(ApiKeys.of("").accepts(null)).isTrue();
        assertThatThrownBy(() -> new ApiKeys(null, List.of("new")))
                .hasMessageContaining("require an API key")
                .hasMessageNotContaining("new");
    }

    @Test
    void toStringRevealsNoKey() {
        assertThat(ROTATING.toString()).isEqualTo("set, 2 more accepted");
    }
}
