package io.lynse.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class ApiKeysTest {

    private static final ApiKeys CHANGING = new ApiKeys("old", List.of("new", "", " next "));

    @Test
    void letsInWhoBringsAnyOfThem() {
        assertThat(List.of("old", "new", "next")).allMatch(CHANGING::letIn);
        assertThat(List.of("", " ", "ol", "olds", "old,new", "Old")).noneMatch(CHANGING::letIn);
        assertThat(CHANGING.letIn(null)).isFalse();
    }

    @Test
    void isOpenWithoutAKeyAndThenHasNoOthers() {
        assertThat(ApiKeys.of("").letIn(null)).isTrue();
        assertThatThrownBy(() -> new ApiKeys(null, List.of("new"))).hasMessageContaining("require an API key").hasMessageNotContaining("new");
    }

    @Test
    void neverShowsOne() {
        assertThat(CHANGING.toString()).isEqualTo("set, 2 more accepted");
    }
}
