package io.lynse.model.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.error.LynseException;
import io.lynse.model.field.Fields;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

class FieldChangeTest {
    private static final KeyPath.Every EVERY = new KeyPath.Every();
    private static final Map<String, Object> X = object("x", 1);
    private static final Map<String, Object> ARRAY = object("a", List.of(object("y", 2), 5));

    static final List<Arguments> TABLE =
            List.of(
                    arguments(
                            "a set keeps other keys and their order",
                            object("x", 0, "y", 2),
                            set(),
                            "{x=1, y=2}"),
                    arguments(
                            "a set does not merge nested objects",
                            object("x", object("z", 3)),
                            set(),
                            "{x=1}"),
                    arguments(
                            "a null is stored",
                            X,
                            new FieldChange.Set(
                                    KeyPath.ROOT, Fields.of(Collections.singletonMap("x", null))),
                            "{x=null}"),
                    arguments("a set creates its path", object(), set("a", "b"), "{a={b={x=1}}}"),
                    arguments("a set replaces a scalar", object("a", 7), set("a"), "{a={x=1}}"),
                    arguments(
                            "a set changes one element", ARRAY, set("a", 0), "{a=[{y=2, x=1}, 5]}"),
                    arguments(
                            "a set ignores a missing element",
                            ARRAY,
                            set("a", 2),
                            "{a=[{y=2}, 5]}"),
                    arguments(
                            "a set changes every element",
                            ARRAY,
                            set("a", EVERY),
                            "{a=[{y=2, x=1}, {x=1}]}"),
                    arguments(
                            "an index makes an empty array", object("a", 7), set("a", 0), "{a=[]}"),
                    arguments(
                            "an overwrite drops all keys",
                            ARRAY,
                            new FieldChange.Overwrite(Fields.of(X)),
                            "{x=1}"),
                    arguments(
                            "a removal drops a key", object("x", 1, "y", 2), remove("x"), "{y=2}"),
                    arguments("a removal ignores a missing path", X, remove("x", "y"), "{x=1}"),
                    arguments(
                            "a removal reaches every element",
                            ARRAY,
                            remove("a", EVERY, "y"),
                            "{a=[{}, 5]}"),
                    arguments(
                            "a removal reaches one element",
                            ARRAY,
                            remove("a", 0, "y"),
                            "{a=[{}, 5]}"),
                    arguments("a removal empties an array", ARRAY, remove("a", EVERY), "{a=[]}"),
                    arguments(
                            "a removal keeps an element", ARRAY, remove("a", 0), "{a=[{y=2}, 5]}"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void applies(String when, Map<String, Object> before, FieldChange change, String after) {
        assertThat(apply(before, change)).hasToString(after);
        assertThat(FieldChange.decode(change.encode())).isEqualTo(change);
    }

    @Test
    void elementsDoNotShareTheValuesOfASet() {
        var nested = new FieldChange.Set(path("a", EVERY), Fields.of(object("n", X)));
        assertThat(apply(ARRAY, nested, remove("a", 0, "n", "x")))
                .hasToString("{a=[{y=2, n={}}, {n={x=1}}]}");
    }

    @Test
    void theEncodingIsStable() {
        var hex = HexFormat.of();
        assertThat(hex.formatHex(remove("a", 258, EVERY).encode()))
                .isEqualTo("0303" + "010100000061" + "0202010000" + "03");
        assertThat(hex.formatHex(new FieldChange.Set(KeyPath.ROOT, Fields.EMPTY).encode()))
                .isEqualTo("0100" + "00000000");
        assertThat(hex.formatHex(new FieldChange.Overwrite(Fields.EMPTY).encode()))
                .isEqualTo("02" + "00000000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "04",
                "02",
                "0200000000ff",
                "0300",
                "030103",
                "030104",
                "030101ffffffff",
                "03010101000000ff",
                "030101010000006100",
                "030201010000006102ffffffff"
            })
    void malformedBytesAreRejected(String hex) {
        assertThatThrownBy(() -> FieldChange.decode(HexFormat.of().parseHex(hex)))
                .isInstanceOf(LynseException.class);
    }

    @Test
    void aResultThatIsTooDeepIsRejected() {
        Map<String, Object> deep = X;
        for (int depth = 1; depth < 128; depth++) deep = object("a", deep);
        Fields values = Fields.of(deep);
        assertThat(apply(object(), new FieldChange.Set(KeyPath.ROOT, values))).isEqualTo(values);
        assertThatThrownBy(() -> apply(X, new FieldChange.Set(path("a"), values)))
                .isInstanceOf(LynseException.class);
    }

    @Test
    void aSetOnManyElementsStopsAtTheSizeLimit() {
        var change =
                new FieldChange.Set(path("a", EVERY), Fields.of(object("x", "x".repeat(1 << 20))));
        assertThatThrownBy(() -> apply(object("a", Collections.nCopies(100_000, true)), change))
                .isInstanceOf(LynseException.class);
    }

    private static Fields apply(Map<String, Object> before, FieldChange... changes) {
        return Fields.checked(FieldChange.apply(List.of(changes), Fields.of(before).encoded()));
    }

    private static FieldChange set(Object... segments) {
        return new FieldChange.Set(path(segments), Fields.of(X));
    }

    private static FieldChange remove(Object... segments) {
        return new FieldChange.Remove(path(segments));
    }

    private static KeyPath path(Object... segments) {
        return new KeyPath(Arrays.stream(segments).map(FieldChangeTest::segment).toList());
    }

    private static KeyPath.Segment segment(Object value) {
        return switch (value) {
            case String key -> new KeyPath.Key(key);
            case Integer index -> new KeyPath.Index(index);
            default -> EVERY;
        };
    }

    private static Map<String, Object> object(Object... pairs) {
        var object = new LinkedHashMap<String, Object>();
        for (int i = 0; i < pairs.length; i += 2) object.put((String) pairs[i], pairs[i + 1]);
        return object;
    }
}
