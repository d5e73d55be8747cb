package io.lynse.shippers.syslog;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.extract.EpochTimes;
import io.lynse.events.extract.LineParser;
import io.lynse.events.model.LogEvent;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;

class SyslogEventsTest {
    /** The year has already changed in the senders' zone. */
    private static final Instant NOW = Instant.parse("2025-12-31T23:00:05Z");

    private final LineParser parser =
            new LineParser(NOW.toEpochMilli() * 1_000_000, ZoneId.of("Europe/Berlin"));

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                            <11>1 2025-03-04T09:15:02.5+02:00 web shop 7 ID - paid | 2025-03-04T07:15:02.500Z | web | shop | paid
                            <11>1 2025-03-04T09:15:02Z EST shop - - - \uFEFFcafé | 2025-03-04T09:15:02Z | EST | shop | café
                            <11>1 - - - - - - | | peer | |
                            <11>1 - web - - - - expires 2027-01-01T00:00:00Z | | web | | expires 2027-01-01T00:00:00Z
                            <11>1 2025-02-30T09:15:02Z web shop - - - paid | | web | shop | paid
                            <11>1 file was not found in there | | peer | | 1 file was not found in there
                            <11>Dec 31 23:59:59 web sshd[7]: bye | 2025-12-31T22:59:59Z | web | sshd | bye
                            <11>Jan  1 00:00:01 web sshd: hi | 2025-12-31T23:00:01Z | web | sshd | hi
                            <11>Jul  4 09:15:02 postfix/smtp[7]: hi | 2025-07-04T07:15:02Z | peer | postfix/smtp | hi
                            <11>Mar  4 09:15:02 fe80::1 kernel: up | 2025-03-04T08:15:02Z | fe80::1 | kernel | up
                            <11>Mar  4 09:15:02 web http://a is up | 2025-03-04T08:15:02Z | web | | http://a is up
                            Mar  4 09:15:02 web cron: ran | 2025-03-04T08:15:02Z | web | cron | ran
                            <11>2025-03-04T09:15:02.123Z esx Hostd: up | 2025-03-04T09:15:02.123Z | esx | Hostd | up
                            <11>2025-03-04 09:15:02,123 shop is up | 2025-03-04T08:15:02.123Z | peer | | shop is up
                            <11>[2025-03-04 09:15:02] up | 2025-03-04T08:15:02Z | peer | | [2025-03-04 09:15:02] up
                            <11>web sshd[7]: hi | | web | sshd | hi
                            12 <11>shop: hi | | peer | shop | hi
                            <11>ERROR: no route to host=db | | peer | | ERROR: no route to host=db
                            <11>{"host":"a","ts":1741079702,"message":"hi"} | 2025-03-04T09:15:02Z | a | | hi
                            <189>52: *Mar  4 09:15:02.123: %SYS-5-X: up | 2025-03-04T08:15:02.123Z | peer | | %SYS-5-X: up
                            <189>52: r1: 000045: .Mar  4 09:15:02 UTC: %SYS-5-X: up | 2025-03-04T09:15:02Z | r1 | | %SYS-5-X: up
                            <189>52: r1: Mar  4 2024 09:15:02 EST: %SYS-5-X: up | 2024-03-04T14:15:02Z | r1 | | %SYS-5-X: up
                            <189>52: 00:01:02: %SYS-5-X: up | | peer | | 00:01:02: %SYS-5-X: up
                            <189>52: 1w2d: %SYS-5-X: up | | peer | | 1w2d: %SYS-5-X: up
                            <189>: 2025 Mar  4 09:15:02 UTC: %ETH-5-X: up | 2025-03-04T09:15:02Z | peer | | %ETH-5-X: up
                            <189>9: RP/0/CPU0:Mar  4 09:15:02 : ifmgr[1]: %IF-3-X : up | 2025-03-04T08:15:02Z | peer | ifmgr | %IF-3-X : up
                            <166>Mar 04 2025 09:15:02 fw : %ASA-6-302013: up | 2025-03-04T08:15:02Z | fw | | %ASA-6-302013: up
                            <189>2025-03-04 09:15:02 sw1 %%01IF/4/UP: up | 2025-03-04T08:15:02Z | sw1 | | %%01IF/4/UP: up
                            <134>1 1741079702.25 MX60 flows a=1 b=2 c=3 | 2025-03-04T09:15:02.250Z | MX60 | flows | flows a=1 b=2 c=3
                            <189>date=2025-03-04 time=09:15:02 devname="fw" | 2025-03-04T08:15:02Z | peer | | date=2025-03-04 time=09:15:02 devname="fw"
                            <11>Mar  4 09:15:02 fw CEF:0 | 2025-03-04T08:15:02Z | fw | | CEF:0
                            <11>Mar  4 09:15:02 web shop[7] paid | 2025-03-04T08:15:02Z | web | shop | paid
                    <13 | | peer | | <13
                    """)
    void readsTheHeader(
            String line,
            @Nullable String time,
            String host,
            @Nullable String app,
            @Nullable String message) {
        assertThat(parse(line))
                .extractingByKeys("_time", "host", "appname", "message")
                .containsExactly(time, host, app, message);
        // Any start of the line must be readable too.
        for (int end = 1; end < line.length(); end++)
            assertThat(parse(line.substring(0, end).strip())).containsKey("host");
    }

    @Test
    void structuredDataBecomesFields() {
        assertThat(
                        parse(
                                "<165>1 - web shop 7 PAY [order@32473 note=\"a \\\"[b\\] \\n\""
                                        + " host=\"x\"][origin ip=\"1\" ip=\"2\"] \uFEFFuser=ann"))
                .containsAllEntriesOf(
                        Map.of(
                                "order.note",
                                "a \"[b] \\n",
                                "origin.ip",
                                "1,2",
                                "user",
                                "ann",
                                "host",
                                "web",
                                "level",
                                "notice",
                                "severity",
                                5L,
                                "facility_name",
                                "local4",
                                "procid",
                                "7",
                                "msgid",
                                "PAY",
                                "_source",
                                "shop"));
    }

    @Test
    void longStructuredDataIsRead() {
        assertThat(
                        parse(
                                "<11>1 - - - - - "
                                        + "[a b=\"c\"]".repeat(20_000)
                                        + "[d e=\""
                                        + "\\]".repeat(20_000)
                                        + "\"] end"))
                .containsEntry("d.e", "]".repeat(20_000))
                .containsEntry("message", "end");
    }

    @Test
    void theHeaderWinsAndTheMessagesValuesAreKept() {
        assertThat(
                        parse(
                                "<11>Mar  4 09:15:02 web ups:@cee:"
                                    + " {\"host\":\"db\",\"level\":3,\"source\":\"mains\",\"a\":{\"b\":1}}"))
                .containsAllEntriesOf(
                        Map.of(
                                "host",
                                "web",
                                "extracted_host",
                                "db",
                                "level",
                                "error",
                                "extracted_level",
                                3L,
                                "_source",
                                "ups",
                                "extracted_source",
                                "mains",
                                "a.b",
                                1L));
    }

    @Test
    void aLevelNameInTheMessageWinsOverTheSeverity() {
        assertThat(parse("<14>shop: level=error"))
                .containsEntry("level", "error")
                .containsEntry("severity_name", "info");
    }

    private Map<String, Object> parse(String line) {
        LogEvent event = new LogEvent().reset(line);
        long nanos = SyslogEvents.parse(event, "peer", parser);
        assertThat(event.raw()).isEqualTo(line);
        var fields = new HashMap<String, Object>();
        if (nanos != EpochTimes.NONE)
            fields.put("_time", Instant.EPOCH.plusNanos(nanos).toString());
        for (int i = 0; i < event.fieldCount(); i++)
            fields.put(event.field(i).name(), event.field(i).value());
        return fields;
    }
}
