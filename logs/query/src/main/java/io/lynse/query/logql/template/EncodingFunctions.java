package io.lynse.query.logql.template;

import static io.lynse.query.logql.template.Parameter.ANY;
import static io.lynse.query.logql.template.Parameter.STRING;

import io.lynse.query.logql.template.text.Quoting;
import io.lynse.query.logql.template.text.Utf8;

import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;

/** The functions that encode and decode text. */
final class EncodingFunctions {
    static final Map<String, TemplateFunction> ALL =
            Map.of(
                    "b64enc", TemplateFunction.of(EncodingFunctions::encodeBase64, STRING),
                    "b64dec", TemplateFunction.of(call -> decodeBase64(call.string(0)), STRING),
                    "urlencode",
                            TemplateFunction.of(
                                    call -> encodeUrl(call.string(0), call.newBuffer()), STRING),
                    "urldecode", TemplateFunction.of(call -> decodeUrl(call.string(0)), STRING),
                    "urlquery",
                            TemplateFunction.of(call -> encodeUrl(printed(call), call.newBuffer()))
                                    .andMore(ANY),
                    "html",
                            TemplateFunction.of(call -> escape(call, EncodingFunctions::forHtml))
                                    .andMore(ANY),
                    "js",
                            TemplateFunction.of(
                                            call -> escape(call, EncodingFunctions::forJavaScript))
                                    .andMore(ANY),
                    "fromJson",
                            TemplateFunction.of(
                                    call -> JsonReader.read(call.string(0), call.evaluation()),
                                    STRING));

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private EncodingFunctions() {}

    private static String encodeBase64(Call call) {
        call.evaluation().charge(4L * Math.ceilDiv(Utf8.length(call.string(0)), 3));
        return Base64.getEncoder().encodeToString(Utf8.encode(call.string(0)));
    }

    /** As in Loki, the result for invalid input is the text of the error. */
    private static String decodeBase64(String text) {
        int invalid = firstInvalidBase64(text);
        if (invalid >= 0) return "illegal base64 data at input byte " + invalid;
        return Utf8.decode(Base64.getMimeDecoder().decode(text));
    }

    /**
     * Returns the offset that Go reports, or -1. Line breaks are ignored, and padding is required.
     */
    private static int firstInvalidBase64(String text) {
        int digits = 0;
        int at = skipLineBreaks(text, 0);
        for (; at < text.length() && text.charAt(at) != '='; at = skipLineBreaks(text, at + 1)) {
            char digit = text.charAt(at);
            if (!isAlphanumeric(digit) && digit != '+' && digit != '/') return at;
            digits = (digits + 1) % 4;
        }
        if (at == text.length()) return digits == 0 ? -1 : at - digits;
        if (digits < 2) return at;
        at = skipLineBreaks(text, at + 1);
        if (digits == 2) {
            if (at == text.length()) return at;
            if (text.charAt(at) != '=') return at - 1;
            at = skipLineBreaks(text, at + 1);
        }
        return at < text.length() ? at : -1;
    }

    private static int skipLineBreaks(String text, int from) {
        int at = from;
        while (at < text.length() && (text.charAt(at) == '\n' || text.charAt(at) == '\r')) at++;
        return at;
    }

    private static boolean isAlphanumeric(int character) {
        return character >= 0 && character < 0x80 && Character.isLetterOrDigit(character);
    }

    private static String encodeUrl(String text, TextBuffer out) {
        for (byte each : Utf8.encode(text)) {
            if (isAlphanumeric(each) || "-_.~".indexOf(each) >= 0) out.addCodePoint(each);
            else out.add(each == ' ' ? "+" : "%" + HEX.toHexDigits(each));
        }
        return out.toString();
    }

    private static String decodeUrl(String text) {
        byte[] bytes = Utf8.encode(text);
        int length = 0;
        int at = 0;
        while (at < bytes.length) {
            byte each = bytes[at++];
            if (each != '%') {
                bytes[length++] = each == '+' ? (byte) ' ' : each;
                continue;
            }
            if (at + 1 >= bytes.length
                    || !HexFormat.isHexDigit(bytes[at])
                    || !HexFormat.isHexDigit(bytes[at + 1]))
                throw new TemplateException(
                        "a percent sign is not followed by two hexadecimal digits");
            bytes[length++] =
                    (byte)
                            (16 * HexFormat.fromHexDigit(bytes[at])
                                    + HexFormat.fromHexDigit(bytes[at + 1]));
            at += 2;
        }
        return Utf8.decode(Arrays.copyOf(bytes, length));
    }

    private static String printed(Call call) {
        List<Object> values =
                call.from(0).stream()
                        .map(value -> value instanceof Values.Nil ? Values.NO_VALUE : value)
                        .toList();
        return BuiltInFunctions.print(values, false, call.newBuffer());
    }

    private static String escape(Call call, IntFunction<String> escaping) {
        TextBuffer out = call.newBuffer();
        printed(call).codePoints().forEach(point -> out.add(escaping.apply(point)));
        return out.toString();
    }

    private static String forHtml(int point) {
        return switch (point) {
            case 0 -> String.valueOf(Utf8.REPLACEMENT);
            case '"' -> "&#34;";
            case '\'' -> "&#39;";
            case '&' -> "&amp;";
            case '<' -> "&lt;";
            case '>' -> "&gt;";
            default -> Character.toString(point);
        };
    }

    private static String forJavaScript(int point) {
        if ("\\'\"".indexOf(point) >= 0) return "\\" + (char) point;
        boolean isSafe =
                point < 0x80
                        ? point >= ' ' && "<>&=".indexOf(point) < 0
                        : Quoting.isPrintable(Utf8.scalar(point));
        if (isSafe) return Character.toString(point);
        return "\\u"
                + (point < 0x10000
                        ? HEX.toHexDigits((char) point)
                        : Integer.toHexString(point).toUpperCase(Locale.ROOT));
    }
}
