package io.lynse.query.expression;

/**
 * Maps text to the form that searches compare. Only ASCII folds to ASCII, so the storage layer can
 * search bytes for ASCII text and get the same result. For example, the Kelvin sign is not a k.
 */
public final class CaseFolding {
    private static final int ASCII_END = 0x80;

    private CaseFolding() {}

    public static String fold(String text) {
        var folded = new StringBuilder(text.length());
        int at = 0;
        while (at < text.length()) {
            int codePoint = text.codePointAt(at);
            folded.appendCodePoint(fold(codePoint));
            at += Character.charCount(codePoint);
        }
        return folded.toString();
    }

    private static int fold(int codePoint) {
        if (codePoint < ASCII_END)
            return codePoint >= 'A' && codePoint <= 'Z' ? codePoint | 0x20 : codePoint;
        int folded = Character.toLowerCase(Character.toUpperCase(codePoint));
        return folded < ASCII_END ? codePoint : folded;
    }

    public static boolean isAscii(String text) {
        return text.chars().allMatch(each -> each < ASCII_END);
    }
}
