package io.lynse.query.logql.pipeline;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;

/** Decodes the quoted strings of JSON and logfmt. */
final class Escapes {
    private static final char REPLACEMENT_CHARACTER = 0xFFFD;
    private static final String CODES = "\"\\/bfnrt'";
    private static final String CHARACTERS = "\"\\/\b\f\n\r\t'";

    private Escapes() {}

    /** Returns the decoded text, or null if an escape is invalid. */
    static @Nullable String decode(String text, boolean allowsApostrophe) {
        int backslash = text.indexOf('\\');
        if (backslash < 0) return text;
        var decoded = new StringBuilder(text.length());
        int at = 0;
        for (; backslash >= 0; backslash = text.indexOf('\\', at)) {
            decoded.append(text, at, backslash);
            at = backslash + 2;
            if (at > text.length()) return null;
            char code = text.charAt(at - 1);
            if (code == 'u') {
                int unit = codeUnit(text, at);
                if (unit < 0) return null;
                at += 4;
                int low = text.startsWith("\\u", at) ? codeUnit(text, at + 2) : -1;
                if (low >= 0 && Character.isSurrogatePair((char) unit, (char) low)) {
                    decoded.append((char) unit).append((char) low);
                    at += 6;
                } else {
                    decoded.append(
                            Character.isSurrogate((char) unit)
                                    ? REPLACEMENT_CHARACTER
                                    : (char) unit);
                }
            } else if (CODES.indexOf(code) >= 0 && (code != '\'' || allowsApostrophe)) {
                decoded.append(CHARACTERS.charAt(CODES.indexOf(code)));
            } else {
                return null;
            }
        }
        return decoded.append(text, at, text.length()).toString();
    }

    /** Returns the value of four hexadecimal digits, or -1. */
    private static int codeUnit(String text, int start) {
        for (int at = start; at < start + 4; at++) {
            if (at >= text.length() || !HexFormat.isHexDigit(text.charAt(at))) return -1;
        }
        return HexFormat.fromHexDigits(text, start, start + 4);
    }

    /** Loki's parsers put a space in the place of invalid UTF-8. */
    static String withoutReplacementCharacters(String value) {
        return value.replace(REPLACEMENT_CHARACTER, ' ');
    }
}
