package io.lynse.query.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.query.api.QueryException;
import io.lynse.query.api.QueryException.Code;
import io.lynse.query.command.QueryParser;
import io.lynse.query.command.Where;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.ScalarFunction;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class ScalarFunctionsTest {
    private static final Map<String, Object> FIELDS =
            Map.ofEntries(
                    Map.entry("_raw", "disk full"),
                    Map.entry("a", "x"),
                    Map.entry("b", "y"),
                    Map.entry("a.b", "dotted"),
                    Map.entry("a.", "trailing"),
                    Map.entry("xor", 1L),
                    Map.entry("between", 2L),
                    Map.entry("digits", "42"),
                    Map.entry("one", List.of(5L)),
                    Map.entry("mv", List.of("b", "a", "b")),
                    Map.entry("ns", List.of(1L, 10L, 9L)),
                    Map.entry("tags", "[\"p\", \"q\"]"),
                    Map.entry("items", "[{\"id\": 1}, {\"id\": 2, \"x\": {}}]"),
                    Map.entry("doc", "{\"u\": {\"n\": \"é\\\"\"}, \"l\": [1, 2.50], \"z\": null}"));

    private static @Nullable Object evaluate(String expression) {
        var where = (Where) QueryParser.parse("| where " + expression).main().stages().getFirst();
        return CompiledExpression.of(where.condition()).evaluate(new Row().reset(FIELDS));
    }

    private static void check(String expression, @Nullable Object expected) {
        assertThat(evaluate(expression)).as(expression).isEqualTo(expected);
    }

    private static void checkFails(String expression, Code code) {
        assertThatThrownBy(() -> evaluate(expression), "%s", expression)
                .isInstanceOfSatisfying(
                        QueryException.class, error -> assertThat(error.code()).isEqualTo(code));
    }

    @Test
    void everyFunctionHasCodeInItsFamily() {
        for (ScalarFunction function : ScalarFunction.values()) {
            // The parser rewrites the calls of time functions, which have tests of their own.
            if (function.family() == ScalarFunction.Family.TIME) continue;
            List<Expr> arguments = Collections.nCopies(3, new Expr.Literal("a"));
            try {
                CompiledExpression.of(new Expr.Call(function, arguments));
            } catch (QueryException unsuitableLiteral) {
                assertThat(unsuitableLiteral.code()).isEqualTo(Code.INVALID_QUERY);
            }
        }
    }

    @Test
    void aDotJoinsTextUnlessItIsInAName() {
        check("a.\" \".b", "x y");
        check("a . b", "xy");
        check("a. b", "xy");
        check("a.'b'.(1 + 2)", "xy3");
        check("a.b.upper(b)", "dottedY");
        check("a.b", "dotted");
        check("a. like \"t%\"", true);
        check("2 * 50.\"%\"", "100%");
        check("1. + .5", 1.5);
        check("\"n=\" . 1 + 2 = \"n=3\"", true);
        check("a . missing", null);
        check("a . ns", List.of("x1", "x10", "x9"));
        check("f\"{a}:{ a.b } {{}}\"", "x:dotted {}");
        checkFails("f\"{a + 1}\"", Code.INVALID_QUERY);
    }

    @Test
    void appliesOperators() {
        check("true() XOR false() or true()", false);
        check("true xor null()", null);
        check("xor between xor and between and a?", true);
        check("3 not between 1 and 2", true);
        check("ns between 2 and 8", false);
        check("missing between 1 and 2", null);
        check("a =~ \"^x\" and b !~ \"^x\"", true);
        check("missing ?? null ?? a", "x");
        check("missing?", false);
        check("a?.b", "dotted");
        check("like(a, \"_\") and not like(a, \"X\") and ilike(a, \"X\")", true);
        check("in(digits, 41, 42)", true);
        check("searchmatch(\"DISK a=X\") and not searchmatch(\"b=x\")", true);
    }

    @Test
    void choosesValuesAndTestsTypes() {
        check("validate(true, 1, a = \"y\", 2, false, 3)", 2L);
        check("validate(true, 1)", null);
        check("nullif(a, \"x\") ?? nullif(b, missing)", "y");
        check(
                "typeof(12) . typeof(\"1\") . typeof(1 = 2) . typeof(missing)",
                "NumberStringBoolInvalid");
        check("typeof(digits) . typeof(mv)", "NumberMultivalue");
        check("isnum(digits) and isint(2.0) and isstr(a) and isbool(true) and ismv(mv)", true);
        check("isnum(a) or isint(2.5) or isstr(1) or isnum(missing) or ismv(one)", false);
    }

    @Test
    void converts() {
        check("tonumber(\"0A4\", 16) + tonumber(\"0x10\", 16) + tonumber(101, 2)", 185L);
        check("tonumber(\"2\", 2) ?? tonumber(\"1\", 37)", null);
        check("toint(\"-2.7\")", -2L);
        check("tobool(\"TRUE\") and not tobool(0)", true);
        check("tostring(255, \"hex\") . tostring(9, \"binary\")", "0xFF1001");
        check("tostring(-1234567.896, \"commas\")", "-1,234,567.90");
        check("tostring(1000, \"commas\")", "1,000");
        check("tostring(615, \"duration\")", "00:10:15");
        check("tostring(90061.5, \"duration\")", "1+01:01:01.5");
        checkFails("tostring(1, \"roman\")", Code.INVALID_QUERY);
    }

    @Test
    void formatsLikeC() {
        check(
                "printf(\"%5d|%-5d|%05d|%+d|%.3d|%'d\", 1, 2, -3, 4, 5.9, 1234567)",
                "    1|2    |-0003|+4|005|1,234,567");
        check(
                "printf(\"%.2f %8.1f %e %G\", 2.675, 1, 12345.678, 0.00001234)",
                "2.67      1.0 1.234568e+04 1.234E-05");
        check("printf(\"%g %g %g %.0f\", 100, 0.5, 1e6, 2.5)", "100 0.5 1e+06 2");
        check(
                "printf(\"%#x %o %c%c %*s %.1s%%\", 255, 8, 65, \"Foo\", 3, a, \"ab\")",
                "0xff 10 AF   x a%");
        check("printf(\"%d\", a)", null);
        checkFails("printf(\"%d %d\", 1)", Code.INVALID_QUERY);
        checkFails("printf(\"%a\", 1)", Code.INVALID_QUERY);
    }

    @Test
    void changesText() {
        check("replace(\"1/14/2023\", \"^(\\d+)/(\\d+)/\", \"\\2/\\1/\")", "14/1/2023");
        check("replace(\"ab\", \"(a)|(c)\", \"$1\\2$3$\")", "a$3$b");
        check("replace(\"a😀\", \"\", \"-\")", "-a-😀-");
        check("replace(\"a/b\", \"/\", \"\\\\\\\\\")", "a\\b");
        check("trim(\" a \") . ltrim(\"ZZa \", \" Z\") . rtrim(\"a😀\", \"😀\")", "aa a");
        check("trim(\"  \")", "");
        check("urldecode(\"a%20%C3%A9+%zz%2F\")", "a é+%zz/");
        check("md5(\"\")", "d41d8cd98f00b204e9800998ecf8427e");
        check(
                "substr(sha1(\"abc\"), 1, 4) . substr(sha256(\"abc\"), 1, 4) . len(sha512(a))",
                "a999ba78128");
        checkFails("replace(a, \"(?=x)\", \"\")", Code.INVALID_QUERY);
        check("replace(\"xy\", b . \"$\", a) . mvfind(mv, lower(\"A\"))", "xx1");
        check("mvmap(mv, match(\"a\", mv))", List.of(false, true, false));
        check("match(a, missing) ?? match(a, mv)", null);
        checkFails("match(a, a . \"(\")", Code.INVALID_QUERY);
        check("match(\"中\", \"(?i)" + "[一-龥]?".repeat(20) + "\")", true);
        checkFails("match(a, \"(?i)" + "[一-龥]?".repeat(100) + "\")", Code.QUERY_TOO_LARGE);
        checkFails("match(a, a . \"{999}y{999}z{999}a{999}b{999}\")", Code.QUERY_TOO_LARGE);
    }

    @Test
    void calculates() {
        check("pow(3, 39)", 4052555153018976267L);
        check("pow(4, -0.5) + log(1000) + log(125, 5) + exp(0) + hypot(3, 4)", 12.5);
        check("log(0) ?? log(2, 0) ?? pow(-1, 0.5) ?? acosh(0) ?? atanh(1)", null);
        check("round(asinh(sinh(-2)) + acosh(cosh(3)) + sin(pi() / 2), 9)", 2.0);
        check("max(1, \"foo\", missing) . min(ns, \"2\") . max(ns)", "foo110");
        check("sum(ns, a) + avg(1, 2) + ceiling(0.1)", 22.5);
        check("bit_and(6, 3) + bit_or(8, 1) + bit_xor(1, 3)", 13L);
        checkFails("random()", Code.INVALID_QUERY);
    }

    @Test
    void matchesAddresses() {
        check("cidrmatch(\"10.0.0.0/9\", \"10.127.0.1\")", true);
        check("cidrmatch(\"10.0.0.0/9\", \"10.128.0.1\")", false);
        check("cidrmatch(\"2001:db8::/32\", \"2001:DB8::1\")", true);
        check("cidrmatch(\"10.0.0.1\", \"::ffff:10.0.0.1\")", true);
        check(
                "cidrmatch(\"0.0.0.0/0\", mvappend(\"localhost\", \"1\", \"::1\", \"1.2.3.256\"))",
                false);
        check("ipmask(\"255.255.0.0\", \"10.200.3.4\")", "10.200.0.0");
        checkFails("cidrmatch(\"10.0.0.0/33\", a)", Code.INVALID_QUERY);
    }

    @Test
    void aTestHoldsIfAnElementSatisfiesIt() {
        check(
                "mv = \"a\" and mv != \"a\" and ns > 9 and mv like \"a\" and match(mv, \"^a$\")",
                true);
        check("mv in (\"c\", \"a\") and \"a\" in (mv) and startswith(mv, \"a\")", true);
        check("mv = \"[b,a,b]\" or contains(mv, \",\") or ns > 10", false);
        check("upper(mv)", List.of("B", "A", "B"));
        check("one + 1", 6L);
        check("ns + 1", null);
    }

    @Test
    void worksOnMultivalues() {
        check("split(\"a,,b,\", \",\")", List.of("a", "", "b", ""));
        check("split(\"a😀\", \"\")", List.of("a", "😀"));
        check("split(a, \",\")", "x");
        check("mvappend(a, missing, tags)", List.of("x", "p", "q"));
        check("mvcount(mv) . mvcount(a) . mvcount(tags)", "312");
        check("mvcount(missing) ?? mvindex(mv, 3) ?? mvindex(mv, -4) ?? mvfind(mv, \"c\")", null);
        check("mvindex(ns, -1) + mvfind(mv, \"a\")", 10L);
        check("mvindex(ns, 1, 7)", List.of(10L, 9L));
        check("mvindex(ns, -9, 0)", 1L);
        check("mvjoin(mvdedup(mv), \"-\")", "b-a");
        check("mvsort(mvreverse(ns))", List.of(1L, 10L, 9L));
        check("mvzip(tags, ns)", List.of("p,1", "q,10"));
        check("mvrange(0, 0.3, 0.1)", List.of(0L, 0.1, 0.2));
        check("mvrange(0, 7201, \"1h\")", List.of(0L, 3600L, 7200L));
        check("mvrange(3, 1, -1)", List.of(3L, 2L));
        check("mvfilter(ns > 1 and ns < 10)", 9L);
        check("mvmap(mvindex(ns, 1, 2), ns * between)", List.of(20L, 18L));
        check("mvmap(tags, mvmap(one, tags . one))", List.of("p5", "q5"));
        checkFails("mvfilter(ns > xor)", Code.INVALID_QUERY);
    }

    @Test
    void boundsComputedValues() {
        checkFails("mvrange(0, 1e18)", Code.QUERY_MEMORY_EXCEEDED);
        checkFails("mvjoin(mvrange(0, 999), printf(\"%9999s\", a))", Code.QUERY_MEMORY_EXCEEDED);
        checkFails("mvrange(0, 999) . printf(\"%9999s\", a)", Code.QUERY_MEMORY_EXCEEDED);
        checkFails("mvrange(0, 9999) = mvrange(0, 9999)", Code.QUERY_TOO_LARGE);

        var scope = new ElementScope(_ -> Collections.nCopies(1 << 20, 1L), "a");
        assertThatThrownBy(() ->
                        IntStream.range(0, 99).forEach(_ -> new ElementScope(scope, "b").get("c")))
                .isInstanceOf(QueryException.class);
    }

    @Test
    void readsJson() {
        check("spath(doc, \"l{}\")", List.of(1L, 2.5));
        check("json_extract(doc, \"u.n\")", "é\"");
        check("json_extract(items, \"[*].id\")", "[1,2]");
        check("json_extract(doc, \"l[-1]\", \"q\")", "[2.50,null]");
        check("json_keys(doc) . json_array_length(doc, \"l\")", "[\"u\",\"l\",\"z\"]2");
        check(
                "json_type(doc) . json_type(doc, \"z\") . json_type(doc, \"l[0]\")",
                "objectnullnumber");
        check("json_valid(doc) and isobject(doc) and isarray(tags) and not json_valid(a)", true);
        check("json_array_to_mv(tags)", List.of("p", "q"));
        check("items{}.id", List.of(1L, 2L));
        check("'items{1}.x' . items[0].id", "{}1");
        checkFails("spath(doc, \"l{\")", Code.INVALID_QUERY);
    }

    @Test
    void buildsJson() {
        check(
                "json_object(\"a\", json_array(1, \"q\\\"\", missing), \"m\", ns)",
                "{\"a\":[1,\"q\\\"\",null],\"m\":[1,10,9]}");
        check("json_set(\"{}\", \"a.b\", 1, \"c\", a)", "{\"a\":{\"b\":1},\"c\":\"x\"}");
        check("json_remove(doc, \"u\", \"l[0]\", \"no.such\")", "{\"l\":[2.50],\"z\":null}");
        check("json_append(json_object(\"l\", tags), \"l\", ns)", "{\"l\":[\"p\",\"q\",[1,10,9]]}");
        check("json_extend(json_object(\"l\", tags), \"l\", ns)", "{\"l\":[\"p\",\"q\",1,10,9]}");
        check("json_merge(json_object(a, 1, b, 2), json_object(a, 3))", "{\"x\":3,\"y\":2}");
        check("mv_to_json_array(one) . mv_to_json_array(ns, true())", "[\"5\"][1,10,9]");
        checkFails("json_object(\"a\")", Code.INVALID_QUERY);
    }
}
