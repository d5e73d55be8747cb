package io.lynse.query.logql.template;

import static io.lynse.query.logql.template.Parameter.INT;
import static io.lynse.query.logql.template.Parameter.STRING;

import static java.util.Map.entry;

import io.lynse.query.logql.template.text.Utf8;

import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/**
 * The functions that search, cut and pad strings. Those with a capital letter take the text first.
 */
final class TextFunctions {
    /** String.indexOf can take the product of both lengths, and cannot be stopped. */
    private static final int SEARCHED_CHARS_MAX = 32;

    private static final TemplateFunction LOWER =
            TemplateFunction.of(call -> mapped(call, Character::toLowerCase), STRING);
    private static final TemplateFunction UPPER =
            TemplateFunction.of(call -> mapped(call, Character::toUpperCase), STRING);
    private static final TemplateFunction TRIM =
            TemplateFunction.of(
                    call -> trimEnd(trimStart(call.string(0), Utf8::isSpace), Utf8::isSpace),
                    STRING);

    static final Map<String, TemplateFunction> ALL =
            Map.ofEntries(
                    entry("lower", LOWER),
                    entry("ToLower", LOWER),
                    entry("upper", UPPER),
                    entry("ToUpper", UPPER),
                    entry("title", TemplateFunction.of(TextFunctions::title, STRING)),
                    entry("trim", TRIM),
                    entry("TrimSpace", TRIM),
                    entry(
                            "trimAll",
                            ofTwo(call ->
                                    trimEnd(
                                            trimStart(call.string(1), anyOf(call, 0)),
                                            anyOf(call, 0)))),
                    entry(
                            "Trim",
                            ofTwo(call ->
                                    trimEnd(
                                            trimStart(call.string(0), anyOf(call, 1)),
                                            anyOf(call, 1)))),
                    entry("TrimLeft", ofTwo(call -> trimStart(call.string(0), anyOf(call, 1)))),
                    entry("TrimRight", ofTwo(call -> trimEnd(call.string(0), anyOf(call, 1)))),
                    entry(
                            "trimPrefix",
                            ofTwo(call -> withoutPrefix(call.string(1), call.string(0)))),
                    entry(
                            "TrimPrefix",
                            ofTwo(call -> withoutPrefix(call.string(0), call.string(1)))),
                    entry(
                            "trimSuffix",
                            ofTwo(call -> withoutSuffix(call.string(1), call.string(0)))),
                    entry(
                            "TrimSuffix",
                            ofTwo(call -> withoutSuffix(call.string(0), call.string(1)))),
                    entry(
                            "contains",
                            ofTwo(call ->
                                    find(call.string(1), call.string(0), 0, call.evaluation())
                                            >= 0)),
                    entry("hasPrefix", ofTwo(call -> call.string(1).startsWith(call.string(0)))),
                    entry("hasSuffix", ofTwo(call -> call.string(1).endsWith(call.string(0)))),
                    entry(
                            "replace",
                            TemplateFunction.of(
                                    call ->
                                            replace(
                                                    call.string(2),
                                                    call.string(0),
                                                    call.string(1),
                                                    -1,
                                                    call.newBuffer()),
                                    STRING,
                                    STRING,
                                    STRING)),
                    entry(
                            "Replace",
                            TemplateFunction.of(
                                    call ->
                                            replace(
                                                    call.string(0),
                                                    call.string(1),
                                                    call.string(2),
                                                    call.integer(3),
                                                    call.newBuffer()),
                                    STRING,
                                    STRING,
                                    STRING,
                                    INT)),
                    entry(
                            "trunc",
                            TemplateFunction.of(
                                    call -> truncate(call.string(1), call.integer(0)),
                                    INT,
                                    STRING)),
                    entry(
                            "substr",
                            TemplateFunction.of(
                                    call ->
                                            substring(
                                                    call.string(2),
                                                    call.integer(0),
                                                    call.integer(1)),
                                    INT,
                                    INT,
                                    STRING)),
                    entry(
                            "repeat",
                            TemplateFunction.of(
                                    call ->
                                            call.newBuffer()
                                                    .repeat(call.string(1), count(call))
                                                    .toString(),
                                    INT,
                                    STRING)),
                    entry(
                            "indent",
                            TemplateFunction.of(
                                    call -> indent(call, call.newBuffer()), INT, STRING)),
                    entry(
                            "nindent",
                            TemplateFunction.of(
                                    call -> indent(call, call.newBuffer().add("\n")), INT, STRING)),
                    entry("alignLeft", TemplateFunction.of(TextFunctions::alignLeft, INT, STRING)),
                    entry(
                            "alignRight",
                            TemplateFunction.of(TextFunctions::alignRight, INT, STRING)));

    private TextFunctions() {}

    private static TemplateFunction ofTwo(TemplateFunction.Body body) {
        return TemplateFunction.of(body, STRING, STRING);
    }

