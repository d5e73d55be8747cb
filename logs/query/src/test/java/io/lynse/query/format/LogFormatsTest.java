package io.lynse.query.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;

class LogFormatsTest {
    private static final List<LogFormat> FORMATS =
            List.of(
                    AccessLogFormat.COMBINED,
                    StructuredFormat.DOCKER,
                    KeyValueFormat.LOGFMT,
                    new SyslogFormat(),
                    new ApacheErrorFormat(),
                    new NginxErrorFormat(),
                    new RedisFormat(),
                    new PostgresFormat(),
                    new MysqlSlowFormat(),
                    new HaproxyFormat(),
                    SecurityEventFormat.CEF,
                    SecurityEventFormat.LEEF);

    /** Returns the fields as text, with strings in single quotes. */
    private static String read(LogFormat format, String text) {
        var fields = new ArrayList<String>();
        format.read(
                text,
                (name, value) -> {
                    if (!format.hasOtherFields()) assertThat(format.fields()).contains(name);
                    fields.add(name + "=" + (value instanceof String ? "'" + value + "'" : value));
                });
        return String.join(" ", fields);
    }

    @Test
    void readsAccessLogs() {
        String line =
                "10.1.2.3 - ann [03/Mar/2025:10:00:01 +0100] \"GET /a?b=1 HTTP/2.0\" 404 - \"-\""
                        + " \"curl/8.5\" rt=1";
        String common =
                "client_ip='10.1.2.3' user='ann' timestamp='03/Mar/2025:10:00:01 +0100'"
                    + " request='GET /a?b=1 HTTP/2.0' method='GET' uri='/a?b=1' protocol='HTTP/2.0'"
                    + " status=404";
        assertThat(read(AccessLogFormat.COMMON, line)).isEqualTo(common);
        assertThat(read(AccessLogFormat.COMBINED, line))
                .isEqualTo(common + " user_agent='curl/8.5'");
        assertThat(read(AccessLogFormat.COMBINED_WITH_DASHES, line))
                .contains("ident='-'", "referer='-'");
    }

    @Test
    void typesValuesButKeepsIds() {
        assertThat(
                        read(
                                KeyValueFormat.LOGFMT,
                                "word n=-3 x=0.50 ok=true id=007 hex=12e45 m=\"a \\\"b\\\"\""
                                        + " url=/a?b=c,d e= =x"))
                .isEqualTo(
                        "n=-3 x=0.5 ok=true id='007' hex='12e45' m='a \"b\"' url='/a?b=c,d' e=''");
        assertThat(read(new KeyValueFormat(";", ":", '\''), "a: 1; b: 'x;y'; at:10:30"))
                .isEqualTo("a=1 b='x;y' at='10:30'");
    }

    @Test
    void readsBothSyslogProtocolsAndSyslogFiles() {
        var syslog = new SyslogFormat();
        assertThat(
                        read(
                                syslog,
                                "<165>1 2025-03-03T10:00:01Z db1 cron - J7 [a@1 k=\"x]\"][b@1] job"
                                        + " done"))
                .isEqualTo(
                        "priority=165 facility=20 severity=5 facility_name='local4'"
                                + " severity_name='notice' format='rfc5424' version=1"
                                + " timestamp='2025-03-03T10:00:01Z' hostname='db1' appname='cron'"
                                + " msgid='J7' structured_data='[a@1 k=\"x]\"][b@1]' message='job"
                                + " done'");
        assertThat(read(syslog, "<11>Mar  3 10:00:01 db1 su: denied: ann"))
                .endsWith(
                        "severity_name='error' format='rfc3164' timestamp='Mar  3 10:00:01'"
                                + " hostname='db1' appname='su' message='denied: ann'");
        assertThat(read(syslog, "Jun 14 15:16:02 gw sshd(pam_unix)[77]: check pass"))
                .isEqualTo(
                        "timestamp='Jun 14 15:16:02' hostname='gw' appname='sshd(pam_unix)'"
                                + " procid='77' message='check pass'");
        assertThat(read(syslog, "2025-03-03T10:00:01+01:00 gw last message repeated"))
                .isEqualTo(
                        "timestamp='2025-03-03T10:00:01+01:00' hostname='gw' message='last message"
                                + " repeated'");
    }

