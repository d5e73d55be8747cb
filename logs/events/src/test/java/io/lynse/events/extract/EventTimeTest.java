package io.lynse.events.extract;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.model.LogEvent;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.time.ZoneId;

/** The time that ingest gives to the lines of real programs. */
class EventTimeTest {
    private static final String ARRIVAL = "2026-03-10T12:00:00Z";
    private static final Instant WRITTEN = Instant.parse("2026-03-04T09:15:02Z");
    private static final String OTHER = "2025-01-01T00:00:00Z";

    private static LineParser parser(String arrival, String zone) {
        return new LineParser(
                Instant.parse(arrival).getEpochSecond() * 1_000_000_000, ZoneId.of(zone));
    }

    private static String time(LineParser parser, String line) {
        long nanos = parser.parse(new LogEvent().reset(line.replace("OTHER", OTHER)));
        return nanos == EpochTimes.NONE ? "none" : Instant.EPOCH.plusNanos(nanos).toString();
    }

    private static String time(String line) {
        return time(parser(ARRIVAL, "UTC"), line);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"created\":\"2026-03-04T09:15:02Z\",\"date\":\"2027-04-12 10:00\"}",
                "{\"logged\":\"2026-03-04T09:15:02Z\",\"start_time\":\"2026-03-04T08:00:00Z\"}",
                "{\"when\":\"2026-03-04T09:15:02Z\",\"dt\":1500000000}",
                "{\"msg\":\"2020-01-01 00:00:00 is old\",\"date\":\"2026-03-04T09:15:02Z\"}",
                "{\"date\":\"2026-03-04T09:15:02Z\",\"expires\":\"2027-01-01T00:00:00Z\"}"
            })
    void aVagueNameLosesOnlyToAnEarlierTimestamp(String line) {
        assertThat(time(line)).isEqualTo("2026-03-04T09:15:02Z");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '~',
            quoteCharacter = '`',
            textBlock =
                    """
                    nginx access          ~ 000 ~ 192.0.2.7 - - [04/Mar/2026:17:15:02 +0800] "GET / HTTP/1.1" 200 5
                    nginx error           ~ 000 ~ 2026/03/04 09:15:02 [error] 31#31: *5 connect() failed
                    Apache 2.2 error      ~ 000 ~ [Wed Mar 04 09:15:02 2026] [error] [client 192.0.2.7] denied
                    Apache 2.4 error      ~ 123 ~ [Wed Mar 04 09:15:02.123000 2026] [core:notice] [pid 1] AH00094
                    HAProxy               ~ 123 ~ 192.0.2.7:3317 [04/Mar/2026:09:15:02.123] in app/s1 10/0/30/69/109 200
                    Squid                 ~ 123 ~ 1772615702.123    180 192.0.2.7 TCP_MISS/200 411 GET http://example.com/
                    Envoy access          ~ 123 ~ [2026-03-04T09:15:02.123Z] "GET / HTTP/2" 204 - 154 0 226
                    Envoy                 ~ 123 ~ [2026-03-04 09:15:02.123][1][info][main] starting
                    Caddy                 ~ 125 ~ {"level":"info","ts":1772615702.125,"logger":"http","msg":"handled"}
                    IIS                   ~ 000 ~ 2026-03-04 09:15:02 192.0.2.1 GET /default.htm - 80 - 192.0.2.7
                    CloudFront            ~ 000 ~ 2026-03-04\t09:15:02\tFRA2\t182\t192.0.2.7\tGET
                    Tomcat                ~ 123 ~ 04-Mar-2026 09:15:02.123 INFO [main] org.apache.catalina.Server start
                    java.util.logging     ~ 000 ~ Mar 04, 2026 9:15:02 AM com.example.App main
                    java.util.logging 21  ~ 000 ~ Mar 04, 2026 9:15:02\u202fAM com.example.App main
                    Java Date             ~ 000 ~ Wed Mar 04 10:15:02 CET 2026 started
                    log4j DATE            ~ 123 ~ 04 Mar 2026 09:15:02,123 INFO  [main] started
                    log4j2 JsonLayout     ~ 123 ~ {"instant":{"epochSecond":1772615702,"nanoOfSecond":123000000}}
                    log4j2 timeMillis     ~ 123 ~ {"timeMillis":1772615702123,"level":"INFO"}
                    Spring Boot           ~ 123 ~ 2026-03-04T10:15:02.123+01:00  INFO 7 --- [main] c.e.App : Started
                    Kafka                 ~ 123 ~ [2026-03-04 09:15:02,123] INFO [KafkaServer id=1] started
                    Elasticsearch         ~ 123 ~ [2026-03-04T09:15:02,123][INFO ][o.e.n.Node] [es1] started
                    RabbitMQ              ~ 123 ~ 2026-03-04 10:15:02.123000+01:00 [info] <0.230.0> started
                    Erlang SASL           ~ 000 ~ =INFO REPORT==== 4-Mar-2026::09:15:02 ===
                    Go log                ~ 000 ~ 2026/03/04 09:15:02 listening
                    Go slog               ~ 123 ~ time=2026-03-04T10:15:02.123+01:00 level=INFO msg=started
                    Go Time               ~ 000 ~ {"time":"2026-03-04 17:15:02 +0800 CST m=+0.01","msg":"started"}
                    gin                   ~ 000 ~ [GIN] 2026/03/04 - 09:15:02 | 200 | 1.2ms | 192.0.2.7 | GET "/"
                    klog                  ~ 123 ~ I0304 09:15:02.123000       1 server.go:12] started
                    glog                  ~ 123 ~ E20260304 09:15:02.123000 4711 main.cc:7] failed
                    zap                   ~ 125 ~ {"level":"info","ts":1772615702.125,"msg":"started"}
                    zap console           ~ 123 ~ 2026-03-04T17:15:02.123+0800\tINFO\tmain.go:7\tup\t{"port": 80}
                    zerolog               ~ 000 ~ {"level":"info","time":"2026-03-04T10:15:02+01:00","message":"up"}
                    logrus                ~ 000 ~ time="2026-03-04T04:15:02-05:00" level=info msg=started
                    Redis                 ~ 123 ~ 1:M 04 Mar 2026 09:15:02.123 * Ready to accept connections
                    Redis 3               ~ 123 ~ 1:M 04 Mar 09:15:02.123 * The server is now ready
                    MySQL                 ~ 123 ~ 2026-03-04T09:15:02.123000Z 0 [System] [MY-010931] [Server] ready
                    MariaDB               ~ 000 ~ 2026-03-04  9:15:02 0 [Note] InnoDB: started
                    PostgreSQL            ~ 123 ~ 2026-03-04 01:15:02.123 PST [311] LOG:  checkpoint starting
                    MongoDB               ~ 123 ~ {"t":{"$date":"2026-03-04T10:15:02.123+01:00"},"s":"I","msg":"up"}
                    ClickHouse            ~ 123 ~ 2026.03.04 09:15:02.123000 [ 1 ] {} <Information> Application: up
                    Python logging        ~ 123 ~ 2026-03-04 09:15:02,123 - app - INFO - started
                    gunicorn              ~ 000 ~ [2026-03-04 17:15:02 +0800] [7] [INFO] Booting worker
                    Django                ~ 000 ~ [04/Mar/2026 09:15:02] "GET / HTTP/1.1" 200 5
                    werkzeug              ~ 000 ~ 192.0.2.7 - - [04/Mar/2026 09:15:02] "GET / HTTP/1.1" 200 -
                    python-json-logger    ~ 123 ~ {"message":"until 2027-01-01 00:00:00","asctime":"2026-03-04 09:15:02,123"}
                    loguru                ~ 125 ~ {"text":"up\\n","record":{"time":{"timestamp":1772615702.125}}}
                    structlog             ~ 123 ~ {"event":"up","timestamp":"2026-03-04T09:15:02.123000Z"}
                    Ruby Logger           ~ 123 ~ I, [2026-03-04T09:15:02.123000 #7]  INFO -- : started
                    Rails                 ~ 000 ~ Started GET "/" for 192.0.2.7 at 2026-03-04 10:15:02 +0100
                    PHP                   ~ 000 ~ [04-Mar-2026 10:15:02 Europe/Berlin] PHP Warning:  Undefined variable
                    PHP-FPM               ~ 000 ~ [04-Mar-2026 09:15:02] NOTICE: ready to handle connections
                    pino                  ~ 123 ~ {"level":30,"time":1772615702123,"hostname":"h","msg":"up"}
                    bunyan                ~ 123 ~ {"name":"app","msg":"up","time":"2026-03-04T09:15:02.123Z","v":0}
                    winston               ~ 123 ~ {"level":"info","message":"up","timestamp":"2026-03-04T09:15:02.123Z"}
                    NestJS                ~ 000 ~ [Nest] 7  - 03/04/2026, 9:15:02 AM     LOG [NestFactory] Starting
                    JavaScript Date       ~ 000 ~ Wed Mar 04 2026 17:15:02 GMT+0800 (China Standard Time) up
                    Serilog               ~ 123 ~ 2026-03-04 17:15:02.123 +08:00 [INF] started
                    Serilog compact       ~ 123 ~ {"@t":"2026-03-04T09:15:02.1230000Z","@mt":"started"}
                    .NET                  ~ 000 ~ 3/4/2026 9:15:02 AM started
                    .NET long             ~ 000 ~ Wednesday, March 4, 2026 9:15:02 AM started
                    .NET German           ~ 000 ~ 04.03.2026 09:15:02 gestartet
                    Boost.Log             ~ 123 ~ [2026-Mar-04 09:15:02.123000] [info] started
                    Android               ~ 123 ~ 03-04 09:15:02.123  1702  2113 I ActivityManager: started
                    journald              ~ 123 ~ {"__REALTIME_TIMESTAMP":"1772615702123000","MESSAGE":"up"}
                    journalctl short-full ~ 000 ~ Wed 2026-03-04 10:15:02 CET gw-1 app[7]: up
                    auditd                ~ 123 ~ type=SYSCALL msg=audit(1772615702.123:4401): arch=c000003e
                    GELF                  ~ 125 ~ {"version":"1.1","short_message":"up","timestamp":1772615702.125}
                    Fluent Bit            ~ 125 ~ {"date":1772615702.125,"log":"up"}
                    CloudTrail            ~ 000 ~ {"created":"2020-01-01T00:00:00Z","eventTime":"2026-03-04T09:15:02Z"}
                    Kibana export         ~ 123 ~ {"@timestamp":"Mar 4, 2026 @ 09:15:02.123"}
                    BIND                  ~ 123 ~ 04-Mar-2026 09:15:02.123 queries: info: client 192.0.2.7#53
                    Cisco IOS             ~ 123 ~ <189>52: *Mar  4 10:15:02.123 CET: %SYS-5-CONFIG_I: Configured
                    Cisco ASA             ~ 000 ~ Mar 04 2026 09:15:02: %ASA-6-302013: Built connection
                    Cisco NX-OS           ~ 000 ~ 2026 Mar  4 09:15:02 sw1 %ETHPORT-5-IF_UP: up
                    FortiGate             ~ 000 ~ date=2026-03-04 time=10:15:02 devname="fw" tz="+0100"
                    Nagios                ~ 000 ~ [1772615702] SERVICE ALERT: gw-1;PING;OK
                    Mosquitto             ~ 000 ~ 1772615702: New connection from 192.0.2.7
                    svlogd                ~ 123 ~ 2026-03-04_09:15:02.12300 started
                    date                  ~ 000 ~ Wed Mar  4 06:15:02 PM JST 2026
                    git                   ~ 000 ~ Date:   Wed Mar 4 17:15:02 2026 +0800
                    RFC 2822              ~ 000 ~ Wed, 04 Mar 2026 04:15:02 -0500 delivered
                    RFC 3164              ~ 000 ~ <34>Mar  4 09:15:02 gw-1 su: failed
                    RFC 5424              ~ 123 ~ <14>1 2026-03-04T17:15:02.123+08:00 gw-1 app - - - started
                    rsyslog JSON          ~ 000 ~ {"text":"192.0.2.7 - - [04\\/Mar\\/2026:17:15:02 +0800] GET"}
                    ISO basic             ~ 000 ~ 20260304T171502+0800 started
                    """)
    void readsTheDefaultFormatOf(String program, long millis, String line) {
        LineParser parser = parser(ARRIVAL, "UTC");
        String expected = WRITTEN.plusMillis(millis).toString();
        assertThat(time(parser, line)).as(program).isEqualTo(expected);
        // A line that is cut off anywhere must not fail, or affect the next line.
        for (int length = 0; length < line.length(); length++)
            time(parser, line.substring(0, length));
        assertThat(time(parser, line)).as(program).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            quoteCharacter = '`',
            textBlock =
                    """
                    12:00 ~ `Z`
                    04:00 ~ `+08`
                    04:00 ~ ` +08 [311] LOG`
                    02:00 ~ ` +10 [311] LOG`
                    04:00 ~ `+0800`
                    04:00 ~ ` +0800 started`
                    04:00 ~ `.000 +08:00 [INF]`
                    04:00 ~ `.0000000000+08:00`
                    06:15 ~ `+05:45`
                    06:30 ~ ` +5:30`
                    15:00 ~ ` -03 started`
                    04:00 ~ ` +0800 CST`
                    12:00 ~ ` UTC`
                    12:00 ~ ` GMT -5 items`
                    04:00 ~ ` GMT+0800 (China Standard Time)`
                    04:00 ~ ` UTC+8`
                    06:30 ~ ` UTC+5:30`
                    17:00 ~ ` (GMT-05:00)`
                    11:00 ~ `[Europe/Paris]`
                    10:00 ~ `+02:00[Europe/Paris]`
                    17:00 ~ ` America/New_York] started`
                    11:00 ~ ` CET started`
                    10:00 ~ ` CEST`
                    16:00 ~ ` EDT`
                    11:00 ~ ` WEST [311] LOG`
                    10:00 ~ ` SAST`
                    10:00 ~ `.000 SAST [123] LOG:  checkpoint starting`
                    10:00 ~ ` SAST LOG:  checkpoint starting`
                    10:00 ~ ` SAST INFO started`
                    10:00 ~ ` +0200 SAST started`
                    11:00 ~ ` +0100 CET started`
                    11:00 ~ ` +0100 [info]: started`
                    00:00 ~ ` +1200`
                    00:00 ~ `+1200 credits granted`
                    00:00 ~ ` +12:00 credits granted`
                    00:00 ~ ` +1200 [info]: started`
                    00:00 ~ ` +1200 NZST m=+0.01`
                    00:00 ~ ` +1200 info: started`
                    00:00 ~ ` +1200 Starting`
                    00:00 ~ ` +1200 web-1 app[7]: up`
                    00:00 ~ ` +1200 app.access: {}`
                    00:00 ~ ` +1200 user=ann`
                    12:00 ~ ` UTC +1200 credits granted`
                    18:00 ~ ` CST`
                    06:30 ~ ` IST`
                    12:00 ~ ` PM UTC`
                    00:00 ~ ` a.m. UTC`
                    """)
    void readsTheZone(String utc, String suffix) {
        assertThat(time(parser(ARRIVAL, "Asia/Tokyo"), "2026-03-04 12:00:00" + suffix))
                .isEqualTo("2026-03-04T" + utc + ":00Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " -5 items",
                " -10 items",
                " +12 200",
                " - 200",
                " -05.5 degrees",
                " +10% load",
                " -1234 ms",
                " -0500ms",
                " -3:15 left",
                "-12:30:00",
                "-12-worker",
                " GET /",
                " WEST region",
                " SAST scan finished",
                " SAST Scan finished",
                " SAST 3 findings",
                " +1200 credits granted",
                " -1000 points",
                " +1030 ms.",
                " EST_ID=4",
                " ESTABLISHED",
                " Zone a",
                " [EST] tag",
                " Api/Users",
                " PM2 up"
            })
    void doesNotTakeTheMessageForAZone(String suffix) {
        assertThat(time(parser(ARRIVAL, "Asia/Tokyo"), "2026-03-04 12:00:00" + suffix))
                .isEqualTo("2026-03-04T03:00:00Z");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            quoteCharacter = '`',
            textBlock =
                    """
                    Asia/Tokyo       ~ 2026-03-04T00:15:02Z ~ 2026-03-04 09:15:02 started
                    Asia/Tokyo       ~ 2026-03-04T00:15:02Z ~ {"time":"04/Mar/2026:09:15:02"}
                    Asia/Tokyo       ~ 2026-03-04T09:15:02Z ~ 2026-03-04T09:15:02Z started
                    Asia/Tokyo       ~ 2026-03-04T09:15:02Z ~ {"time":1772615702}
                    -03:30           ~ 2026-03-04T12:45:02Z ~ I0304 09:15:02.000000 started
                    Europe/Paris     ~ 2025-07-01T10:00:00Z ~ 2025-07-01 12:00:00 summer
                    Europe/Paris     ~ 2025-03-30T01:30:00Z ~ 2025-03-30 02:30:00 skipped
                    Europe/Paris     ~ 2025-10-26T00:30:00Z ~ 2025-10-26 02:30:00 repeated
                    Asia/Shanghai    ~ 2026-03-04T01:15:02Z ~ 2026-03-04 09:15:02 CST
                    PRC              ~ 2026-03-04T01:15:02Z ~ 2026-03-04 09:15:02 CST
                    +08:00           ~ 2026-03-04T01:15:02Z ~ 2026-03-04 09:15:02 CST
                    America/New_York ~ 2026-03-04T15:15:02Z ~ 2026-03-04 09:15:02 CST
                    Asia/Shanghai    ~ 2026-03-04T17:15:02Z ~ 2026-03-04 09:15:02 PST
                    Asia/Jerusalem   ~ 2026-03-04T07:15:02Z ~ 2026-03-04 09:15:02 IST
                    Europe/Dublin    ~ 2025-07-04T08:15:02Z ~ 2025-07-04 09:15:02 IST
                    """)
    void appliesTheZoneOfTheSender(String zone, String expected, String line) {
        assertThat(time(parser(ARRIVAL, zone), line)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "2026-03-10T11:59:58Z, 2026-03-10 13:59:58 SAST server started",
        "2026-03-10T11:59:58Z, 2026-03-10 21:59:58 +1000 server started",
        "2026-03-10T11:59:58Z, 2026-03-10 11:59:58 SAST scan finished",
        "2026-03-10T11:59:58Z, 2026-03-10 11:59:58 +1200 credits granted",
        "2026-03-09T13:59:58Z, 2026-03-09 13:59:58 SAST scan finished",
        "2026-03-04T09:15:02Z, Wed 2026-03-04 11:15:02 SAST gateway app[7]: up",
        "2026-03-04T09:15:02Z, Wed Mar  4 11:15:02 SAST 2026 started",
        "2026-03-04T09:15:02Z, 'Wed, 04 Mar 2026 19:15:02 +1000 delivered'"
    })
    void theArrivalOrTheFormatDecidesADoubtfulZone(String expected, String line) {
        LineParser parser = parser(ARRIVAL, "UTC");
        assertThat(time(parser, line)).isEqualTo(expected);
        assertThat(time(parser, "I0310 13:59:58.000000 next")).isEqualTo("2026-03-10T13:59:58Z");
    }

    @Test
    void aLiveLineInTheRepeatedHourGetsItsOwnOccurrence() {
        for (String now : new String[] {"2025-10-26T00:30:00Z", "2025-10-26T01:30:00Z"})
            assertThat(time(parser(now, "Europe/Paris"), "2025-10-26 02:30:00")).isEqualTo(now);
    }

    @Test
    void guessesTheYearAcrossNewYear() {
        assertThat(time(parser("2025-12-31T15:00:05Z", "Asia/Tokyo"), "Jan  1 00:00:01 h up"))
                .isEqualTo("2025-12-31T15:00:01Z");
        assertThat(time(parser("2026-01-01T03:00:05Z", "America/New_York"), "Dec 31 22:00:01 h up"))
                .isEqualTo("2026-01-01T03:00:01Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026/03/04 09:15:02 expires OTHER",
                "I0304 09:15:02.000000 expires OTHER",
                "1772615702.000 GET /?since=OTHER",
                "2026-03-04T09:15:02Z scheduled time=OTHER",
                "[INFO] 2026-03-04 09:15:02 scheduled time=OTHER",
                "level=info msg=\"expires OTHER\" ts=2026-03-04T09:15:02Z",
                "expires=OTHER ts=1772615702",
                "level=info time=2026-03-04T09:15:02Z msg=scheduled time=OTHER",
                "1772000000 2026-03-04 09:15:02 an id comes first",
                "10:00:00 2026-03-04 09:15:02 a build server adds a clock",
                "00:11:22:33:44:55 joined 2026-03-04 09:15:02",
                "{\"msg\":\"expires OTHER\",\"@t\":\"2026-03-04T09:15:02Z\"}",
                "{\"msg\":\"expires OTHER\",\"at\":\"2026-03-04T09:15:02Z\"}",
                "{\"time\":0.123,\"ts\":\"2026-03-04T09:15:02Z\"}",
                "{\"time\":200,\"message\":\"2026-03-04 09:15:02 expires OTHER\"}",
                "{\"Date\":\"2026-03-04\",\"Time\":\"09:15:02\"}",
                "{\"@timestamp\":\"2026-03-04T09:15:02Z\",\"message\":\"OTHER restored\"}",
                "{\"log\":\"OTHER up\\n\",\"stream\":\"stdout\",\"time\":\"2026-03-04T09:15:02Z\"}",
                "2026-03-04T09:15:02Z stdout F {\"time\":\"OTHER\"}",
                "{\"date\":1772699999,\"log\":\"2026-03-04T09:15:02Z read later\"}",
                "{\"date\":1772699999,\"log\":\"{\\\"ts\\\":1772615702}\"}",
                "{\"date\":1772615702,\"log\":\"expires OTHER\"}",
                "{\"date\":1772615702,\"log\":\"2026-03-04 17:15:02 in an unknown zone\"}",
                "web-1 | {\"msg\":\"expires OTHER\",\"ts\":1772615702}"
            })
    void prefersTheTimestampOfTheLine(String line) {
        assertThat(time(line)).isEqualTo(WRITTEN.toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "03/04/2026 09:15:02 expires OTHER",
                "4/03/2026 9:15:02 AM expires OTHER",
                "03/04/2026, 9:15:02 am expires OTHER",
                "INFO 26/03/04 09:15:02 expires OTHER",
                "260304 091502 148 INFO expires OTHER",
                "09:15:02.123 [main] INFO expires OTHER",
                "[09:15:02 INF] expires OTHER",
                "04 mars 2026 09:15:02 expires OTHER",
                "{\"time\":\"03/04/2026 09:15:02\",\"msg\":\"expires OTHER\"}",
                "{\"message\":\"09:15:02 expires OTHER\"}"
            })
    void doesNotReplaceAnUnreadableTimestampWithADateInTheMessage(String line) {
        LineParser parser = parser(ARRIVAL, "UTC");
        assertThat(time(parser, line)).isEqualTo("none");
        assertThat(parser.hadUnreadableTimestamp()).isTrue();
        assertThat(time(parser, "at com.example.App.main(App.java:7)")).isEqualTo("none");
        assertThat(parser.hadUnreadableTimestamp()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "25/02/2026 21:15:02",
                "02/25/2026 21:15:02",
                "25-02-2026 21:15:02",
                "2/25/2026 9:15:02 PM",
                "25/02/2026, 9:15:02 pm"
            })
    void readsADateThatIsValidInOnlyOneOrder(String line) {
        assertThat(time(line)).isEqualTo("2026-02-25T21:15:02Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"time\":0.123}",
                "{\"time\":200}",
                "{\"ts\":86400.5,\"timestamp\":0}",
                "{\"date\":20260304}",
                "{\"time\":3000000000}",
                "done time=15",
                "1234567890 logged in",
                "4155550123 called"
            })
    void doesNotTakeADurationOrAnIdForATime(String line) {
        assertThat(time(line)).isEqualTo("none");
    }
}
