package io.lynse.query.logql.template.text;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes the literals of strings and characters. */
public final class Quoting {
    private static final String CONTROLS = "\007\b\f\n\r\t\013";
    private static final String CONTROL_LETTERS = "abfnrtv";
    private static final Pattern ESCAPE =
            Pattern.compile(
                    "\\\\(?:[abfnrtv\\\\]|[0-3][0-7]{2}|x\\p{XDigit}{2}|u\\p{XDigit}{4}|U00\\p{XDigit}{6})");

    private Quoting() {}

    /** Decodes a literal in double or single quotes. Returns null if it has an invalid escape. */
    public static @Nullable String unquote(String literal) {
        char quote = literal.charAt(0);
        var bytes = new ByteArrayOutputStream();
        Matcher escape = ESCAPE.matcher(literal);
        int from = 1;
        for (int slash = literal.indexOf('\\'); slash >= 0; slash = literal.indexOf('\\', from)) {
            bytes.writeBytes(Utf8.encode(literal.substring(from, slash)));
            char kind = literal.charAt(slash + 1);
            if (kind == quote || kind == '\\') {
                bytes.write(kind);
                from = slash + 2;
                continue;
            }
            if (!escape.region(slash, literal.length()).lookingAt()) return null;
            from = escape.end();
            switch (kind) {
                case '0', '1', '2', '3' ->
                        bytes.write(Integer.parseInt(literal, slash + 1, from, 8));
                case 'x' -> bytes.write(Integer.parseInt(literal, slash + 2, from, 16));
                case 'u', 'U' -> {
                    int point = Integer.parseInt(literal, slash + 2, from, 16);
                    if (Utf8.scalar(point) != point) return null;
                    bytes.writeBytes(Utf8.encode(Character.toString(point)));
                }
                default -> bytes.write(CONTROLS.charAt(CONTROL_LETTERS.indexOf(kind)));
            }
        }
        bytes.writeBytes(Utf8.encode(literal.substring(from, literal.length() - 1)));
        return Utf8.decode(bytes.toByteArray());
    }

    /** Returns the spelling of one character between these quotes. */
    public static String escape(int point, char quote, boolean onlyAscii) {
        if (point == quote || point == '\\') return "\\" + (char) point;
        if (isPrintable(point) && (point < 0x80 || !onlyAscii)) return Character.toString(point);
        if (CONTROLS.indexOf(point) >= 0)
            return "\\" + CONTROL_LETTERS.charAt(CONTROLS.indexOf(point));
        HexFormat hex = HexFormat.of();
        if (point < 0x80 || Utf8.isStrayByte(point)) return "\\x" + hex.toHexDigits((byte) point);
        return point < 0x10000
                ? "\\u" + hex.toHexDigits((char) point)
                : "\\U" + hex.toHexDigits(point);
    }

    public static boolean fitsInBackticks(String text) {
        return text.codePoints()
                .noneMatch(point ->
                        (point < ' ' && point != '\t')
                                || point == '`'
                                || point == 0x7F
                                || point == 0xFEFF
                                || Utf8.isStrayByte(point));
    }

    /** Returns true for letters, marks, numbers, punctuation, symbols and the ASCII space. */
    public static boolean isPrintable(int point) {
        return switch (Character.getType(point)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.PRIVATE_USE,
                    Character.SURROGATE,
                    Character.UNASSIGNED,
                    Character.SPACE_SEPARATOR,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    point == ' ';
            default -> true;
        };
    }
}
