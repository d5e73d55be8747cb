package io.lynse.text;

import java.util.regex.Pattern;

/**
 * Encodes text as a CSV cell, reversibly. A leading apostrophe protects text that a spreadsheet
 * would run as a formula, and text that an import would trim or take as absent.
 */
public final class CellText {

    private static final Pattern FORMULA_START = Pattern.compile("[-=+@＝＋－＠]");

    private CellText() {}

    public static String encode(String text) {
        if (!needsApostrophe(text)) return text;
        return "'" + text;
    }

    /** Returns the text of a cell. An apostrophe that {@link #encode} would not add is kept. */
    public static String decode(String cell) {
        if (cell.startsWith("'") && needsApostrophe(cell)) return cell.substring(1);
        return trim(cell);
    }

    /** Removes surrounding spaces, including no-break and zero-width spaces. */
    public static String trim(String cell) {
        int start = 0;
        int end = cell.length();
        while (start < end && isSpace(cell.charAt(start))) start++;
        while (start < end && isSpace(cell.charAt(end - 1))) end--;
        return cell.substring(start, end);
    }

    /** Returns whether the text needs protection, after any apostrophes at its start. */
    public static boolean needsApostrophe(String text) {
        int start = 0;
        while (start < text.length() && text.charAt(start) == '\'') start++;
        return start == text.length()
                || isSpace(text.charAt(start))
                || isSpace(text.charAt(text.length() - 1))
                || FORMULA_START.matcher(text).region(start, text.length()).lookingAt();
    }

    private static boolean isSpace(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == 0x200B || c == 0xFEFF;
    }
}
