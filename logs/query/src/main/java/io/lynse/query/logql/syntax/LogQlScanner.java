package io.lynse.query.logql.syntax;

import io.lynse.query.api.QueryException;
import io.lynse.query.syntax.RegexValidator;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A position in LogQL text. Blanks and comments are skipped. A method that returns a boolean
 * consumes nothing if it returns false. Not thread-safe.
 */
final class LogQlScanner {
    static final int DEPTH_MAX = 64;

    private static final int QUOTED_CHARS_MAX = 60;
    private static final Pattern BLANK =
            Pattern.compile("(?:\\s++|(?:#|//)[^\\n]*+|/\\*(?s:.*?)\\*/)*+");
    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*+");
    private static final Pattern QUANTITY =
            Pattern.compile("(?:[+-]\\s*+)?\\.?\\d(?:[eE][+-]\\d|[\\w.µμ])*+");
    private static final Pattern SEPARATOR = Pattern.compile("\\s|(?<=\\d)_(?=\\d)");
    private static final Pattern STRING =
            Pattern.compile("\"(?:[^\"\\\\]++|\\\\(?s:.))*+\"|`[^`]*+`");
    private static final Pattern ESCAPE =
            Pattern.compile(
                    "\\\\(?:[abfnrtv\\\\\"]|[0-3][0-7]{2}|x\\p{XDigit}{2}|u\\p{XDigit}{4}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4})");
    private static final Pattern TOKEN = Pattern.compile("\\$?\\w++|(?s:.)");

    private final String text;
    private final LogQlContext context;
    private int at;
    private int depth;

    LogQlScanner(String text, LogQlContext context) {
        this.text = text;
        this.context = context;
        advance(0);
    }

    LogQlContext context() {
        return context;
    }

    /** Returns the index of the next token. */
    int mark() {
        return at;
    }

    void reset(int mark) {
        at = mark;
    }

    private void advance(int chars) {
        at += chars;
        int blanks = peek(BLANK).length();
        at += blanks;
    }

    /** Returns the match at this position, or an empty string. */
    private String peek(Pattern pattern) {
        Matcher match = pattern.matcher(text).region(at, text.length());
        return match.lookingAt() ? match.group() : "";
    }

    private String take(Pattern pattern, String expected) {
        String token = peek(pattern);
        if (token.isEmpty()) throw unexpected(expected);
        advance(token.length());
        return token;
    }

    /** Returns whether one of these symbols or keywords is next. Keywords have any case. */
    boolean at(String... tokens) {
        return Stream.of(tokens)
                .anyMatch(token ->
                        Character.isLetter(token.charAt(0))
                                ? peek(NAME).equalsIgnoreCase(token)
                                : text.startsWith(token, at));
    }

    boolean take(String token) {
        boolean found = at(token);
        if (found) advance(token.length());
        return found;
    }

    void expect(String token) {
        if (!take(token)) throw unexpected("'" + token + "'");
    }

    void expectEnd() {
        if (at < text.length()) throw unexpected("the end of the query");
    }

    /** Returns whether a selector is next, possibly in parentheses. */
    boolean atSelector() {
        int start = at;
        while (at("(")) advance(1);
        boolean found = at("{");
        at = start;
        return found;
    }

    static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    boolean atName() {
        return !peek(NAME).isEmpty();
    }

    String name() {
        return take(NAME, "a name");
    }

    boolean atQuantity() {
        return !peek(QUANTITY).isEmpty();
    }

    /** Reads a number with an optional unit. The conversion returns null to refuse it. */
    <T> T quantity(String expected, Function<String, @Nullable T> conversion) {
        String token = peek(QUANTITY);
        String compact = SEPARATOR.matcher(token).replaceAll("");
        // Release 0.3.0 refuses a blank after the sign, and an underscore between digits.
        if (!compact.equals(token)) context.newSyntax().run();
        T value = conversion.apply(compact);
        if (value == null) throw unexpected(expected);
        advance(token.length());
        return value;
    }

    boolean atString() {
        return at("\"", "`");
    }

