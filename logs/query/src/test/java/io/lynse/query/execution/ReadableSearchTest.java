package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.extract.LineParser;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;

/** Searches find the text that a person sees. In the lines of this test, ~ is a backslash. */
class ReadableSearchTest {
    private static final String COLOURED =
            "\033[31mERROR\033[0m payment \033[36muser\033[0m=u1 code=\033[1;33m502\033[0m";

    /** A line, texts that match it, and texts that do not. */
    static final List<Arguments> LINES =
            List.of(
                    line(
                            "{\"m\":\"hist~u00f3rico ~u652f~u4ed8 ~ud83d~ude00 a -~u003e"
                                    + " b~u2026\"}",
                            List.of(
                                    "HISTÓRICO",
                                    "支付",
                                    "😀",
                                    "a -> b",
                                    "hist*支*b…",
                                    "hist~u00f3rico"),
                            List.of("u00f3", "2026", "003e")),
                    line(
                            "{\"m\":\"GET ~/api~/orders by ~\"kim~\"\"}",
                            List.of(
                                    "/api/orders",
                                    "TERM(/api/orders)",
                                    "by \"kim\"",
                                    "\"m\":\"GET /api",
                                    "~/api~/orders"),
                            List.of("/api/order/")),
                    line(
                            "{\"m\":\"one~nfoo~terror in C:~~temp~~new\"}",
                            List.of(
                                    "TERM(foo)",
                                    "TERM(err*)",
                                    "one\nfoo",
                                    "C:~temp~new",
                                    "C:~~temp",
                                    "temp"),
                            List.of("nfoo", "terror", "TERM(emp)")),
                    line(
                            "{\"log\":\"{~\"m~\":~\"caf~~u00e9 ~~/a~~/b"
                                    + " ~~~\"q~~~\"~~nfoo~\"}~n\",\"stream\":\"stdout\"}",
                            List.of("café /a/b \"q\"", "TERM(foo)", "\"m\":\"café"),
                            List.of("nfoo", "u00e9")),
                    line(
                            "2026-03-04T09:15:00Z stdout F {\"m\": \"~/a~/b~nfoo\"}",
                            List.of("/a/b", "TERM(foo)"),
                            List.of("nfoo")),
                    line(
                            "Mar  4 09:15:00 h 5\" disk: {\"m\":\"~/a~/b~nfoo\"}",
                            List.of("/a/b", "TERM(foo)"),
                            List.of("nfoo")),
                    line("{\"m\":\"cut off ~/a~/b ~u00", List.of("off /a/b"), List.of("/a/c")),
                    line(
                            "level=info msg=\"no user ~\"kim~\"~nfoo\"",
                            List.of("msg=\"no user \"kim\"", "TERM(foo)"),
                            List.of("user kim")),
                    line(
                            "cannot open C:~temp~new",
                            List.of("C:~temp~new", "temp", "TERM(new)"),
                            List.of("TERM(ew)")),
                    line(
                            "cannot open \"C:~temp~new\"",
                            List.of("C:~temp~new", "temp", "TERM(new)"),
                            List.of("C:temp")),
                    line(
                            "{\"path\":\"C:~Users~temp\"}",
                            List.of("C:~Users~temp", "temp"),
                            List.of("C:Users")),
                    line(
                            "\"GET /caf~xC3~xA9\" 200 '~x1b[31mred~x1b[0m text'",
                            List.of("/café", "red text", "xC3"),
                            List.of("/cafe")),
                    line(
                            "{\"m\":\"lone ~ud83d half ~ude00\"}",
                            List.of("lone * half"),
                            List.of("ud83d")),
                    line(
                            COLOURED,
                            List.of("ERROR payment", "TERM(ERROR)", "user=u1", "\033[31mERROR"),
                            List.of("31m", "TERM(0m)", "[")),
                    line(
                            "{\"log\":\"~u001b[31mERROR~u001b(B~u001b[m payment~n\"}",
                            List.of("ERROR payment", "TERM(error)"),
                            List.of("31m")),
                    line(
                            "app: #033[31mERROR#033[0m payment",
                            List.of("ERROR payment", "TERM(ERROR)", "#033[31m"),
                            List.of("31m")));