    @Test
    void readsErrorLogsOfWebServers() {
        assertThat(
                        read(
                                new ApacheErrorFormat(),
                                "[Mon Mar 03 10:00:01.5 2025] [core:warn] [pid 7:tid 8] [client"
                                        + " ::1:5000] AH00128: no file"))
                .isEqualTo(
                        "timestamp='Mon Mar 03 10:00:01.5 2025' module='core' severity='warn' pid=7"
                                + " tid=8 client_ip='::1' client_port=5000 error_code='AH00128'"
                                + " message='no file'");
        assertThat(
                        read(
                                new ApacheErrorFormat(),
                                "[Mon Mar 03 10:00:01 2025] [error] [client 10.1.2.3] forbidden"))
                .endsWith("severity='error' client_ip='10.1.2.3' message='forbidden'");
        assertThat(
                        read(
                                new NginxErrorFormat(),
                                "2025/03/03 10:00:01 [crit] 7#8: *9 failed (2: gone), retrying,"
                                        + " client: 10.1.2.3, server: , request: \"GET /a, b"
                                        + " HTTP/1.1\", host: \"shop\""))
                .isEqualTo(
                        "timestamp='2025/03/03 10:00:01' severity='crit' pid=7 tid=8 cid=9"
                            + " message='failed (2: gone), retrying' client='10.1.2.3' request='GET"
                            + " /a, b HTTP/1.1' method='GET' uri='/a, b' protocol='HTTP/1.1'"
                            + " host='shop'");
    }

    @Test
    void readsDatabaseLogs() {
        assertThat(read(new RedisFormat(), "7:S 03 Mar 2025 10:00:01.500 # Timeout"))
                .isEqualTo(
                        "pid=7 role_char='S' role='replica' timestamp='03 Mar 2025 10:00:01.500'"
                                + " level_char='#' level='warning' message='Timeout'");
        assertThat(
                        read(
                                new PostgresFormat(),
                                "2025-03-03 10:00:01.500 CET [7] ann@shop LOG:  duration: 2.50 ms "
                                        + " statement: SELECT 1"))
                .isEqualTo(
                        "timestamp='2025-03-03 10:00:01.500 CET' pid=7 user='ann' database='shop'"
                                + " severity='LOG' message='duration: 2.50 ms  statement: SELECT 1'"
                                + " duration_ms=2.5 statement='SELECT 1'");
        assertThat(read(new PostgresFormat(), "2025-03-03 10:00:01 UTC [7] FATAL:  no role a@b"))
                .endsWith("pid=7 severity='FATAL' message='no role a@b'");
        String slow =
                """
                # Time: 2025-03-03T10:00:01Z
                # User@Host: ann[ann] @  [10.1.2.3]  Id:    7
                # Thread_id: 7  Schema: shop  QC_hit: No
                # Query_time: 2.500000  Lock_time: 0.25 Rows_sent: 1  Rows_examined: 90 Errno: 0
                SELECT 1
                  FROM t;
                """;
        assertThat(read(new MysqlSlowFormat(), slow))
                .isEqualTo(
                        "timestamp='2025-03-03T10:00:01Z' user='ann' client_ip='10.1.2.3'"
                            + " connection_id=7 schema='shop' query_time=2.5 lock_time=0.25"
                            + " rows_sent=1 rows_examined=90 Errno=0 statement='SELECT 1 FROM t'");
    }

