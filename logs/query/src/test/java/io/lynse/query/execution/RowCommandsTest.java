package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;

/** Each example runs on one event with the given field {@code v}, which is then omitted. */
class RowCommandsTest {
    private static final String ORDER =
            "{\"id\":7,\"items\":[{\"sku\":\"a\",\"n\":1},{\"sku\":\"b\",\"n\":2}],\"tags\":[\"x\",null]}";
    private static final String ACCESS = "h - - [t] \"GET /a HTTP/1.1\" 200 5 \"-\" \"u\"";

    @AutoClose private final ExampleRows rows = new ExampleRows();

    record Example(String value, String commands, String expected) {}

    static List<Example> examples() {
        return List.of(
                new Example(
                        ACCESS,
                        "parse combined(v) | table user timestamp status",
                        "{status=200, user=-}"),
                new Example(
                        ACCESS,
                        "unpack_combined from v | table user timestamp status",
                        "{status=200, timestamp=t}"),
                new Example(
                        ACCESS, "parse clf(v) extract (uri, bytes) as r", "{r.bytes=5, r.uri=/a}"),
                new Example("a=1 b=2", "eval a=0 | parse logfmt(v) if_missing", "{a=0, b=2}"),
                new Example(
                        "a=1 b=2 c=3",
                        "eval p_a=0 | unpack_kv field=v fields=a,b prefix=p_ keep_original=true",
                        "{p_a=0, p_b=2}"),
                new Example(
                        "index=x _time=1 a=1",
                        "unpack_logfmt from v | where index=\"main\" and _time=0",
                        "{a=1}"),
                new Example(
                        "GET 200",
                        "parse pattern(v, \"%{m} %{s:int}\") | parse regex(m, \"(?P<c>.)\")",
                        "{c=G, m=GET, s=200}"),
                new Example(
                        "a-b: 1.10|_c=2",
                        "eval _raw=v | extract pairdelim=\"|\" kvdelim=\":=\"",
                        "{a_b=1.10, c=2}"),
                new Example(
                        ORDER,
                        "spath input=v",
                        "{id=7, items{}.n=[1, 2], items{}.sku=[a, b], tags{}=x}"),
                new Example(
                        ORDER,
                        "eval _raw=v | spath items{}.sku | spath output=n items{1}.n | eval k=1 |"
                                + " spath path=no output=k",
                        "{items{}.sku=[a, b], k=1, n=2}"),
                new Example(
                        ORDER,
                        "spath input=v path=items{} output=i | mvexpand i | spath input=i | fields"
                                + " - i",
                        "{n=1, sku=a} {n=2, sku=b}"),
                new Example(
                        ORDER,
                        "spath input=v path=items{} output=i | spath input=i | fields - i",
                        "{n=[1, 2], sku=[a, b]}"),
                new Example(
                        ORDER,
                        "json field=v | unroll field=items | table id items.*",
                        "{id=7, items.n=1, items.sku=a} {id=7, items.n=2, items.sku=b}"),
                new Example(
                        ORDER,
                        "json field=v items[*].n as n, tags | explode n, tags",
                        "{n=1, tags=x} {n=2}"),
                new Example(
                        ORDER,
                        "json field=v paths=\"id AS i, items[-1].sku\" path=\"tags[0]\" as t",
                        "{i=7, items[-1].sku=b, t=x}"),
                new Example(
                        ORDER,
                        "json field=v | mvexpand items{}.sku | table items{}.sku",
                        "{items{}.sku=a} {items{}.sku=b}"),
                new Example("[1,2]", "explode v as e | head 1", "{e=1}"),
                new Example("[]", "mvexpand v | eval e=v", "{e=[]}"),
                new Example(
                        "a\"",
                        "eval n=1.5, b=true | pack_json into j | table j",
                        "{j={\"b\":true,\"index\":\"main\",\"n\":1.5,\"v\":\"a\\\"\"}}"),
                new Example(
                        "a,,b",
                        "eval a=v, b=v | makemv delim=\",\" a | makemv b delim=\",\""
                                + " allowempty=true",
                        "{a=[a, b], b=[a, , b]}"),
                new Example(
                        "a b c",
                        "makemv v | mvexpand v limit=2 | mvcombine delim=\"+\" v | eval m=v | nomv"
                                + " v | eval j=v",
                        "{j=a+b, m=[a, b]}"),
                new Example("a b", "makemv v | nomv v | eval j=v", "{j=a\nb}"),
                new Example("[1,2]", "makemv v | nomv v | eval j=v", "{j=1\n2}"),
                new Example(
                        "a1 b2 c3",
                        "rex field=v max_match=2 \"(?<k>\\w)(?<n>\\d)\"",
                        "{k=[a, b], n=[1, 2]}"),
                new Example("a1 b2", "makemv v | rex field=v (?<n>\\d)", "{n=[1, 2]}"),
                new Example(
                        "a/1 b/2 c/3",
                        "rex field=v mode=sed \"s/(\\w)\\/(\\d)/\\2\\1/2 s#C#d#i\" | eval e=v",
                        "{e=a/1 2b d/3}"),
                new Example(
                        "abc",
                        "regex v=\"^a\" | regex none!=\"x\" | regex \"^event\" | stats count",
                        "{count=1}"),
                new Example("abc", "regex v!=\"b\" | stats count", "{count=0}"),
                new Example(
                        "a*b",
                        "eval w=\"axb\", n=0 | replace \"a\\*b\" with star, a*b with \"<*>\" 0 WITH"
                                + " zero | eval e=v",
                        "{e=star, n=zero, w=<x>}"),
                new Example("h", "strcat v \":\" none a | strcat allrequired=t v none b", "{a=h:}"),
                new Example(
                        "2",
                        "eval n=1000, m=4 | fieldformat n=tostring(n, \"commas\") | fieldformat"
                                + " m=n/m | eval k=n+1",
                        "{k=1001, m=250.0, n=1,000}"),
                new Example(
                        "2",
                        "eval a=0.1, b=0.2, c=\"x\" | addtotals | addtotals fieldname=s a b | table"
                                + " Total s",
                        "{Total=2.3, s=0.3}"),
                new Example(
                        "2",
                        "stats count by v | addtotals col=t labelfield=k count",
                        "{Total=1, count=1} {Total=1, count=1, k=Total}"),
                new Example(
                        "2",
                        "eval a_x=1, a_y=2, t=0 | foreach a_* [eval t=t+<<FIELD>>,"
                                + " <<MATCHSTR>>=\"<<FIELD>>\"] | fields - a*",
                        "{t=3, x=a_x, y=a_y}"),
                new Example("2", "foreach a b [eval <<FIELD>>=v | eval v=v*2]", "{a=2, b=4}"));
    }

