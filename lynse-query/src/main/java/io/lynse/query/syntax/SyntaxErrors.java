package io.lynse.query.syntax;

import static java.util.Map.entry;

import io.lynse.query.api.QueryException;

import org.antlr.v4.runtime.BaseErrorListener;
import org.antlr.v4.runtime.Parser;
import org.antlr.v4.runtime.RecognitionException;
import org.antlr.v4.runtime.Recognizer;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.TokenStream;
import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Turns the first error in a query into an exception with its position and a suggestion. */
final class SyntaxErrors extends BaseErrorListener {
    private static final int QUOTE_CHARS_MAX = 60;

    private static final Map<String, String> EXAMPLES =
            Map.ofEntries(
                    entry("search", "search timeout \"GET /a\" status>=500 NOT host=web-*"),
                    entry("where", "where status >= 500 and level != \"INFO\""),
                    entry("eval", "eval kb = bytes / 1024, agent = lower('user-agent')"),
                    entry("stats", "stats count, avg(bytes) as mean by host"),
                    entry("timechart", "timechart span=5m count by level"),
                    entry("bin", "bin _time span=1h as hour"),
                    entry("top", "top 5 uri by host"),
                    entry("rare", "rare 5 uri by host"),
                    entry("sort", "sort -count, host"),
                    entry("head", "head 20"),
                    entry("tail", "tail 20"),
                    entry("dedup", "dedup host, user"),
                    entry("table", "table _time, host"),
                    entry("fields", "fields - _raw, host"),
                    entry("rename", "rename uri as path"),
                    entry("fillnull", "fillnull value=0 bytes, retries"),
                    entry("rex", "rex field=message \"user (?<user>\\w+)\""),
                    entry("parse", "parse json(message) as body"));

    /** Commands of related query languages, which are not typing errors. */
    private static final Set<String> UNSUPPORTED =
            Set.of(
                    """
                    accum addinfo addtotals append appendcols appendpipe autoregress bucket chart \
                    collect convert delete delta eventstats explode fieldformat fieldsummary \
                    filldown foreach format geostats inputlookup iplocation join json lookup \
                    makemv makeresults map materialize metadata mstats multisearch mvcombine \
                    mvexpand nomv outputlookup pack_json predict regex replace reverse spath \
                    streamstats transaction transpose trendline tstats union unroll untable \
                    xyseries\
                    """
                            .split(" ", -1));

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
        if (token.getType() == PipelineLexer.UNKNOWN_COMMAND) throw unknownCommand(token);
        if (token.getText().equals("\""))
            throw invalid(token, "the string has no closing quote", "End the string with \".");
        String found = token.getType() == Token.EOF ? "end of the query" : quote(token.getText());
        throw invalid(token, "unexpected " + found, suggest(parser.getTokenStream(), token));
    }

    private static String suggest(TokenStream tokens, Token offending) {
        for (int i = offending.getTokenIndex() - 1; i >= 0; i--) {
            if (tokens.get(i).getType() != PipelineLexer.PIPE) continue;
            String command = Tokens.lowerCase(tokens.get(i + 1));
            String example = EXAMPLES.get(command);
            if (example == null && Tokens.textFrom(tokens.get(i)).matches("(?s)\\|[|=~].*"))
                return "The operators ||, |= and |~ are not supported. Write a OR b, a \"text\", or"
                        + " | where match(_raw, \"REGEX\").";
            if (example == null)
                return "A command must follow |. " + Suggestions.list(EXAMPLES.keySet());
            Token previous = tokens.get(offending.getTokenIndex() - 1);
            return CommandAdvice.forError(command, previous, offending) + "Example: " + example;
        }
        return "Put special characters and keywords in double quotes."
                + " Example: from app, web \"a=(b)\" level=error | head 5";
    }

    private static QueryException unknownCommand(Token token) {
        String name = token.getText().toLowerCase(Locale.ROOT);
        if (UNSUPPORTED.contains(name) || name.startsWith("unpack_")) {
            return new QueryException(
                    QueryException.Code.UNSUPPORTED_COMMAND,
                    "The command " + quote(name) + at(token) + " is not supported.",
                    Suggestions.list(EXAMPLES.keySet()));
        }
        return unknown(token, "command", EXAMPLES.keySet());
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
