package io.lynse.query.syntax;

import org.antlr.v4.runtime.CharStream;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.TokenSource;
import org.antlr.v4.runtime.misc.Pair;
import org.jspecify.annotations.Nullable;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A position in the text of a query. Not thread-safe. */
final class TextScanner {
    private final String text;
    private final CharStream codePoints;
    private final Pair<TokenSource, CharStream> source;
    private int at;

    /** The start of the text that was read last. */
    private int previous;

    /**
     * @param text the query, up to the end of the part to read
     */
    TextScanner(String text, int start) {
        this.text = text;
        codePoints = CharStreams.fromString(text);
        source = new Pair<>(new PipelineLexer(codePoints), codePoints);
        at = start;
        previous = start;
    }

    /** Returns a scanner of the text between two indexes. */
    TextScanner part(int start, int end) {
        return new TextScanner(text.substring(0, end), start);
    }

    /** Skips blanks, and returns the index of the next character. */
    int index() {
        while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) at++;
        return at;
    }

    void moveTo(int index) {
        at = index;
    }

    /** Returns the next character, or -1 at the end. */
    int peek() {
        return index() < text.length() ? text.charAt(at) : -1;
    }

    /** Returns the match at this position without consuming it, or null. */
    @Nullable MatchResult peek(Pattern pattern) {
        Matcher match = pattern.matcher(text).region(index(), text.length());
        return match.useTransparentBounds(true).lookingAt() ? match : null;
    }

    @Nullable MatchResult take(Pattern pattern) {
        MatchResult match = peek(pattern);
        if (match != null) consume(match.end() - at);
        return match;
    }

    boolean take(String symbol) {
        if (!text.regionMatches(true, index(), symbol, 0, symbol.length())) return false;
        consume(symbol.length());
        return true;
    }

    private void consume(int chars) {
        previous = at;
        at += chars;
    }

    /** Returns the token between two indexes. */
    Token token(int type, int start, int end) {
        var token =
                new CommonToken(
                        source,
                        type,
                        Token.DEFAULT_CHANNEL,
                        text.codePointCount(0, start),
                        text.codePointCount(0, end) - 1);
        token.setText(text.substring(start, end));
        return token;
    }

    /** Returns the text that was read last. */
    String previous() {
        return text.substring(Math.min(previous, at), at).strip();
    }

    String text(int start, int end) {
        return text.substring(start, end);
    }

    /** Returns the index of a token's first character. */
    int indexOf(Token token) {
        return text.offsetByCodePoints(0, token.getStartIndex());
    }

    /** Returns the text for a lexer, at this position. */
    CharStream stream() {
        codePoints.seek(text.codePointCount(0, index()));
        return codePoints;
    }

    /**
     * Returns the index of the first such character from an index, outside strings and brackets, or
     * -1.
     */
    int find(char wanted, int from) {
        int depth = 0;
        boolean inString = false;
        for (int i = from; i < text.length(); i++) {
            char next = text.charAt(i);
            if (inString && next == '\\') i++;
            else if (next == '"') inString = !inString;
            else if (!inString && next == wanted && depth == 0) return i;
            else if (!inString && next == '[') depth++;
            else if (!inString && next == ']' && depth > 0) depth--;
        }
        return -1;
    }
}