    @Test
    void readsHaproxyAfterASyslogHeader() {
        assertThat(
                        read(
                                new HaproxyFormat(),
                                "Mar  3 10:00:01 lb haproxy[7]: 10.1.2.3:5000"
                                    + " [03/Mar/2025:10:00:01.500] in~ shop/s1 1/2/-1/4/+5 503 212"
                                    + " - - SC-- 6/7/8/9/+1 0/0 {a b} {} \"PUT /x HTTP/1.1\""))
                .isEqualTo(
                        "client_ip='10.1.2.3' client_port=5000 timestamp='03/Mar/2025:10:00:01.500'"
                            + " frontend='in' backend='shop' server='s1' tq=1 tw=2 tc=-1 tr=4 tt=5"
                            + " status=503 bytes=212 term_state='SC--' actconn=6 feconn=7 beconn=8"
                            + " srv_conn=9 retries=1 method='PUT' uri='/x' protocol='HTTP/1.1'");
    }

    @Test
    void readsSecurityEvents() {
        assertThat(
                        read(
                                SecurityEventFormat.CEF,
                                "Mar  3 10:00:01 fw CEF:0|Acme|Wall\\|2|1.10|42|Port scan|7|msg=a"
                                        + " b\\=c d spt=22"))
                .isEqualTo(
                        "cef_version=0 device_vendor='Acme' device_product='Wall|2'"
                            + " device_version='1.10' signature_id='42' name='Port scan' severity=7"
                            + " msg='a b=c d' spt=22");
        assertThat(read(SecurityEventFormat.LEEF, "LEEF:1.0|Acme|Wall|3|Scan|usr=a b\tport=22"))
                .isEqualTo(
                        "leef_version=1.0 device_vendor='Acme' device_product='Wall'"
                                + " device_version='3' event_id='Scan' usr='a b' port=22");
        for (String delimiter : List.of("^", "x5E", "0x5e"))
            assertThat(
                            read(
                                    SecurityEventFormat.LEEF,
                                    "LEEF:2.0|Acme|Wall|3|Scan|" + delimiter + "|a=1^b=2"))
                    .endsWith("a=1 b=2");
        assertThat(read(SecurityEventFormat.CEF, "CEF:0|Acme|Wall")).isEmpty();
    }

    @Test
    void readsFormatsThatTheQueryDescribes() {
        LogFormat w3c = W3cFormat.of("#Fields: c-ip cs-username sc-status time-taken");
        assertThat(read(w3c, "10.1.2.3 - 200")).isEqualTo("c_ip='10.1.2.3' sc_status=200");
        assertThat(read(w3c, "#Version: 1.0")).isEmpty();
        assertThat(
                        read(
                                PatternFormat.of(
                                        "[%{at:timestamp}] %{who} (%{n:int}) %{x:float}"
                                                + " %{rest:rest}"),
                                "x [3 Mar] 12 (-4) 1.5 a b"))
                .isEqualTo("at='3 Mar' who='12' n=-4 x=1.5 rest='a b'");
        for (String invalid : List.of("", "text", "%{a", "%{}", "%{a:date}"))
            assertThatThrownBy(() -> PatternFormat.of(invalid))
                    .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void removesTheLineBreakOfDocker() {
        assertThat(read(StructuredFormat.DOCKER, "{\"log\":\"up\\n\",\"stream\":\"stdout\"}"))
                .isEqualTo("log='up' stream='stdout'");
    }

    @Test
    void findsNoFieldsInOtherText() {
        for (LogFormat format : FORMATS) {
            for (String text : List.of("", " [", "a line in no format: it is [long] enough"))
                assertThat(read(format, text)).as("%s", format).isEmpty();
        }
    }

    /** A reader that backtracks or recurses would take hours, or overflow the stack. */
    @Test
    @Timeout(120)
    void readsLongRepetitiveText() {
        List<String> starts =
                List.of(
                        "<1>1 a b c d e ",
                        "a b c [d] \"",
                        "CEF:0|a|b|c|d|e|f|",
                        "# Query_time: 1 ");
        for (String start : starts) {
            for (String unit : List.of("a", " ", "[]", "\\\"")) {
                String text = start + unit.repeat(100_000);
                for (LogFormat format : FORMATS)
                    assertThat(read(format, text).length()).isLessThan(2 * text.length());
            }
        }
    }
}
