package io.lynse.query.logql;

import io.lynse.query.api.QueryException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Formats LogQL. Only the white space between tokens changes, so the result is the same query, with
 * the same comments. Text that is wider than a line is split at parentheses, stages and operators.
 */
public final class QueryFormatter {
    private static final int LINE_CHARS = 100;
    private static final String INDENT = "  ";

    private static final Pattern TOKEN =
            Pattern.compile(
                    String.join(
                            "|",
                            "(?:#|//)[^\\n]*+|/\\*(?s:.*?)\\*/",
                            "\"(?:[^\"\\\\]++|\\\\(?s:.))*+\"|`[^`]*+`",
                            "--(?:strict|keep-empty)",
                            "[A-Za-z_]\\w*+",
                            "\\.?\\d(?:[eE][+-]\\d|[\\w.µμ])*+",
                            "[|!][=~>]|[=<>]=|=~",
                            "\\S"));

    private static final Set<String> STAGE_STARTS = Set.of("|", "|=", "|~", "|>", "!~", "!=", "!>");
    private static final Set<String> COMPARISONS =
            Set.of("=", "==", "!=", "=~", "!~", "<", "<=", ">", ">=");
    private static final Set<String> OPERATORS =
            Set.of(
                    "+", "-", "*", "/", "%", "^", "==", "!=", "<", "<=", ">", ">=", "and", "or",
                    "unless");
    private static final Set<String> GROUPINGS =
            Set.of("by", "without", "on", "ignoring", "group_left", "group_right");
    private static final Set<String> WORD_OPERATORS = Set.of("and", "or", "unless", "bool");
    private static final Set<String> STAGES_WITHOUT_ARGUMENTS =
            Set.of("json", "logfmt", "unpack", "decolorize");

    /** Where a token is: in a metric expression, in a selector, or in the pipeline after one. */
    private enum Place {
        EXPRESSION,
        SELECTOR,
        PIPELINE
    }

    /**
     * A token and its separation from the previous one.
     *
     * @param breaks whether a line starts here if the enclosing parentheses do not fit in one line
     */
    private record Token(String text, boolean spaced, boolean breaks) {}

    private QueryFormatter() {}

    /** Throws QueryException if the query is invalid. */
    public static String format(String query) {
        LogQl.kind(query);
        List<Token> tokens = tokens(query);
        var out = new StringBuilder();
        write(tokens, "", out);
        String formatted = out.toString().strip();
        try {
            LogQl.kind(formatted);
            return formatted;
        } catch (QueryException failure) {
            // The added white space can exceed the limit of a query's length.
            if (failure.code() == QueryException.Code.QUERY_TOO_LARGE) return query;
            throw failure;
        }
    }

    private static List<Token> tokens(String query) {
        var tokens = new ArrayList<Token>();
        Deque<Place> outerPlaces = new ArrayDeque<>();
        Place place = Place.EXPRESSION;
        String beforePrevious = "";
        String previous = "";
        boolean joinsNext = true;
        for (Matcher match = TOKEN.matcher(query); match.find(); ) {
            String text = match.group();
            if (isComment(text)) {
                tokens.add(new Token(text, true, false));
                continue;
            }
            boolean comparesLabel =
                    place != Place.EXPRESSION
                            && COMPARISONS.contains(text)
                            && isName(previous)
                            && !(text.startsWith("!") && isBareStage(beforePrevious, previous));
            boolean isSign =
                    (text.equals("-") || text.equals("+"))
                            && !previous.equals(")")
                            && !isNumber(previous);
            boolean breaks =
                    place == Place.EXPRESSION
                            ? text.startsWith("|")
                                    || (OPERATORS.contains(lowerCase(text)) && !isSign)
                            : STAGE_STARTS.contains(text) && !comparesLabel;
            boolean joined = joinsNext || comparesLabel || joinsPrevious(text, previous, place);
            tokens.add(new Token(text, !joined, breaks));
            joinsNext = comparesLabel || isSign || "({[".contains(text);
            switch (text) {
                case "(" -> outerPlaces.push(place);
                case ")" -> place = outerPlaces.pop();
                case "{" -> place = Place.SELECTOR;
                case "}", "|" -> place = Place.PIPELINE;
                default -> {}
            }
            beforePrevious = previous;
            previous = text;
        }
        return tokens;
    }

