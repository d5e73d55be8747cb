package io.lynse.query.syntax;

import io.lynse.query.syntax.PipelineParser.OriginContext;
import io.lynse.query.syntax.PipelineParser.SearchContext;
import io.lynse.query.syntax.PipelineParser.WholeSearchContext;

import org.antlr.v4.runtime.CharStream;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.ListTokenSource;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.atn.PredictionMode;
import org.antlr.v4.runtime.tree.ErrorNode;
import org.antlr.v4.runtime.tree.ParseTreeListener;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.function.Function;

/** Parses the searches and expressions in a query with the generated parser. */
final class Fragments {
    static final int NESTING_MAX = 50;

    private final TextScanner scanner;
    private final QueryNotes notes;
    private final SyntaxErrors errors;

    Fragments(TextScanner scanner, QueryNotes notes, SyntaxErrors errors) {
        this.scanner = scanner;
        this.notes = notes;
        this.errors = errors;
    }

    /** Parses the sources and the first search. */
    Origin origin() {
        OriginContext origin = searchParser(true).origin();
        var sources = new SourceBuilder(notes);
        var searches = new ArrayList<SearchCondition>();
        Subquery named = origin.values() == null ? null : sources.named(origin.values());
        if (named != null) notes.passed(named.columns(), false);
        else if (origin.values() != null) searches.addAll(sources.addList(origin.values()));
        if (origin.search() != null) searches.add(build(origin.search()));
        searches.remove(SearchBuilder.ALWAYS);
        Token end = origin.end().getStart();
        scanner.moveTo(scanner.indexOf(end));
        boolean commandFollows = end.getType() == PipelineLexer.PIPE && scanner.peek() != '|';
        return new Origin(sources.names(), named, searches, commandFollows);
    }

    /** Parses a search that extends to the next pipe. */
    SearchCondition search() {
        WholeSearchContext whole = searchParser(false).wholeSearch();
        SearchCondition condition = build(whole.search());
        scanner.moveTo(scanner.indexOf(whole.end().getStart()));
        return condition;
    }

    private SearchCondition build(SearchContext search) {
        return new SearchBuilder(notes, scanner).visit(search);
    }

    private PipelineParser searchParser(boolean isOrigin) {
        var lexer = new KeywordLexer(scanner, isOrigin, notes);
        var tokens = new ArrayList<Token>();
        int type;
        do {
            tokens.add(lexer.nextToken());
            type = tokens.getLast().getType();
        } while (type != PipelineLexer.PIPE && type != Token.EOF);
        ForeignSyntax.check(tokens, isOrigin, notes);
        return parser(new CommonTokenStream(new ListTokenSource(tokens)));
    }

    /** Parses the longest text that matches a rule for expressions. */
    <T extends ParserRuleContext> T expression(Function<PipelineParser, T> rule) {
        var tokens = new CommonTokenStream(new ExpressionLexer(scanner.stream()));
        T tree = rule.apply(parser(tokens));
        scanner.moveTo(scanner.indexOf(tokens.LT(1)));
        return tree;
    }

    private PipelineParser parser(CommonTokenStream tokens) {
        var parser = new PipelineParser(tokens);
        parser.getInterpreter().setPredictionMode(PredictionMode.SLL);
        parser.removeErrorListeners();
        parser.addErrorListener(errors);
        parser.addParseListener(new NestingLimit());
        return parser;
    }

    private static final class ExpressionLexer extends PipelineLexer {
        private @Nullable Token previous;

        ExpressionLexer(CharStream text) {
            super(text);
            _mode = EXPRESSION;
        }

        @Override
        public Token nextToken() {
            Token token = super.nextToken();
            if (previous != null) ForeignSyntax.rejectComment(previous, token);
            previous = token;
            return token;
        }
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
