package io.lynse.cli.client;

import java.io.PrintWriter;
import java.util.HexFormat;

/** Makes text from a server safe to print: no character can move the cursor or reorder a line. */
public final class TerminalText {

    private TerminalText() {}

    /** Returns the text on one line, with control characters written as backslash escapes. */
    public static String escape(String text) {
        return escapeExcept(text, "");
    }

    /**
     * Like {@link #escape}, but leaves the characters of {@code kept} unchanged. The escapes are
     * those of JSON, so escaping compact JSON text does not change its value.
     */
    public static String escapeExcept(String text, String kept) {
        var escaped = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!isControl(c) || kept.indexOf(c) >= 0) {
                escaped.append(c);
                continue;
            }
            escaped.append('\\');
            switch (c) {
                case '\n' -> escaped.append('n');
                case '\r' -> escaped.append('r');
                case '\t' -> escaped.append('t');
                default -> escaped.append('u').append(HexFormat.of().toHexDigits(c));
            }
        }
        return escaped.toString();
    }

    private static boolean isControl(char c) {
        return Character.isISOControl(c)
                || c == 0x061C // Arabic letter mark
                || c == 0x200E // left-to-right mark
                || c == 0x200F // right-to-left mark
                || (c >= 0x2028 && c <= 0x202E) // line separators, embeddings and overrides
                || (c >= 0x2066 && c <= 0x2069); // isolates
    }

    /** Prints the {@linkplain #escape escaped} line, and flushes the writer. */
    public static void println(PrintWriter out, String line) {
        out.println(escape(line));
        out.flush();
    }
}
