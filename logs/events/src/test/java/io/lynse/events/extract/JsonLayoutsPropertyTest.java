package io.lynse.events.extract;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.lynse.events.model.LogEvent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/** Compares {@link JsonLayouts} with the general parser. Each character stands for one byte. */
class JsonLayoutsPropertyTest {
    private static final String HOLE = "\1\1";
    private static final List<String> NAMES =
            List.of(
                    "a",
                    "b",
                    "c",
                    "a.b",
                    "",
                    "\\u0061",
                    "level",
                    "q\\\"",
                    "\303\251",
                    "\377",
                    "#033[1ma",
                    "a_name_of_more_than_16_bytes",
                    "n".repeat(100),
                    "n".repeat(300));
    private static final List<String> SPACES = List.of("", "", "", "", "", " ", "\t ", "\r\n");
    private static final List<String> COMMON_VALUES =
            List.of("\"x\"", "\"request completed\"", "200", "0", "1.5", "true");
    private static final List<String> OTHER_VALUES =
            List.of(
                    """
                    "" "a\\"b" "\\\\" "\\u00e9" "\\ud83d\\ude00" "\\ud83d" "\\u12" "\\x" "\303\251" \
                    "\377\300" "a#b" "#033[31mred" "\033[0m" "\\u001b[1mb" "a\tb" "a,\\"b\\":1}" "open \
                    "1234567" "12345678" -0 -1 00 01 1. .5 1e5 1E+5 1e 1e999 -1.50 1x - +1 NaN \
                    -Infinity 999999999999999999 9223372036854775807 9223372036854775808 false \
                    tru null nul {} {"a":1} {"b":{"c":null}} [] [1,"]",{"a":2}] [1, , \0 \200\
                    """
                            .split(" "));
    private static final String MUTATIONS = "\"\\{}[],: 0n#\200";

    private final JsonLayouts layouts = new JsonLayouts();
    private final LogEvent actual = new LogEvent();

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Long.getLong("lynse.seeds", 12));
    }

    @ParameterizedTest(name = "lynse.seed={0}")
    @MethodSource("seeds")
    void fieldsEqualThoseOfTheGeneralParser(long seed) {
        var random = new Random(new Random(seed).nextLong());
        var shapes = new ArrayList<>(List.of("{\"a\":" + HOLE + ",\"b\":" + HOLE + "}"));
        for (int i = 0; i < 4; i++)
            shapes.add(pick(SPACES, random) + object(random, 0) + pick(SPACES, random));
        for (int i = 0; i < 300; i++) {
            var line = new StringBuilder(pick(shapes, random));
            for (int at = line.indexOf(HOLE); at >= 0; at = line.indexOf(HOLE))
                line.replace(at, at + HOLE.length(), value(random));
            if (random.nextInt(8) == 0) mutate(line, random);
            // The bytes after the line can complete a value or a literal.
            assertSameFields(line.toString(), pick(List.of("", "1}", "\"}".repeat(12)), random));
        }
        assertThat(layouts.hits()).isPositive();
    }

    private static String object(Random random, int depth) {
        var members = new ArrayList<String>();
        for (int i = random.nextInt(5); i > 0; i--) {
            int kind = random.nextInt(10);
            String value =
                    kind == 0 ? "null" : kind < 3 && depth < 3 ? object(random, depth + 1) : HOLE;
            members.add(
                    String.join(
                            pick(SPACES, random),
                            "",
                            '"' + pick(NAMES, random) + '"',
                            ":",
                            value,
                            ""));
        }
        return "{" + String.join(",", members) + "}";
    }

    private static String value(Random random) {
        if (random.nextInt(30) == 0) return " " + pick(COMMON_VALUES, random);
        return pick(random.nextInt(4) == 0 ? OTHER_VALUES : COMMON_VALUES, random);
    }

    private static void mutate(StringBuilder line, Random random) {
        int at = random.nextInt(line.length());
        char character = MUTATIONS.charAt(random.nextInt(MUTATIONS.length()));
        switch (random.nextInt(5)) {
            case 0 -> line.setLength(at);
            case 1 -> line.deleteCharAt(at);
            case 2 -> line.insert(at, character);
            case 3 -> line.append(character);
            default -> line.setCharAt(at, character);
        }
    }

    @Test
    void everyValueIsReadAlikeInAKnownLayout() {
        learn("{\"a\":1,\"b\":{\"c\":2}}");
        for (String value : OTHER_VALUES) {
            assertSameFields("{\"a\":" + value + ",\"b\":{\"c\":2}}", " ".repeat(16));
            assertSameFields("{\"a\":1,\"b\":{\"c\":" + value + "}}", "");
        }
    }

    @Test
    void theObjectsAroundAnArrayCountTowardItsDepth() {
        learn("{\"a\":{\"b\":1}}");
        for (int depth = JsonCursor.DEPTH_MAX - 3; depth <= JsonCursor.DEPTH_MAX; depth++)
            assertSameFields("{\"a\":{\"b\":" + "[".repeat(depth) + "]".repeat(depth) + "}}", "");
    }

    @Test
    void theTrieOfAWideObjectIsBounded() {
        var line = new StringBuilder("{\"a\":1");
        for (int i = 0; i < 2 * JsonLayouts.STEPS_MAX; i++) line.append(",\"f" + i + "\":1");
        for (int i = 0; i < JsonLayouts.OBJECTS_BEFORE_LEARNING + 2; i++)
            assertSameFields(line + "}", "");
        assertThat(layouts.fieldCapacity()).isEqualTo(2 * JsonLayouts.STEPS_MAX);
    }

    private void learn(String line) {
        for (int i = 0; i < JsonLayouts.OBJECTS_BEFORE_LEARNING + 2; i++)
            assertSameFields(line, "");
        assertThat(layouts.hits()).isEqualTo(1);
    }

    private void assertSameFields(String line, String following) {
        byte[] bytes = ("{\"" + line + following).getBytes(ISO_8859_1);
        int length = line.length();
        var expected = new LogEvent().reset(bytes, 2, length);
        boolean valid = FieldExtractor.json(bytes, 2, length, expected);
        assertThat(
                        layouts.extract(bytes, 2, length, actual.reset(bytes, 2, length))
                                + describe(actual))
                .as(line)
                .isEqualTo(valid + describe(expected));
    }

    private static String describe(LogEvent event) {
        var text = new StringBuilder();
        for (int i = 0; i < event.fieldCount(); i++) {
            LogEvent.Field field = event.field(i);
            text.append('\n').append(field.name()).append(' ').append(field.type());
            text.append(" at ").append(event.offsetInRaw(field)).append(": ");
            text.append(new String(field.bytes(), field.offset(), field.length(), ISO_8859_1));
        }
        return text.toString();
    }

    private static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }
}