    String string() {
        int start = at;
        if (atString() && peek(STRING).isEmpty())
            throw invalid(at, "the string has no closing quote");
        String quoted = take(STRING, "a string in double quotes or backticks");
        String content = quoted.substring(1, quoted.length() - 1);
        return quoted.startsWith("`") ? content : unescape(content, start + 1);
    }

    /**
     * Reads a string in a syntax of its own. The parser throws IllegalArgumentException to refuse
     * it.
     */
    <T> T string(Function<String, T> parser) {
        int start = at;
        try {
            return parser.apply(string());
        } catch (IllegalArgumentException refused) {
            throw invalid(start, String.valueOf(refused.getMessage()));
        }
    }

    /** Decodes Go's escapes, in which octal and two-digit hexadecimal codes are bytes of UTF-8. */
    private String unescape(String content, int start) {
        var bytes = new ByteArrayOutputStream();
        Matcher escape = ESCAPE.matcher(content);
        int from = 0;
        for (int slash = content.indexOf('\\'); slash >= 0; slash = content.indexOf('\\', from)) {
            if (!escape.region(slash, content.length()).lookingAt())
                throw invalid(
                        start + slash,
                        "invalid escape; double the backslash, or put the string in backticks");
            bytes.writeBytes(content.substring(from, slash).getBytes(StandardCharsets.UTF_8));
            String code = escape.group().substring(1);
            switch (code.charAt(0)) {
                case '0', '1', '2', '3' -> bytes.write(Integer.parseInt(code, 8));
                case 'x' -> bytes.write(Integer.parseInt(code.substring(1), 16));
                case 'u', 'U' ->
                        bytes.writeBytes(
                                Character.toString(Integer.parseInt(code.substring(1), 16))
                                        .getBytes(StandardCharsets.UTF_8));
                default ->
                        bytes.write("\007\b\f\n\r\t\013\\\"".charAt("abfnrtv\\\"".indexOf(code)));
            }
            from = escape.end();
        }
        return bytes.toString(StandardCharsets.UTF_8) + content.substring(from);
    }

    com.google.re2j.Pattern regex(String flags) {
        int position = position(at);
        return RegexValidator.compileAt(flags + string(), position);
    }

    /** Reads one or more elements with a separator between them. */
    <T> List<T> list(String separator, Supplier<T> element) {
        var elements = new ArrayList<T>();
        do {
            elements.add(element.get());
        } while (take(separator));
        return List.copyOf(elements);
    }

    <T> T inParentheses(Supplier<T> content) {
        expect("(");
        T result = nested(content);
        expect(")");
        return result;
    }

    /** Reads something that can contain itself, within the limit of depth. */
    <T> T nested(Supplier<T> content) {
        if (++depth > DEPTH_MAX) throw tooLarge(DEPTH_MAX + " levels of nesting");
        T result = content.get();
        depth--;
        return result;
    }

    private int position(int index) {
        return text.codePointCount(0, index) + 1;
    }

    private static String quote(String token) {
        return "'" + token.substring(0, Math.min(token.length(), QUOTED_CHARS_MAX)) + "'";
    }

    QueryException unexpected(String expected) {
        String found =
                at == text.length()
                        ? "the end of the query"
                        : quote(peek(atQuantity() ? QUANTITY : TOKEN));
        return invalid(at, "expected " + expected + ", but found " + found);
    }

    QueryException invalid(int mark, String reason) {
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "Invalid query at position " + position(mark) + ": " + reason + ".",
                null);
    }

    /** Returns the error for the name at this position. */
    QueryException unsupported(String kind, String suggestion) {
        return new QueryException(
                QueryException.Code.UNSUPPORTED_COMMAND,
                "The %s %s at position %d is not supported."
                        .formatted(kind, quote(peek(NAME)), position(at)),
                suggestion);
    }

    QueryException tooLarge(String limit) {
        return new QueryException(
                QueryException.Code.QUERY_TOO_LARGE,
                "The query exceeds the limit of " + limit + " at position " + position(at) + ".",
                "Split it into several queries.");
    }
}
