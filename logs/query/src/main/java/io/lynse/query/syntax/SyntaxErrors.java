package io.lynse.query.syntax;

import io.lynse.query.api.QueryException;

import org.antlr.v4.runtime.BaseErrorListener;
import org.antlr.v4.runtime.Parser;
import org.antlr.v4.runtime.RecognitionException;
import org.antlr.v4.runtime.Recognizer;
import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Set;
import java.util.function.BiFunction;

/** Turns the first error in a query into an exception with its position and a suggestion. */
final class SyntaxErrors extends BaseErrorListener {
    private static final int QUOTE_CHARS_MAX = 60;

    private final BiFunction<String, Token, String> suggest;

    /**
     * @param suggest receives the text of the token before an error, and the offending token
     */
    SyntaxErrors(BiFunction<String, Token, String> suggest) {
        this.suggest = suggest;
    }

    @Override
    public void syntaxError(
            Recognizer<?, ?> recognizer,
            @Nullable Object symbol,
            int line,
            int column,
            String reason,
            @Nullable RecognitionException cause) {
        var parser = (Parser) recognizer;
        Token token = symbol instanceof Token offending ? offending : parser.getCurrentToken();
        int index = token.getTokenIndex();
        String previous = index > 0 ? parser.getTokenStream().get(index - 1).getText() : "";
        throw unexpected(token, suggest.apply(previous, token));
    }

    static QueryException unexpected(Token token, String suggestion) {
        if (token.getText().equals("\""))
            return invalid(token, "the string has no closing quote", "End the string with \".");
        String found = token.getType() == Token.EOF ? "end of the query" : quote(token.getText());
        return invalid(token, "unexpected " + found, suggestion);
    }

    static QueryException unknown(Token token, String kind, Set<String> known) {
        return invalid(
                token,
                "unknown " + kind + " " + quote(token.getText()),
                Suggestions.closest(token.getText().toLowerCase(Locale.ROOT), known));
    }

    static QueryException invalid(Token token, String reason, String suggestion) {
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "Invalid query" + at(token) + ": " + reason + ".",
                suggestion);
    }

    static QueryException tooLarge(Token token, String reason, String suggestion) {
        return new QueryException(
                QueryException.Code.QUERY_TOO_LARGE,
                "The query exceeds a limit" + at(token) + ": " + reason + ".",
                suggestion);
    }

    static String at(Token token) {
        return " at position " + (token.getStartIndex() + 1);
    }

    /** Truncates long text, because a message must fit in gRPC trailers. */
    static String quote(String text) {
        if (text.codePointCount(0, text.length()) <= QUOTE_CHARS_MAX) return "'" + text + "'";
        return "'" + text.substring(0, text.offsetByCodePoints(0, QUOTE_CHARS_MAX)) + "...'";
    }
}
