package io.lynse.query.logql.template;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.template.text.Utf8;

import org.jspecify.annotations.Nullable;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in the text of a template. Blanks separate arguments, so they are skipped only on
 * request. Errors are IllegalArgumentException. Not thread-safe.
 */
final class TemplateScanner {
    private static final String BLANKS = " \t\r\n";
    private static final String WORD = "[\\p{L}\\p{Nd}_]";
    private static final String WORD_END = "(?=[ \\t\\r\\n.,|:()]|}}|\\z)";

    static final Pattern NAME = Pattern.compile("[\\p{L}_]" + WORD + "*+" + WORD_END);
    static final Pattern FIELD = Pattern.compile("\\.(?!\\d)" + WORD + "++" + WORD_END);
    static final Pattern DOT = Pattern.compile("\\." + WORD_END);
    static final Pattern VARIABLE = Pattern.compile("\\$" + WORD + "*+" + WORD_END);
    static final Pattern NUMBER =
            Pattern.compile(
                    "[+-]?+\\.?+\\d(?:[pP][+-]|(?<![xX]\\p{XDigit}{0,16})[eE][+-]|[\\w.])*+");
    static final Pattern QUOTED =
            Pattern.compile("\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'(?:[^'\\\\\\n]++|\\\\.)*+'|`[^`]*+`");

    private static final Pattern OPEN = Pattern.compile("\\{\\{(?:-[ \\t\\r\\n])?");
    private static final Pattern CLOSE = Pattern.compile("}}|[ \\t\\r\\n]-}}");
    private static final Pattern COMMENT = Pattern.compile("/\\*(?s:.*?)\\*/");
    private static final int QUOTED_CHARS_MAX = 30;

    private final String text;
    private int at;

    TemplateScanner(String text) {
        this.text = text;
    }

    int mark() {
        return at;
    }

    void reset(int mark) {
        at = mark;
    }

    /** Reads the text before the next action, without the blanks that a trim marker removes. */
    String text() {
        int start = at;
        int open = text.indexOf("{{", at);
        at = open < 0 ? text.length() : open;
        int end = at;
        if (peek(OPEN).length() > 2) {
            while (end > start && isBlank(end - 1)) end--;
        }
        return text.substring(start, end);
    }

    /** Returns false at the end of the template. */
    boolean open() {
        return take(OPEN) != null;
    }

    /** Reads a comment and the end of its action. */
    boolean takeComment() {
        if (!at("/*")) return false;
        if (take(COMMENT) == null || peek(CLOSE).isEmpty())
            throw invalid("a comment must end with */}}");
        close();
        return true;
    }

    void close() {
        skipBlanks();
        String delimiter = take(CLOSE);
        if (delimiter == null) throw unexpected("}}");
        if (delimiter.length() == 2) return;
        while (isBlank(at)) at++;
    }

    boolean atClose() {
        return !peek(CLOSE).isEmpty();
    }

    /** Returns whether there was a blank. The blank of a trim marker stays. */
    boolean skipBlanks() {
        int start = at;
        while (isBlank(at) && !text.startsWith("-}}", at + 1)) at++;
        return at > start;
    }

    private boolean isBlank(int index) {
        return index < text.length() && BLANKS.indexOf(text.charAt(index)) >= 0;
    }

    boolean at(String symbol) {
        return text.startsWith(symbol, at);
    }

    boolean take(String symbol) {
        boolean found = at(symbol);
        if (found) at += symbol.length();
        return found;
    }

    boolean takeKeyword(String keyword) {
        return peek(NAME).equals(keyword) && take(keyword);
    }

    /** Returns null, and consumes nothing, if another token is next. */
    @Nullable String take(Pattern token) {
        String found = peek(token);
        at += found.length();
        return found.isEmpty() ? null : found;
    }

    private String peek(Pattern token) {
        QueryWork.count(QueryWork.ITEM_STEPS);
        Matcher match = token.matcher(text).region(at, text.length());
        return match.lookingAt() ? match.group() : "";
    }

    IllegalArgumentException unexpected(String expected) {
        String rest = Utf8.prefix(text.substring(at), QUOTED_CHARS_MAX);
        return invalid(
                "expected "
                        + expected
                        + ", but found "
                        + (rest.isEmpty() ? "the end" : "'" + rest + "'"));
    }

    IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException(
                reason + " (after character " + text.codePointCount(0, at) + " of the template)");
    }
}
