package io.lynse.events.extract;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.LogEvent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;

/** In the tables, {@code @} stands for the timestamp and its brackets. */
class AccessLogFieldsTest {
    private static final String TIMESTAMP = "[04/Mar/2026:10:15:02 +0100]";
    private static final Instant TIME = Instant.parse("2026-03-04T09:15:02Z");
    private static final String LINE = "192.0.2.7 - - @ \"GET /a HTTP/1.1\" 404 5";

    private final LineParser parser = new LineParser(1_773_000_000_000_000_000L);
    private final LogEvent event = new LogEvent();

    private Instant parse(String line) {
        // The line is a slice, so a read outside its bounds changes the result.
        byte[] bytes =
                ("1" + line.replace("@", TIMESTAMP) + "0\" \"x\"").getBytes(StandardCharsets.UTF_8);
        return Instant.EPOCH.plusNanos(parser.parse(event.reset(bytes, 1, bytes.length - 7)));
    }

    private Map<String, Object> fields() {
        var fields = new HashMap<String, Object>();
        for (int i = 0; i < event.fieldCount(); i++)
            fields.put(event.field(i).name(), event.field(i).value());
        return fields;
    }

    /** Returns the fields in their order, with strings in single quotes. */
    private String describe() {
        var text = new StringJoiner(" ");
        for (int i = 0; i < event.fieldCount(); i++) {
            Object value = event.field(i).value();
            text.add(
                    event.field(i).name()
                            + "="
                            + (value instanceof String ? "'" + value + "'" : value));
        }
        return text.toString();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    192.0.2.7 id ann                 | client_ip='192.0.2.7' ident='id' user='ann'
                    ::1 - Ann Lee                    | client_ip='::1' user='Ann Lee'
                    fe80::1%eth0 - ""                | client_ip='fe80::1%eth0'
                    `unix: - `                       | client_ip='unix:'
                    gw.example - a host=b [1 2020    | client_ip='gw.example' user='a host=b [1 2020'
                    192.0.2.7:5100 - -               | client_ip='192.0.2.7:5100'
                    192.0.2.7, 2001:db8::2 - -       | client_ip='192.0.2.7, 2001:db8::2'
                    - - ann                          | user='ann'
                    shop.example:443 2001:db8::2 - - | vhost='shop.example' vhost_port=443 client_ip='2001:db8::2'
                    [::1]:80 gw.example - ann        | vhost='[::1]' vhost_port=80 client_ip='gw.example' user='ann'
                    shop.example 192.0.2.7 - -       | vhost='shop.example' client_ip='192.0.2.7'
                    198.51.100.1 192.0.2.7 - -       | client_ip='192.0.2.7'
                    INFO 192.0.2.7 - -               | client_ip='192.0.2.7'
                    """)
    void readsTheColumnsBeforeTheTimestamp(String columns, String expected) {
        assertThat(parse(columns + " @ \"-\" 408 -")).isEqualTo(TIME);
        assertThat(describe()).isEqualTo(expected + " status=408");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    "GET /?status=7&host=x HTTP/1.1" 200 5  | method='GET' uri='/?status=7&host=x' protocol='HTTP/1.1' status=200 bytes=5
                    "GET /a;host=x source=y HTTP/2.0" 400 0 | method='GET' uri='/a;host=x source=y' protocol='HTTP/2.0' status=400 bytes=0
                    "GET /old" 009 -                        | method='GET' uri='/old' status=9
                    "" 000 99999999999999999999             | status=0
                    "\\x16\\x03 \\x01 HTTP/1.1" 400 1       | status=400 bytes=1
                    "SSH-2.0-OpenSSH Debian" 400 1          | status=400 bytes=1
                    "GET /a b" 400 1                        | status=400 bytes=1
                    "-" - - "" "a\\" 200 5 \\"b\\\\"        | user_agent='a\\" 200 5 \\"b\\\\'
                    "-" 200 - "/?a=1,b=2" "x (y; host=z)"   | status=200 referer='/?a=1,b=2' user_agent='x (y; host=z)'
                    "-" 200 - "-" "truncated; host=z        | status=200
                    "-" 200 - "-" "-" "192.0.2.1, 10.0.0.2" | status=200 forwarded_for='192.0.2.1, 10.0.0.2'
                    "-" 200 - "-" "-" "a host=z" 17 rt=0.5  | status=200 rt='0.5'
                    "-" 200 - "-" "-" "10.0.0.2:80" u="a b" | status=200 u='a b'
                    "-" 200 - host=web-1 status=hit         | status='hit' host='web-1'
                    "-" 200 - {"trace":"a1","status":7}     | status=200 trace='a1'
                    """)
    void readsTheColumnsAfterTheTimestamp(String columns, String expected) {
        assertThat(parse("- - - @ " + columns)).isEqualTo(TIME);
        assertThat(describe()).isEqualTo(expected);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    `<190>Mar  4 09:15:03 web-1 nginx: `                    | host=web-1
                    `Mar  4 09:15:03 web-1 httpd[7]: `                      | host=web-1
                    `2026-03-04T10:15:03.000000+01:00 web-1 nginx:  `       | host=web-1
                    `<14>1 2026-03-04T09:15:03Z web-1 nginx - - - `         | host=web-1
                    `<14>1 2026-03-04T09:15:03Z - a 7 - [x b="] c"][y] \uFEFF` | b=] c
                    `2026-03-04T09:15:03Z stdout F `                        | stream=stdout
                    `2026-03-04T09:15:03Z `                                 |
                    `[2026-03-04 09:15:03] `                                |
                    """)
    void readsALineAfterAHeaderThatKeepsItsTimeAndFields(String header, String field) {
        parse(LINE);
        Map<String, Object> expected = fields();
        if (field != null) expected.put(field.split("=")[0], field.split("=")[1]);

        assertThat(parse(header + LINE)).isEqualTo(TIME.plusSeconds(1));
        assertThat(fields()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "message"})
    void readsALineInsideADocument(String member) {
        parse(
                "{\"ts\":1772615702,\"host\":\"web-1\",\"bytes\":9,\"%s\":\"%s\\n\"}"
                        .formatted(member, LINE.replace("\"", "\\\"")));

        assertThat(fields())
                .containsAllEntriesOf(Map.of("host", "web-1", "bytes", 9L, "status", 404L));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "could not parse " + LINE,
                "job 7 done @ \"GET /a HTTP/1.1\" 404 5",
                "2026-03-04 09:15:02 WARN could not parse " + LINE,
                "192.0.2.7 - - [main] \"GET /a HTTP/1.1\" 404 5",
                "192.0.2.7 - - @ \"GET /a HTTP/1.1\" 404 5ms",
                "192.0.2.7 - - @ \"GET /a HTTP/1.1\" 404",
                "192.0.2.7 - - @ \"GET /a",
                "192.0.2.7 - -"
            })
    void otherLinesGetNoColumns(String line) {
        parse(line);
        assertThat(fields()).isEmpty();
    }

    @Test
    void hugeColumnsAreSlicesOfTheLine() {
        String text = "a [".repeat(100_000);

        assertThat(parse("::1 - " + text + " @ \"GET /" + text + " HTTP/1.1\" 414 0"))
                .isEqualTo(TIME);

        assertThat(fields()).containsEntry("user", text).containsEntry("uri", "/" + text);
        for (int i = 0; i < event.fieldCount(); i++)
            assertThat(event.offsetInRaw(event.field(i))).isNotNegative();
    }

    /**
     * The reference is a writer of the formats: the fields must be the values that it was given.
     */
    @Test
    void returnsWhatAServerHasWrittenWhateverAClientSends() {
        long seed = Long.getLong("lynse.seed", 1);
        var random = new Random(seed);
        for (int round = 0; round < Integer.getInteger("lynse.seeds", 1) * 500; round++) {
            var expected = new HashMap<String, Object>();
            String line = write(random, expected);

            assertThat(parse(line)).as("lynse.seed=%d: %s", seed, line).isEqualTo(TIME);
            assertThat(fields()).as("lynse.seed=%d: %s", seed, line).isEqualTo(expected);

            // A truncated line has no field that the whole line lacks.
            parse(
                    line.substring(
                            0, random.nextInt(line.indexOf("\" 503 ") + 7, line.length() + 1)));
            assertThat(expected.keySet())
                    .as("lynse.seed=%d: %s", seed, event.raw())
                    .containsAll(fields().keySet());
        }
    }

    private static String write(Random random, Map<String, Object> fields) {
        var line = new StringBuilder();
        if (random.nextBoolean()) {
            line.append("<190>Mar  4 09:15:02 web-1 nginx: ");
            fields.put("host", "web-1");
        }
        if (random.nextBoolean()) {
            line.append("shop.example:443 ");
            fields.putAll(Map.of("vhost", "shop.example", "vhost_port", 443L));
        }
        String client = pick(random, "192.0.2.7", "::1", "2001:db8::", "gw.example", "unix:");
        long bytes = random.nextLong(1L << 40);
        fields.putAll(
                Map.of("method", "PUT", "protocol", "HTTP/1.1", "status", 503L, "bytes", bytes));
        line.append(
                "%s - %s @ \"PUT %s HTTP/1.1\" 503 %d"
                        .formatted(
                                column(fields, "client_ip", client),
                                column(fields, "user", clientText(random)),
                                column(fields, "uri", "/" + clientText(random)),
                                bytes));
        if (random.nextBoolean()) {
            line.append(" \"" + column(fields, "referer", clientText(random)) + "\"");
            line.append(" \"" + column(fields, "user_agent", clientText(random)) + "\"");
            if (random.nextBoolean()) line.append(" \"x" + clientText(random) + "\"");
        }
        if (random.nextBoolean()) line.append(" rt=" + column(fields, "rt", "0.25"));
        return line.toString();
    }

    private static String column(Map<String, Object> fields, String name, String value) {
        if (!value.isEmpty() && !value.equals("-")) fields.put(name, value);
        return value;
    }

    /** Returns text with the escapes of Apache. */
    private static String clientText(Random random) {
        var text = new StringBuilder();
        for (int left = random.nextInt(6); left > 0; left--)
            text.append(
                    pick(
                            random,
                            " ",
                            "-",
                            "\"",
                            "\\",
                            "[",
                            "]",
                            ";",
                            ",",
                            "é",
                            "host=x",
                            "status=7",
                            "ts=1772000000",
                            " 200 5 ",
                            "10.0.0.1",
                            "{",
                            "}"));
        return text.toString().replace("\\", "\\\\").replace("\"", "\\\"");
    }

    private static String pick(Random random, String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
