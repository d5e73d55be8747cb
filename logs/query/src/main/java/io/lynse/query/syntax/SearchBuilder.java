package io.lynse.query.syntax;

import com.google.re2j.Pattern;

import io.lynse.events.model.LogEvent;
import io.lynse.query.api.QueryException;
import io.lynse.query.syntax.PipelineParser.AlternativesContext;
import io.lynse.query.syntax.PipelineParser.FieldTermContext;
import io.lynse.query.syntax.PipelineParser.GroupedTermContext;
import io.lynse.query.syntax.PipelineParser.ListSubsearchTermContext;
import io.lynse.query.syntax.PipelineParser.ListTermContext;
import io.lynse.query.syntax.PipelineParser.NegatedTermContext;
import io.lynse.query.syntax.PipelineParser.SearchContext;
import io.lynse.query.syntax.PipelineParser.SubsearchTermContext;
import io.lynse.query.syntax.PipelineParser.TextTermContext;
import io.lynse.query.syntax.PipelineParser.TokenTermContext;
import io.lynse.query.syntax.PipelineParser.ValueContext;

import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts the parse tree of a search to a {@link SearchCondition}. */
final class SearchBuilder extends PipelineParserBaseVisitor<SearchCondition> {
    /** The result for a search that has only a time range. */
    static final SearchCondition ALWAYS = new SearchCondition.All(List.of());

    /** After {@code latest=}, these are values of a stored field. */
    private static final Set<String> NOT_TIMES = Set.of("true", "false", "*");

    private final QueryNotes notes;

    private final TextScanner scanner;

    SearchBuilder(QueryNotes notes, TextScanner scanner) {
        this.notes = notes;
        this.scanner = scanner;
    }

    /** Parses a search that is a value in the query. Errors have the position of the token. */
    static SearchCondition parse(String text, Token token, QueryNotes notes) {
        try {
            var arguments = new Arguments(text, notes.forValue());
            SearchCondition condition = arguments.search();
            if (arguments.atSymbol('|')) throw arguments.unexpected();
            return condition;
        } catch (QueryException invalid) {
            throw SyntaxErrors.invalid(
                    token,
                    SyntaxErrors.quote(text) + " is not a search",
                    "" + invalid.getMessage());
        }
    }

    private SearchCondition isTrue(Expr expression) {
        notes.requireSecondVersion();
        return new SearchCondition.Holds(expression);
    }

    private static SearchCondition all(List<SearchCondition> operands) {
        return operands.size() == 1
                ? operands.getFirst()
                : new SearchCondition.All(List.copyOf(operands));
    }

    @Override
    public SearchCondition visitSearch(SearchContext search) {
        return all(
                search.alternatives().stream()
                        .map(this::visit)
                        .filter(each -> !each.equals(ALWAYS))
                        .toList());
    }

    @Override
    public SearchCondition visitAlternatives(AlternativesContext alternatives) {
        List<SearchCondition> operands = alternatives.term().stream().map(this::visit).toList();
        return operands.size() == 1 ? operands.getFirst() : new SearchCondition.Any(operands);
    }

    @Override
    public SearchCondition visitFieldTerm(FieldTermContext term) {
        String field = Tokens.fieldName(term.name);
        notes.checkField(field);
        String symbol = Tokens.lowerCase(term.COMPARISON().getSymbol());
        Token token = term.value().getStart();
        if (token instanceof KeywordLexer.CaseSensitiveValue)
            return caseSensitive(field, symbol, token);
        String value = Tokens.text(token);
        if (symbol.endsWith("like")) return like(field, symbol.startsWith("not"), value);
        var operator = ComparisonOperator.of(symbol);
        if (operator == ComparisonOperator.EQUAL && isTimeBound(term.name, value))
            return timeBound(term, value);
        if (token.getType() == PipelineLexer.WORD && value.contains("()")) {
            throw SyntaxErrors.invalid(
                    token,
                    "now() is a value only for earliest and latest",
                    "Write the time range as earliest=-1h latest=now.");
        }
        boolean isEquality = isEquality(operator);
        if (!isEquality) value = notes.withOffset(field, value);
        if (!isEquality || !value.contains("*")) notes.checkTimeComparison(field, value, token);
        if (isEquality
                && field.equals(LogEvent.INDEX)
                && token.getType() == PipelineLexer.WORD
                && value.contains(",")) {
            // This is the same list as in a leading "index=a,b".
            notes.requireSecondVersion();
            var list = new SearchCondition.FieldIn(field, List.of(value.split(",", -1)));
            return operator == ComparisonOperator.EQUAL ? list : new SearchCondition.Not(list);
        }
        return new SearchCondition.FieldTest(field, operator, value);
    }

    private static boolean isEquality(ComparisonOperator operator) {
        return operator == ComparisonOperator.EQUAL || operator == ComparisonOperator.NOT_EQUAL;
    }

    private boolean isTimeBound(Token name, String value) {
        // The text of a quoted name includes the quotes.
        String keyword = Tokens.lowerCase(name);
        return (keyword.equals("earliest") || keyword.equals("latest"))
                && !notes.isCreated(name.getText())
                && !NOT_TIMES.contains(value);
    }

    private SearchCondition timeBound(FieldTermContext term, String value) {
        String name = term.name.getText();
        String alternative = " To test a field of this name, quote it: \"" + name + "\"=VALUE";
        if (!notes.onlyFiltered() || !isRequired(term)) {
            throw SyntaxErrors.invalid(
                    term.name,
                    name
                            + " sets the time range of the whole query, so it cannot be under OR or"
                            + " NOT, or follow a command other than search and where",
                    "Move it to the first search, or compare the time, as in"
                            + " _time>=\"2025-01-15T08:00:00Z\"."
                            + alternative);
        }
        notes.addTimeBound(
                name.equalsIgnoreCase("earliest"),
                TimeExpression.parse(value, term.value().getStart(), alternative),
                term.name);
        return ALWAYS;
    }

