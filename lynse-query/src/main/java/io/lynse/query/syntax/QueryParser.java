package io.lynse.query.syntax;

import io.lynse.query.api.QueryException;

import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.atn.PredictionMode;
import org.antlr.v4.runtime.tree.ErrorNode;
import org.antlr.v4.runtime.tree.ParseTreeListener;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

/** Parses the text of a log query. */
public final class QueryParser {
    static final int CHARS_MAX = 65_536;
    static final int NESTING_MAX = 50;

    private static final int CACHED_CHARS_MAX = 1024;

    /**
     * A direct-mapped cache, because the coordinator and each shard parse the same text, once per
     * page. Threads share it without locks: entries are immutable, so a race causes only a miss.
     */
    private static final @Nullable ParsedQuery[] RECENT = new ParsedQuery[64];

    private record ParsedQuery(String text, Pipeline pipeline) {}

    private QueryParser() {}

    /**
     * Parses a query. Blank text gives a pipeline without sources and stages.
     *
     * @throws QueryException INVALID_QUERY, UNSUPPORTED_COMMAND or QUERY_TOO_LARGE
     */
    public static Pipeline parse(String text) {
        if (text.length() > CACHED_CHARS_MAX) return parseUncached(text);
        int slot = Math.floorMod(text.hashCode(), RECENT.length);
        ParsedQuery parsed = RECENT[slot];
        if (parsed == null || !parsed.text.equals(text)) {
            parsed = new ParsedQuery(text, parseUncached(text));
            RECENT[slot] = parsed;
        }
        return parsed.pipeline;
    }

    private static Pipeline parseUncached(String text) {
        if (text.length() > CHARS_MAX) {
            throw new QueryException(
                    QueryException.Code.QUERY_TOO_LARGE,
                    "The query has "
                            + text.length()
                            + " characters. The limit is "
                            + CHARS_MAX
                            + ".",
                    "Shorten the query, or split it into several queries.");
        }
        var notes = new QueryNotes();
        var tokens = new CommonTokenStream(new KeywordLexer(text, notes));
        tokens.fill();
        ForeignSyntax.check(tokens.getTokens(), notes);
        var parser = new PipelineParser(tokens);
        parser.getInterpreter().setPredictionMode(PredictionMode.SLL);
        parser.removeErrorListeners();
        parser.addErrorListener(new SyntaxErrors());
        parser.addParseListener(new NestingLimit());
        return PipelineBuilder.build(parser.query(), notes);
    }

    /** Rejects deep nesting, which would overflow the stack during parsing or evaluation. */
    private static final class NestingLimit implements ParseTreeListener {
        private final int[] depthByRule = new int[PipelineParser.ruleNames.length];

        @Override
        public void enterEveryRule(ParserRuleContext rule) {
            if (depthByRule[rule.getRuleIndex()]++ > NESTING_MAX) {
                throw SyntaxErrors.tooLarge(
                        rule.getStart(),
                        "the nesting is deeper than " + NESTING_MAX + " levels",
                        "Remove parentheses, or compute a part in a separate eval command.");
            }
        }

        @Override
        public void exitEveryRule(ParserRuleContext rule) {
            depthByRule[rule.getRuleIndex()]--;
        }

        @Override
        public void visitTerminal(TerminalNode node) {}

        @Override
        public void visitErrorNode(ErrorNode node) {}
    }
}
