package io.lynse.query.syntax;

import org.antlr.v4.runtime.CommonToken;
import org.antlr.v4.runtime.Token;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the words of a search that are keywords only in some places. Elsewhere they are words
 * of a log line. The decision is made while lexing, because some keywords change the mode.
 *
 * <p>To the grammar, {@code [NOT] LIKE} is a comparison, {@code NOT IN (} opens a list, and {@code
 * CASE(value)} is a value.
 */
final class KeywordLexer extends PipelineLexer {
    private static final String VALUE = "(?:\"(?:[^\"\\\\]|\\\\.)*+\"|[^\\s|()\"]++)";

    private static final Pattern FIELD =
            Pattern.compile("(?i)\\w+\\s*+(?:!?=|[<>]|(?:not\\s+)?in\\s*\\()");
    private static final Pattern LAST = Pattern.compile("\\w+\\s*+(?:\\||$)");
    private static final Pattern ASSIGNED = Pattern.compile("\\w+\\s*=");

    /** Before other words, {@code index} is the start of a message such as "index out of range". */
    private static final Pattern NAMES_SOURCE =
            Pattern.compile(
                    "\\w+\\s++[\\w.*-]++\\s*+(?:$|[|,\\[]|[\\p{L}_@][\\w.@-]*+(?:!?=|[<>]))");

    /** The test is an operand, so it belongs to the search. */
    private static final Pattern COMBINED =
            Pattern.compile(
                    "(?is)\\w+\\s*==?\\s*" + VALUE + "\\s*+(?:or|and)(?:\\s++(?![=<>]|!=)|[(\"])");

    private static final Pattern CONDITION =
            Pattern.compile(
                    "WHERE\\s*+[^|]|(?i:where[^|]*?(?:[=<>(]|\\s(?:like\\s+\"|is\\s+(?:not\\s+)?null\\b)))");

    /** In lower case, {@code like} is also English, so it needs a pattern with a wildcard. */
    private static final Pattern LIKE_OPERATOR =
            Pattern.compile(
                    "(?i:not\\s+)?(?:LIKE(?=\\s+[^\\s|()=<>!]|\")|(?i:like)(?=\\s*\"[^\"]*%|\\s+[^\\s|()=<>!\"]*%))");

    private static final Pattern NOT_IN = Pattern.compile("(?i)not\\s+in\\s*\\(");
    private static final Pattern NOW_CALL = Pattern.compile("(?i)now\\(\\)[^\\s|()\"]*");

    /** Other text in brackets, such as {@code [error]}, is common in log lines. */
    static final String SUBSEARCH_START =
            "(?i:\\[\\s*(?:\\||\\$\\w+\\s*]|(?:search|inputlookup|makeresults|tstats)\\s|index\\s*=|from\\s+[^\\s\\]]+(?:\\s*\\||\\s+where\\s|\\s[^\\]|]*\\|)))";

    private static final Pattern AT_SUBSEARCH = Pattern.compile(SUBSEARCH_START);
    private static final Pattern BEFORE_SUBSEARCH =
            Pattern.compile("(?i)(?:not\\s+)?in\\s*(?=" + SUBSEARCH_START + ")");

    /** The value in {@code CASE(value)}. */
    static final class CaseSensitiveValue extends CommonToken {
        private CaseSensitiveValue(Token value) {
            super(value);
        }
    }

    private enum Place {
        START,
        BEFORE_SOURCE,
        AFTER_SOURCE,
        ELSEWHERE
    }

    private final QueryNotes notes;
    private final TextScanner scanner;
    private Place place;
    private int previousType = Token.INVALID_TYPE;
    private boolean afterName;

    /**
     * @param isOrigin whether the search starts a pipeline, and so can name sources
     */
    KeywordLexer(TextScanner scanner, boolean isOrigin, QueryNotes notes) {
        super(scanner.stream());
        this.scanner = scanner;
        this.notes = notes;
        place = isOrigin ? Place.START : Place.ELSEWHERE;
    }

    @Override
    public Token nextToken() {
        boolean startsTerm = _mode == DEFAULT_MODE;
        Token token = super.nextToken();
        if (token.getType() == WORD || token.getType() == NOT) {
            token = startsTerm ? keyword((CommonToken) token) : value((CommonToken) token);
        }
        int type = token.getType();
        boolean isValue = type == WORD || type == STRING;
        afterName = isValue && startsTerm && place != Place.BEFORE_SOURCE;
        place = placeAfter(type, isValue);
        previousType = type;
        return token;
    }

    private Place placeAfter(int type, boolean isValue) {
        if (type == FROM || type == INDEX) return Place.BEFORE_SOURCE;
        if (place == Place.BEFORE_SOURCE) return isValue ? Place.AFTER_SOURCE : place;
        return place == Place.AFTER_SOURCE && type == COMMA ? Place.BEFORE_SOURCE : Place.ELSEWHERE;
    }

    private Token keyword(CommonToken token) {
        boolean isFirst = place == Place.START;
        if (starts(AT_SUBSEARCH, token)) return subsearch(token);
        if (afterName && extend(token, BEFORE_SUBSEARCH, IN_SUBSEARCH)) return token;
        switch (Tokens.lowerCase(token)) {
            case "from" -> {
                if (isFirst && !starts(FIELD, token)) token.setType(FROM);
            }
            case "index" -> {
                if (isFirst && starts(NAMES_SOURCE, token)) {
                    notes.requireThirdVersion();
                    token.setType(FROM);
                }
                if (!isFirst || !starts(ASSIGNED, token)) break;
                if (starts(COMBINED, token)) notes.requireSecondVersion();
                else token.setType(INDEX);
            }
            case "search" -> {
                if (isFirst && !starts(FIELD, token) && !starts(LAST, token)) token.setType(SEARCH);
            }
            case "where" -> {
                boolean precedesSearch = isFirst || place == Place.AFTER_SOURCE;
                if (precedesSearch && !starts(FIELD, token) && starts(CONDITION, token))
                    return whereCommand(token);
            }
            case "not", "like" -> {
                if (!afterName) break;
                if (extend(token, LIKE_OPERATOR, COMPARISON)) mode(SEARCH_VALUE);
                else extend(token, NOT_IN, IN_OPEN);
            }
            default -> {
                return caseSensitive(token);
            }
        }
        return token;
    }

    private Token value(CommonToken token) {
        if (previousType == COMPARISON && token.getText().equalsIgnoreCase("now"))
            extend(token, NOW_CALL, WORD);
        return caseSensitive(token);
    }

    /** Returns the pipe that {@code FROM app WHERE} implies. It starts at the keyword. */
    private Token whereCommand(CommonToken keyword) {
        notes.requireSecondVersion();
        keyword.setType(PIPE);
        return keyword;
    }

    /** Extends the token to the closing bracket. */
    private Token subsearch(CommonToken token) {
        int close = scanner.find(']', scanner.indexOf(token) + 1);
        if (close < 0) throw SyntaxErrors.invalid(token, "the closing ] is missing", "Add ].");
        Token whole = scanner.token(SUBSEARCH, scanner.indexOf(token), close + 1);
        _input.seek(whole.getStopIndex() + 1);
        return whole;
    }

    /** Makes the match of a pattern one token. */
    private boolean extend(CommonToken token, Pattern pattern, int type) {
        String text = Tokens.textFrom(token);
        Matcher match = pattern.matcher(text);
        if (!match.lookingAt()) return false;
        notes.requireSecondVersion();
        int end = token.getStartIndex() + text.codePointCount(0, match.end());
        _input.seek(end);
        token.setStopIndex(end - 1);
        token.setType(type);
        return true;
    }

    /** Reads {@code CASE(value)} as one token. Returns any other word unchanged. */
    private Token caseSensitive(Token word) {
        if (!word.getText().equalsIgnoreCase("case") || _input.LA(1) != '(') return word;
        _input.consume();
        mode(SEARCH_VALUE);
        Token value = super.nextToken();
        boolean isAllowed =
                place != Place.BEFORE_SOURCE
                        && previousType != IN_OPEN
                        && previousType != COMMA
                        && previousType != TERM_OPEN;
        boolean isValue = value.getType() == WORD || value.getType() == STRING;
        if (isAllowed && isValue && super.nextToken().getType() == CLOSE)
            return new CaseSensitiveValue(value);
        throw SyntaxErrors.invalid(
                word,
                "CASE() takes one word or string, and is a term or follows = or !=",
                "Example: CASE(\"Disk full\") level=CASE(ERROR)");
    }

    private static boolean starts(Pattern pattern, Token token) {
        return pattern.matcher(Tokens.textFrom(token)).lookingAt();
    }
}
