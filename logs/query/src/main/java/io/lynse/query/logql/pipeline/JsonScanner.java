package io.lynse.query.logql.pipeline;

import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

/**
 * Iterates over the members of one JSON object, or the elements of one array, without copying text.
 * It accepts the malformed JSON that Loki accepts: a trailing comma, any word that starts like a
 * number, and any content between the balanced brackets of a skipped value. Not thread-safe.
 */
final class JsonScanner {
    private final String text;
    private final int end;
    private final char closingBracket;
    private int at;
    private int keyStart;
    private int keyEnd;
    private int valueStart = -1;
    private boolean isMalformed;

    /** Takes the index of the opening bracket, and the index at which the input ends. */
    JsonScanner(String text, int start, int end) {
        this.text = text;
        this.end = end;
        closingBracket = text.charAt(start) == '[' ? ']' : '}';
        at = start + 1;
    }

    /** Returns a scanner if the line starts with one of the opening brackets, or else null. */
    static @Nullable JsonScanner of(String line, String brackets) {
        int start = 0;
        while (start < line.length() && isBlank(line.charAt(start))) start++;
        return start < line.length() && brackets.indexOf(line.charAt(start)) >= 0
                ? new JsonScanner(line, start, line.length())
                : null;
    }

    /**
     * Advances to the start of the next value. The caller must have skipped the previous value.
     * Returns false at the closing bracket, and at a syntax error.
     */
    boolean next() {
        if (valueStart >= 0 && peek() != closingBracket && !take(',')) return false;
        if (peek() == closingBracket) return false;
        if (!isArray()) {
            if (peek() != '"') return fail();
            keyStart = at + 1;
            if (!skipString()) return false;
            keyEnd = at - 1;
            if (!take(':')) return false;
        }
        if (peek() == 0) return fail();
        valueStart = at;
        return true;
    }

    /** Advances to the end of the value. Returns false at a syntax error. */
    boolean skipValue() {
        if (!skipUnreadValue()) return false;
        char first = kind();
        return "\"{[-0123456789".indexOf(first) >= 0
                || isWord("true")
                || isWord("false")
                || isWord("null")
                || fail();
    }

    /** Is like {@link #skipValue}, but accepts any word, such as {@code NaN}. */
    boolean skipUnreadValue() {
        char first = kind();
        if (first == '"') return skipString();
        if (first == '{') return skipBlock('{', '}');
        if (first == '[') return skipBlock('[', ']');
        while (at < end && !endsWord(text.charAt(at))) at++;
        return true;
    }

    boolean isArray() {
        return closingBracket == ']';
    }

    boolean isMalformed() {
        return isMalformed;
    }

    /** Returns the first character of the value. */
    char kind() {
        return text.charAt(valueStart);
    }

    /** Returns whether the skipped value, apart from its quotes, is the character at this index. */
    boolean isOnlyCharacterAt(int index) {
        int quotes = kind() == '"' ? 1 : 0;
        return valueStart + quotes == index && at - quotes == index + 1;
    }

    boolean keyMayBeIn(LabelDemand demand) {
        return demand.mayInclude(text, keyStart, keyEnd);
    }

    /** Returns the decoded key, or null if it has an invalid escape. */
    @Nullable String key() {
        return Escapes.decode(text.substring(keyStart, keyEnd), false);
    }

    /** Returns the decoded content of a skipped string, or null if it has an invalid escape. */
    @Nullable String string() {
        return Escapes.decode(text.substring(valueStart + 1, at - 1), false);
    }

    /** Returns a skipped value as a label. Null and a string with an invalid escape are empty. */
    String label() {
        if (kind() != '"') return kind() == 'n' ? "" : text.substring(valueStart, at);
        String decoded = string();
        return decoded == null ? "" : Escapes.withoutReplacementCharacters(decoded);
    }

    /** Returns a scanner of the value, which is an object or an array. */
    JsonScanner enter() {
        return new JsonScanner(text, valueStart, at > valueStart ? at : end);
    }

    /** Skips blanks. Returns the next character, or 0 at the end of the input. */
    private char peek() {
        while (at < end && isBlank(text.charAt(at))) at++;
        return at < end ? text.charAt(at) : 0;
    }

    private boolean take(char token) {
        if (peek() != token) return fail();
        at++;
        return true;
    }

    private boolean skipString() {
        for (int quote = text.indexOf('"', at + 1, end);
                quote >= 0;
                quote = text.indexOf('"', quote + 1, end)) {
            int backslashes = 0;
            while (text.charAt(quote - backslashes - 1) == '\\') backslashes++;
            if (backslashes % 2 == 0) {
                at = quote + 1;
                return true;
            }
        }
        return fail();
    }

    private boolean skipBlock(char opening, char closing) {
        for (int depth = 0; at < end; ) {
            char next = text.charAt(at);
            if (next != '"') at++;
            else if (!skipString()) return false;
            if (next == opening) depth++;
            if (next == closing && --depth == 0) {
                QueryWork.count(at - valueStart);
                return true;
            }
        }
        return fail();
    }

    private boolean isWord(String word) {
        return at - valueStart == word.length() && text.startsWith(word, valueStart);
    }

    private boolean fail() {
        isMalformed = true;
        return false;
    }

    private static boolean endsWord(char next) {
        return next == ',' || next == '}' || next == ']' || isBlank(next);
    }

    private static boolean isBlank(char next) {
        return next == ' ' || next == '\n' || next == '\t' || next == '\r';
    }
}
