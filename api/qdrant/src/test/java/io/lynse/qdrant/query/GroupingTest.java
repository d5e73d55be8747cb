package io.lynse.qdrant.query;

import static io.lynse.qdrant.query.Fixtures.hit;
import static io.lynse.qdrant.query.Fixtures.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.lynse.http.error.HttpRejection;
import io.lynse.model.field.Fields;
import io.lynse.qdrant.query.Grouping.Member;
import io.qdrant.client.grpc.Points.QueryPointGroups;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

class GroupingTest {
    private static final Grouping TWO_BY_TWO = grouping("group_by: 'k' limit: 2 group_size: 2");
    private static final List<Member> RANKING =
            List.of(
                    member(1, "a"),
                    member(1, "a"),
                    member(2, "b", "a", "c"),
                    member(3, "a"),
                    member(4, "c"),
                    member(5, "b"));

    @Test
    void keysAreTheDistinctStringsAndIntegersAtThePath() {
        assertThat(keys("k", List.of("1", 1L, "1"))).containsExactly("1", 1L);
        assertThat(keys("k[1]", List.of("a", "b"))).containsExactly("b");
        assertThat(keys("k[].x", List.of(Map.of("x", 1L), Map.of(), Map.of("x", List.of(2L)))))
                .containsExactly(1L, 2L);
        assertThat(keys("k.x", List.of(Map.of("x", 1L)))).isEmpty();
    }

    @Test
    void aValueOfAnotherTypeExcludesThePointFromAllGroups() {
        for (Object other : Arrays.asList(1.0, true, null, List.of("b"), Map.of())) {
            assertThat(keys("k", Arrays.asList("a", other))).isEmpty();
        }
        assertThat(keys("k[].x", List.of(Map.of("x", "a"), Collections.singletonMap("x", null))))
                .isEmpty();
    }

    @Test
    void theFirstGroupsGetTheirFirstDistinctHits() {
        Map<Object, List<Hit>> groups = TWO_BY_TWO.collect(RANKING, _ -> true);

        assertThat(groups)
                .containsExactly(
                        entry("a", List.of(hit(1, 0), hit(2, 0))),
                        entry("b", List.of(hit(2, 0), hit(5, 0))));
        assertThat(TWO_BY_TWO.isComplete(groups)).isTrue();
        assertThat(TWO_BY_TWO.isComplete(TWO_BY_TWO.collect(RANKING.subList(0, 5), _ -> true)))
                .isFalse();
    }

    @Test
    void unwantedKeysDoNotCountTowardsTheLimit() {
        assertThat(TWO_BY_TWO.collect(RANKING, key -> !key.equals("a")).keySet())
                .containsExactly("b", "c");
    }

    @Test
    void onlyANegativeKeyIsASignedId() {
        assertThat(Grouping.toId(-1L).getIntegerValue()).isEqualTo(-1);
        assertThat(Grouping.toId(0L).hasUnsignedValue()).isTrue();
        assertThat(Grouping.toId("0").getStringValue()).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "group_by: 'k' limit: 0", "group_by: 'k' group_size: 0"})
    void rejects(String request) {
        assertThatThrownBy(() -> grouping(request)).isInstanceOf(HttpRejection.class);
    }

    private static Grouping grouping(String request) {
        return Grouping.of(parse(request, QueryPointGroups.class));
    }

    private static Set<Object> keys(String path, Object value) {
        return grouping("group_by: '" + path + "'").keysOf(Fields.of(Map.of("k", value)));
    }

    private static Member member(long id, Object... keys) {
        return new Member(hit(id, 0), new LinkedHashSet<>(List.of(keys)));
    }
}