    /** Maps single characters, so the length stays: unlike in Java, ß has no upper case. */
    private static String mapped(Call call, IntUnaryOperator mapping) {
        String text = call.string(0);
        call.evaluation().charge(text.length());
        var result = new StringBuilder(text.length());
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            result.appendCodePoint(mapping.applyAsInt(Utf8.scalar(point)));
            at += Character.charCount(point);
        }
        return result.toString();
    }

    private static String title(Call call) {
        int[] previous = {' '};
        return mapped(
                call,
                point -> {
                    int before = previous[0];
                    previous[0] = point;
                    boolean startsWord =
                            before < 0x80
                                    ? !Character.isLetterOrDigit(before) && before != '_'
                                    : Utf8.isSpace(before);
                    return startsWord ? Character.toTitleCase(point) : point;
                });
    }

    private static IntPredicate anyOf(Call call, int index) {
        String characters = call.string(index);
        return point -> {
            call.evaluation().count(characters.length());
            return characters.indexOf(point) >= 0;
        };
    }

    private static String trimStart(String text, IntPredicate isTrimmed) {
        int at = 0;
        while (at < text.length() && isTrimmed.test(text.codePointAt(at)))
            at = text.offsetByCodePoints(at, 1);
        return text.substring(at);
    }

    private static String trimEnd(String text, IntPredicate isTrimmed) {
        int end = text.length();
        while (end > 0 && isTrimmed.test(text.codePointBefore(end)))
            end = text.offsetByCodePoints(end, -1);
        return text.substring(0, end);
    }

    private static String withoutPrefix(String text, String prefix) {
        return text.startsWith(prefix) ? text.substring(prefix.length()) : text;
    }

    private static String withoutSuffix(String text, String suffix) {
        return text.endsWith(suffix) ? text.substring(0, text.length() - suffix.length()) : text;
    }

    private static int find(String text, String wanted, int from, Evaluation evaluation) {
        if (wanted.length() <= SEARCHED_CHARS_MAX) return text.indexOf(wanted, from);
        String start = wanted.substring(0, SEARCHED_CHARS_MAX);
        for (int at = text.indexOf(start, from); at >= 0; at = text.indexOf(start, at + 1)) {
            evaluation.count(wanted.length());
            if (text.startsWith(wanted, at)) return at;
        }
        return -1;
    }

    /** A negative limit replaces all. An empty string occurs before and after each character. */
    private static String replace(
            String text, String old, String replacement, long limit, TextBuffer out) {
        int copied = 0;
        int from = 0;
        for (long done = 0; done != limit; done++) {
            int at = find(text, old, from, out.evaluation());
            if (at < 0) break;
            out.add(text, copied, at).add(replacement);
            copied = at + old.length();
            if (copied == text.length()) break;
            from = old.isEmpty() ? text.offsetByCodePoints(at, 1) : copied;
        }
        return out.add(text, copied, text.length()).toString();
    }

    /** Keeps the first bytes, or the last bytes if the count is negative. */
    private static String truncate(String text, long count) {
        int length = Utf8.length(text);
        if (count >= length || count <= -length) return text;
        return count < 0
                ? Utf8.slice(text, length + (int) count, length)
                : Utf8.slice(text, 0, (int) count);
    }

    /** An end beyond the text is an error only if the start is negative. */
    private static String substring(String text, long start, long end) {
        int length = Utf8.length(text);
        long from = Math.max(start, 0);
        long to = start >= 0 && (end < 0 || end > length) ? length : end;
        if (from > to || to > length) throw new TemplateException("the bounds are out of range");
        return Utf8.slice(text, (int) from, (int) to);
    }

    private static long count(Call call) {
        if (call.integer(0) < 0) throw new TemplateException("the count is negative");
        return call.integer(0);
    }

    private static String indent(Call call, TextBuffer out) {
        String text = call.string(1);
        int start = 0;
        for (int end = text.indexOf('\n') + 1; end > 0; end = text.indexOf('\n', start) + 1) {
            out.repeat(" ", count(call)).add(text, start, end);
            start = end;
        }
        return out.repeat(" ", count(call)).add(text, start, text.length()).toString();
    }

    private static String alignLeft(Call call) {
        String text = call.string(1);
        long width = call.integer(0);
        if (width < 0) return text;
        return call.newBuffer()
                .add(Utf8.prefix(text, width))
                .repeat(" ", width - Utf8.characters(text))
                .toString();
    }

    private static String alignRight(Call call) {
        String text = call.string(1);
        long width = call.integer(0);
        if (width < 0) return text;
        long missing = width - Utf8.characters(text);
        int start = missing < 0 ? text.offsetByCodePoints(0, (int) -missing) : 0;
        return call.newBuffer().repeat(" ", missing).add(text, start, text.length()).toString();
    }
}
