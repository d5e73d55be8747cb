package io.lynse.query.expression;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;

class JsonPathTest {
    private static final String ORDER =
            """
            {"a": {"items": [{"id": 1, "tags": ["x", "y"]}, {"id": null}, {"id": "b", "tags": ["z"]}]},
             "c.d": {"e": 1.5}, "ok": true}\
            """;

    private static @Nullable Object read(String path) {
        return JsonPath.parse(path).read(ORDER);
    }

    @Test
    void selectsMembersAndElements() {
        assertThat(read("ok")).isEqualTo(true);
        assertThat(read("c.d.e")).isEqualTo(1.5);
        assertThat(read("c.d")).isEqualTo("{\"e\": 1.5}");
        assertThat(read("a.items{}.id")).isEqualTo(List.of(1L, "b"));
        assertThat(read("a.items[*].tags[*]")).isEqualTo(List.of("x", "y", "z"));
        assertThat(read("a.items{0}.tags{1}")).isEqualTo("y");
        assertThat(read("a.items[-3].tags{}")).isEqualTo(List.of("x", "y"));
        assertThat(read("a.items{}.tags[-1]")).isEqualTo(List.of("y", "z"));
    }

    @Test
    void givesNullForWhatIsMissing() {
        for (String path : List.of("b", "ok.b", "ok{}", "a.items.id", "a.items{3}", "a.items[-4]"))
            assertThat(read(path)).as(path).isNull();
        assertThat(JsonPath.parse("a").read("{\"a\": 1")).isNull();
    }

    @Test
    void rejectsMalformedPaths() {
        for (String path : List.of("a{", "a{x}", "a{}b", ".a", "a{}.", "a[0}"))
            assertThat(JsonPath.tryParse(path)).as(path).isNull();
    }

    @Test
    void splitsOnlyValidArrays() {
        assertThat(Multivalues.elementsOrJsonArray("[1, null, \"a\", [2]]"))
                .containsExactly(1L, "a", "[2]");
        assertThat(Multivalues.elementsOrJsonArray("[]")).isEmpty();
        assertThat(Multivalues.elementsOrJsonArray("[main]")).containsExactly("[main]");
    }
}