    private final TwoShards shards = new TwoShards();

    private static Arguments line(String line, List<String> found, List<String> notFound) {
        return arguments(line.replace('~', '\\'), found, notFound);
    }

    @AfterEach
    void close() {
        shards.close();
    }

    @ParameterizedTest
    @FieldSource("LINES")
    void searchesMatchTheReadableLine(String line, List<String> found, List<String> notFound) {
        var parsed = new LogEvent().reset(line);
        new LineParser(0, ZoneOffset.UTC).parse(parsed);
        shards.a.append(parsed);
        shards.b.append(new LogEvent().reset(line));

        for (String text : found) assertMatches(search(text), 2, 0);
        for (String text : notFound) assertMatches(search(text), 0, 2);
        assertThat(shards.run("").column("_raw")).containsExactly(line, line);
    }

    private static String search(String text) {
        return text.startsWith("TERM(") ? text : RandomConditions.quote(text.replace('~', '\\'));
    }

    /** Runs the search on chunks, on single rows of a shard, and on the coordinator. */
    private void assertMatches(String search, long matches, long others) {
        for (String before :
                List.of("| search ", "| eval _time = _time | search ", "| head 9 | search ")) {
            assertThat(shards.run(before + search + " | stats count").column("count"))
                    .as(before + search)
                    .containsExactly(matches);
            assertThat(shards.run(before + "NOT " + search + " | stats count").column("count"))
                    .as(before + "NOT " + search)
                    .containsExactly(others);
        }
    }

    @Test
    void searchesMatchAttributesButNotBuiltInFields() {
        shards.a.append(
                new LogEvent()
                        .reset("")
                        .set("exception.type", FieldType.STRING, "java.lang.NullPointerException")
                        .set(
                                "exception.message",
                                FieldType.STRING,
                                "\033[31mкорзина\033[0m is null")
                        .set("http.status_code", FieldType.LONG, "502")
                        .set("host", FieldType.STRING, "web-1"),
                new LogEvent().reset("other"));

        for (String search :
                List.of(
                        "nullpointer",
                        "TERM(lang)",
                        "\"КОРЗИНА is\"",
                        "java*Exception",
                        "502",
                        "(lang 502)")) assertMatches(search, 1, 1);
        for (String search : List.of("web-1", "exception.type", "lang*502", "31m"))
            assertMatches(search, 0, 2);
        assertThat(shards.run("| fields - exception.type | search nullpointer").rows()).isEmpty();
        assertThat(shards.run("| rename exception.type as t | table t | search nullpointer").rows())
                .hasSize(1);
    }

    @Test
    void expressionsReadTheLineAsItWasSent() {
        shards.a.append(new LogEvent().reset("{\"m\":\"\\/api\"}"));

        assertThat(shards.run("| where contains(_raw, \"\\/api\")").rows()).hasSize(1);
        assertThat(shards.run("| rex \":.(?<first>.)\"").column("first")).containsExactly("\\");
    }

    @Test
    void wildcardsInFieldTestsMatchEscapedJsonText() {
        shards.a.append(InMemoryShard.event(1, "tags", "[\"\\/api\\/caf\\u00e9\"]"));

        assertMatches("tags=\"*/api/café*\"", 1, 0);
    }

    @Test
    void fieldsThatWereExtractedWithTheirColoursAreCorrected() {
        var cutOff = new LogEvent().reset(COLOURED);
        cutOff.set("code", FieldType.STRING, cutOff.rawBytes(), COLOURED.indexOf("code=") + 5, 3);
        var plain = new LogEvent().reset("user=u2 code=502");
        FieldExtractor.logfmt(plain.rawBytes(), 0, plain.rawLength(), plain);
        shards.a.append(cutOff, plain, InMemoryShard.event(1, "user", "\033[1mu1\033[0m"));

        assertMatches("user=u1", 2, 1);
        assertMatches("code=502", 2, 1);
        assertThat(shards.run("| where code > 500 | stats count by code").rows())
                .containsExactly(Map.of("code", "502", "count", 2L));
        assertThat(shards.run("").column("user")).containsExactly("u1", "u2", "u1");
    }
}