    @ParameterizedTest
    @MethodSource("examples")
    void changesTheRow(Example example) {
        assertThat(rows.add("v", example.value).text(example.commands + " | fields - v"))
                .isEqualTo(example.expected);
    }

    @Test
    void refusesInvalidArguments() {
        rows.assertInvalid(
                "unpack_w3c",
                "unpack_kv delim=\"ab\"",
                "unpack_json delim=\",\"",
                "unpack_pattern \"%{a\"",
                "unpack_json from a from b",
                "spath output=a",
                "spath a{@id}",
                "spath a path=b",
                "json(v)",
                "pack_json a",
                "makemv delim=\"\" a",
                "makemv tokenizer=\"a\" a",
                "explode a, b as c",
                "rex mode=sed \"s/a/b\"",
                "rex mode=sed \"s/a/\\1/\"",
                "rex mode=sed \"y/ab/c/\"",
                "rex mode=sed \"s/a/b/x\"",
                "rex mode=sed \"\"",
                "rex offset_field=o \"(?<a>.)\"",
                "regex a",
                "regex \"(\"",
                "replace a with *",
                "strcat a \"b\"",
                "extract limit=1",
                "foreach a* [stats count]",
                "foreach a [eval]",
                "foreach a [foreach b [eval c=1]]");
    }

    @Test
    void foreachRefusesAStoredNameThatWouldChangeItsTemplate() {
        rows.add("a' | fields - 'b", 1).assertInvalid("foreach a* [eval c='<<FIELD>>']");
    }
}