    private static boolean joinsPrevious(String text, String previous, Place place) {
        return switch (text) {
            case ")", "}", "]", "," -> true;
            case "[" -> previous.equals("}");
            case "(" ->
                    isName(previous)
                            && !WORD_OPERATORS.contains(lowerCase(previous))
                            && !(place == Place.EXPRESSION
                                    && GROUPINGS.contains(lowerCase(previous)));
            default -> false;
        };
    }

    private static boolean isBareStage(String beforePrevious, String previous) {
        return beforePrevious.equals("|") && STAGES_WITHOUT_ARGUMENTS.contains(lowerCase(previous));
    }

    /** Writes tokens with balanced parentheses. The current line is already indented. */
    private static void write(List<Token> tokens, String indent, StringBuilder out) {
        boolean splits = indent.length() + width(tokens) > LINE_CHARS;
        for (int at = 0; at < tokens.size(); at++) {
            Token token = tokens.get(at);
            if (splits && token.breaks) {
                boolean isOperator = !STAGE_STARTS.contains(token.text);
                startLine(isOperator ? indent : indent + INDENT, out);
            }
            append(token, indent, out);
            if (!token.text.equals("(")) continue;
            int close = closingParenthesis(tokens, at);
            List<Token> inner = tokens.subList(at + 1, close);
            int column = out.length() - out.lastIndexOf("\n");
            boolean opens = splits && column + width(inner) > LINE_CHARS && hasSelector(inner);
            if (opens) startLine(indent + INDENT, out);
            write(inner, opens ? indent + INDENT : indent, out);
            if (opens) startLine(indent, out);
            at = close - 1;
        }
    }

    private static void append(Token token, String indent, StringBuilder out) {
        boolean startsLine = out.isEmpty() || Character.isWhitespace(out.charAt(out.length() - 1));
        if (token.spaced && !startsLine) out.append(' ');
        out.append(token.text);
        if (isComment(token.text) && !token.text.startsWith("/*")) startLine(indent + INDENT, out);
    }

    /** Starts a line, or indents the current line anew if it is blank. */
    private static void startLine(String indent, StringBuilder out) {
        while (!out.isEmpty() && Character.isWhitespace(out.charAt(out.length() - 1)))
            out.setLength(out.length() - 1);
        out.append('\n').append(indent);
    }

    private static int closingParenthesis(List<Token> tokens, int opening) {
        int at = opening;
        for (int depth = 1; depth > 0; ) {
            String text = tokens.get(++at).text;
            if (text.equals("(")) depth++;
            if (text.equals(")")) depth--;
        }
        return at;
    }

    private static int width(List<Token> tokens) {
        return tokens.stream()
                .mapToInt(token -> token.text.length() + (token.spaced ? 1 : 0))
                .sum();
    }

    private static boolean hasSelector(List<Token> tokens) {
        return tokens.stream().anyMatch(token -> token.text.equals("{"));
    }

    private static boolean isComment(String token) {
        return token.startsWith("#") || token.startsWith("//") || token.startsWith("/*");
    }

    private static boolean isName(String token) {
        return token.startsWith("_") || (!token.isEmpty() && Character.isLetter(token.charAt(0)));
    }

    private static boolean isNumber(String token) {
        return token.startsWith(".") || (!token.isEmpty() && Character.isDigit(token.charAt(0)));
    }

    private static String lowerCase(String token) {
        return token.toLowerCase(Locale.ROOT);
    }
}
