package io.lynse.events.extract;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.List;

/** The parsers keep state from earlier lines, which must not change any result. */
class ParserShortcutsTest {
    private static final List<String> MINUTES =
            List.of(
                    "2026-01-15T10:20",
                    "2026-01-15 10:20",
                    "2026-01-15T10:21",
                    "2026/07/15  1:21",
                    "2026-1-15 10:21:",
                    "2026-02-30T10:21",
                    "1969-12-31T23:59",
                    "2262-04-11T23:47");
    private static final List<String> ENDINGS =
            List.of(
                    "",
                    ":5",
                    ":05",
                    ":59Z",
                    ":60Z",
                    ":055",
                    ":05.",
                    ":05.Z",
                    ":05.+01",
                    ":05.1",
                    ":05,123 x",
                    ":05.123456789Z",
                    ":05.1234567891Z",
                    ":05+02:00",
                    ":05.5-0330",
                    ":05-x",
                    ":05 PM",
                    ":05 +0800",
                    ":05 CEST",
                    ":05[Asia/Tokyo]",
                    " AM",
                    ".05Z");

    private static TimestampParser newParser() {
        return new TimestampParser(new SenderClock(0, ZoneId.of("Europe/Paris")));
    }

    private static long parse(TimestampParser parser, String text) {
        byte[] bytes = ("x" + text + "7").getBytes(StandardCharsets.US_ASCII);
        return parser.parseLeading(bytes, 1, 1 + text.length());
    }

    @Test
    void timestampDoesNotDependOnThePreviousTimestamp() {
        List<String> texts =
                MINUTES.stream().flatMap(minute -> ENDINGS.stream().map(minute::concat)).toList();
        for (String text : texts) {
            long expected = parse(newParser(), text);
            for (String previous : texts) {
                var parser = newParser();
                parse(parser, previous);
                assertThat(parse(parser, text))
                        .as("%s after %s", text, previous)
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void cachedNamesThatDifferInOneByteStayDistinct() {
        for (int length = 1; length <= 70; length++) {
            for (int changed = 0; changed < length; changed++) {
                String name = "a".repeat(changed) + "\0" + "a".repeat(length - changed - 1);
                for (String rest : List.of("", "\":1,\"b\":2}", "\":\"other\"}")) {
                    byte[] bytes = ("{" + name + rest).getBytes(StandardCharsets.US_ASCII);
                    assertThat(FieldNameCache.get(bytes, 1, length)).isEqualTo(name);
                }
            }
        }
    }
}
