package io.lynse.query.syntax;

import io.lynse.query.api.QueryException;

import org.antlr.v4.runtime.Token;

import java.util.Locale;
import java.util.Map;

/** A word or a quoted string in the arguments of a command, with its position. */
public final class Word {
    private final Token token;

    Word(Token token) {
        this.token = token;
    }

    Token token() {
        return token;
    }

    /** Returns the text without its quotes and escapes. */
    public String text() {
        return Tokens.text(token);
    }

    /** Returns the text in the form for a message. */
    public String quoted() {
        return SyntaxErrors.quote(text());
    }

    /** Returns whether the text is in single or double quotes. */
    public boolean isQuoted() {
        return token.getType() != PipelineLexer.WORD;
    }

    /** Returns the position in the query, in code points from 1. */
    public int position() {
        return token.getStartIndex() + 1;
    }

    /** Returns the text as an integer that is not negative. */
    public int count() {
        if (!text().matches("\\d+"))
            throw invalid(quoted() + " is not a count", "Use a whole number, such as 10.");
        try {
            return Integer.parseInt(text());
        } catch (NumberFormatException overflow) {
            throw invalid("the count is too large", "Use at most " + Integer.MAX_VALUE + ".");
        }
    }

    public boolean bool() {
        return switch (text().toLowerCase(Locale.ROOT)) {
            case "true", "t", "1", "yes", "y" -> true;
            case "false", "f", "0", "no", "n" -> false;
            default -> throw invalid(quoted() + " is not a boolean", "Use true or false.");
        };
    }

    /** Returns the text as a name of a field, which cannot be empty. */
    public String field() {
        return Tokens.fieldName(token);
    }

    /** Returns a number if the text spells one without quotes, and otherwise the text. */
    public Object value() {
        Number number = isQuoted() ? null : DecimalText.parse(text());
        return number == null ? text() : number;
    }

    /** Returns the length of a duration such as {@code 5m}. A day has 24 hours. */
    public long durationNanos() {
        return Tokens.durationNanos(token);
    }

    /** Validates and compiles the text as a regular expression. */
    public com.google.re2j.Pattern regex() {
        return regex(text());
    }

    /** Validates and compiles a regular expression that was taken from this word. */
    public com.google.re2j.Pattern regex(String regex) {
        return RegexValidator.compile(regex, token);
    }

    /**
     * Returns the value whose key is the text in lower case.
     *
     * @param kind what the word names, such as "format"
     */
    public <T> T lookUp(String kind, Map<String, T> known) {
        T found = known.get(text().toLowerCase(Locale.ROOT));
        if (found == null) throw SyntaxErrors.unknown(token, kind, known.keySet());
        return found;
    }

    /** Returns the constant whose name is the text, ignoring case. */
    public <E extends Enum<E>> E lookUp(String kind, E[] constants) {
        return lookUp(kind, Tokens.byName(constants));
    }

    /**
     * Returns an error at this word.
     *
     * @param reason a clause in lower case, without a period
     * @param suggestion complete sentences
     */
    public QueryException invalid(String reason, String suggestion) {
        return SyntaxErrors.invalid(token, reason, suggestion);
    }

    public QueryException tooLarge(String reason, String suggestion) {
        return SyntaxErrors.tooLarge(token, reason, suggestion);
    }
}
