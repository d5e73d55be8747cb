package io.lynse.query.source;

/** Searches bytes for ASCII text, ignoring the case of ASCII letters. */
public final class AsciiSearch {
    private AsciiSearch() {}

    /**
     * Returns the offset of the first match that lies between {@code from} and {@code to}
     * (exclusive), or -1.
     *
     * @param text not empty, and without upper-case letters
     */
    public static int indexOf(byte[] bytes, int from, int to, byte[] text) {
        for (int start = from; start <= to - text.length; start++) {
            int matched = 0;
            while (matched < text.length && toLowerCase(bytes[start + matched]) == text[matched])
                matched++;
            if (matched == text.length) return start;
        }
        return -1;
    }

    public static byte toLowerCase(byte character) {
        return character >= 'A' && character <= 'Z' ? (byte) (character | 0x20) : character;
    }
}