    private static boolean isRequired(ParserRuleContext term) {
        for (ParserRuleContext rule = term; rule != null; rule = rule.getParent()) {
            if (rule instanceof NegatedTermContext
                    || (rule instanceof AlternativesContext && rule.getChildCount() > 1))
                return false;
        }
        return true;
    }

    private SearchCondition caseSensitive(String field, String symbol, Token value) {
        if (!symbol.matches("[=!]?=")) {
            throw SyntaxErrors.invalid(
                    value,
                    "CASE() can follow only = and !=",
                    "Remove it, or use the where command, which does not ignore case.");
        }
        Expr test = matches(field, value);
        return isTrue(symbol.equals("!=") ? new Expr.Not(test) : test);
    }

    private SearchCondition caseSensitiveText(Token token) {
        notes.requireSecondVersion();
        return new SearchCondition.ExactText(Tokens.text(token));
    }

    private static Expr matches(String field, Token pattern) {
        String regex =
                Arrays.stream(Tokens.text(pattern).split("\\*", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*", "(?s)^", "$"));
        RegexValidator.compile(regex, pattern);
        return new Expr.Call(
                ScalarFunction.MATCH, List.of(new Expr.Field(field), new Expr.Literal(regex)));
    }

    private SearchCondition like(String field, boolean isNegated, String pattern) {
        if (!pattern.contains("_") && !pattern.contains("*")) {
            var operator = isNegated ? ComparisonOperator.NOT_EQUAL : ComparisonOperator.EQUAL;
            return new SearchCondition.FieldTest(field, operator, pattern.replace('%', '*'));
        }
        // The asterisk is a wildcard everywhere in a search.
        var like =
                new Expr.Like(
                        new Expr.Call(ScalarFunction.LOWER, List.of(new Expr.Field(field))),
                        new Expr.Literal(pattern.replace('*', '%').toLowerCase(Locale.ROOT)));
        return isTrue(isNegated ? new Expr.Not(like) : like);
    }

    @Override
    public SearchCondition visitListTerm(ListTermContext term) {
        String field = Tokens.fieldName(term.name);
        notes.checkField(field);
        checkCommas(term);
        var list = new SearchCondition.FieldIn(field, values(term.value()));
        return negateIfNot(term.IN_OPEN().getText(), field, list);
    }

    /** In lower case, a list without commas is English, as in {@code logged in (as root)}. */
    private void checkCommas(ListTermContext term) {
        for (int i = 3; i < term.getChildCount(); i++) {
            if (!(term.getChild(i) instanceof ValueContext value
                    && term.getChild(i - 1) instanceof ValueContext)) continue;
            if (!term.IN_OPEN().getText().contains("IN")) {
                throw SyntaxErrors.unexpected(
                        value.getStart(),
                        "Put commas between the values of a list. To search for the text, put it in"
                                + " double quotes.");
            }
            notes.requireThirdVersion();
        }
        if (term.COMMA().size() == term.value().size()) notes.requireThirdVersion();
    }

    private static SearchCondition negateIfNot(String keyword, String field, SearchCondition list) {
        if (!keyword.toLowerCase(Locale.ROOT).startsWith("not")) return list;
        var hasValue = new SearchCondition.FieldTest(field, ComparisonOperator.EQUAL, "*");
        return all(List.of(hasValue, new SearchCondition.Not(list)));
    }

    @Override
    public SearchCondition visitSubsearchTerm(SubsearchTermContext term) {
        return SubsearchFilter.of(resultOf(term.getStart()), term.getStart(), notes);
    }

    @Override
    public SearchCondition visitListSubsearchTerm(ListSubsearchTermContext term) {
        String field = Tokens.fieldName(term.name);
        notes.checkField(field);
        Token token = term.SUBSEARCH().getSymbol();
        return negateIfNot(
                term.getChild(1).getText(),
                field,
                SubsearchFilter.in(field, resultOf(token), token));
    }

    private List<Map<String, Object>> resultOf(Token subsearch) {
        int start = scanner.indexOf(subsearch);
        TextScanner text = scanner.part(start + 1, start + subsearch.getText().length() - 1);
        return notes.resultOf(notes.subqueries().parse(new Arguments(text, notes)));
    }

    @Override
    public SearchCondition visitNegatedTerm(NegatedTermContext term) {
        return new SearchCondition.Not(visit(term.term()));
    }

    @Override
    public SearchCondition visitGroupedTerm(GroupedTermContext term) {
        return visit(term.search());
    }

    @Override
    public SearchCondition visitTokenTerm(TokenTermContext term) {
        Token token = term.value().getStart();
        String text = Tokens.text(token);
        if (text.isEmpty() || (text.contains("*") && !text.matches("[A-Za-z0-9*]+"))) {
            throw SyntaxErrors.invalid(
                    token,
                    SyntaxErrors.quote(text) + " cannot match a token",
                    "A token consists of ASCII letters and digits. Search without TERM instead.");
        }
        return new SearchCondition.Term(text);
    }

    @Override
    public SearchCondition visitTextTerm(TextTermContext term) {
        Token token = term.getStart();
        if (token instanceof KeywordLexer.CaseSensitiveValue) return caseSensitiveText(token);
        return new SearchCondition.Text(Tokens.text(token));
    }

    private static List<String> values(List<ValueContext> list) {
        var values = new ArrayList<String>();
        for (ValueContext value : list) {
            if (value.STRING() != null) values.add(Tokens.text(value.getStart()));
            else values.addAll(List.of(value.getText().split(",", 0)));
        }
        return List.copyOf(values);
    }
}
