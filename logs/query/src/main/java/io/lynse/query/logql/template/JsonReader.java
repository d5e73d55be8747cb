package io.lynse.query.logql.template;

import io.lynse.query.logql.template.text.Utf8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads strict JSON into template values. The reader of ingest does not fit, because it accepts
 * text that Go rejects. Not thread-safe.
 */
final class JsonReader {
    static final int DEPTH_MAX = 500;

    /** The heap size of a value and of its place in a container, in characters. */
    private static final int VALUE_CHARS = 48;

    private static final Pattern NUMBER =
            Pattern.compile("-?+(?:0|[1-9]\\d*+)(?:\\.\\d++)?+(?:[eE][+-]?+\\d++)?+");

    private final String text;
    private final Evaluation evaluation;
    private final Matcher number;
    private int at;
    private boolean failed;

    private JsonReader(String text, Evaluation evaluation) {
        this.text = text;
        this.evaluation = evaluation;
        number = NUMBER.matcher(text);
    }

    /** Returns nil for invalid JSON. */
    static Object read(String text, Evaluation evaluation) {
        var reader = new JsonReader(text, evaluation);
        Object value = reader.value(0);
        reader.skipBlanks();
        return reader.failed || reader.at < text.length() ? Values.Nil.ABSENT : value;
    }

    private Object value(int depth) {
        evaluation.charge(VALUE_CHARS);
        if (take("\"")) return string();
        if (take("{")) return object(deeper(depth));
        if (take("[")) return array(deeper(depth));
        if (take("true")) return true;
        if (take("false")) return false;
        if (take("null")) return Values.Nil.MEMBER;
        failed |= !number.region(at, text.length()).lookingAt();
        if (failed) return Values.Nil.MEMBER;
        at = number.end();
        double value = Double.parseDouble(number.group());
        return Double.isFinite(value) ? Double.valueOf(value) : Values.Nil.MEMBER;
    }

    private static int deeper(int depth) {
        if (depth == DEPTH_MAX)
            throw new TemplateException("the JSON is nested deeper than " + DEPTH_MAX + " levels");
        return depth + 1;
    }

    private Object object(int depth) {
        var members = new TreeMap<String, Object>(Utf8::compare);
        if (take("}")) return members;
        do {
            expect("\"");
            String key = string();
            expect(":");
            if (!failed) members.put(key, value(depth));
        } while (!failed && take(","));
        expect("}");
        return members;
    }

    private Object array(int depth) {
        var elements = new ArrayList<Object>();
        if (take("]")) return elements;
        do {
            elements.add(value(depth));
        } while (!failed && take(","));
        expect("]");
        return elements;
    }

    /** Reads the rest of a string after its opening quote. */
    private String string() {
        var content = new TextBuffer(evaluation);
        while (!failed) {
            int start = at;
            while (at < text.length()
                    && text.charAt(at) >= ' '
                    && text.charAt(at) != '"'
                    && text.charAt(at) != '\\') at++;
            content.add(text, start, at);
            failed = at == text.length() || text.charAt(at) < ' ';
            if (failed || text.charAt(at++) == '"') break;
            content.addCodePoint(escaped());
        }
        return content.toString();
    }

    private int escaped() {
        int simple = at < text.length() ? "\"\\/bfnrt".indexOf(text.charAt(at)) : -1;
        if (simple >= 0) {
            at++;
            return "\"\\/\b\f\n\r\t".charAt(simple);
        }
        int unit = codeUnitAt(at - 1);
        failed = unit < 0;
        if (failed) return Utf8.REPLACEMENT;
        at += 5;
        if (!Character.isSurrogatePair((char) unit, (char) codeUnitAt(at)))
            return Utf8.scalar(unit);
        at += 6;
        return Character.toCodePoint((char) unit, (char) codeUnitAt(at - 6));
    }

    /** Returns the value of the Unicode escape at this index, or -1. */
    private int codeUnitAt(int index) {
        if (index + 6 > text.length() || !text.startsWith("\\u", index)) return -1;
        for (int digit = index + 2; digit < index + 6; digit++) {
            if (!HexFormat.isHexDigit(text.charAt(digit))) return -1;
        }
        return HexFormat.fromHexDigits(text, index + 2, index + 6);
    }

    private void skipBlanks() {
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) at++;
    }

    private boolean take(String token) {
        skipBlanks();
        boolean found = text.startsWith(token, at);
        if (found) at += token.length();
        return found;
    }

    private void expect(String token) {
        failed = failed || !take(token);
    }
}
