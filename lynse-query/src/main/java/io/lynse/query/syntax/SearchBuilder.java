package io.lynse.query.syntax;

import io.lynse.query.syntax.PipelineParser.AlternativesContext;
import io.lynse.query.syntax.PipelineParser.FieldTermContext;
import io.lynse.query.syntax.PipelineParser.GroupedTermContext;
import io.lynse.query.syntax.PipelineParser.ListTermContext;
import io.lynse.query.syntax.PipelineParser.NegatedTermContext;
import io.lynse.query.syntax.PipelineParser.SearchContext;
import io.lynse.query.syntax.PipelineParser.TextTermContext;
import io.lynse.query.syntax.PipelineParser.TokenTermContext;
import io.lynse.query.syntax.PipelineParser.ValueContext;
import io.lynse.query.syntax.PipelineParser.ValuesContext;

import org.antlr.v4.runtime.Token;

import java.util.ArrayList;
import java.util.List;

/** Converts the parse tree of a search to a {@link SearchCondition}. */
final class SearchBuilder extends PipelineParserBaseVisitor<SearchCondition> {
    @Override
    public SearchCondition visitSearch(SearchContext search) {
        List<SearchCondition> operands = search.alternatives().stream().map(this::visit).toList();
        return operands.size() == 1 ? operands.getFirst() : new SearchCondition.All(operands);
    }

    @Override
    public SearchCondition visitAlternatives(AlternativesContext alternatives) {
        List<SearchCondition> operands = alternatives.term().stream().map(this::visit).toList();
        return operands.size() == 1 ? operands.getFirst() : new SearchCondition.Any(operands);
    }

    @Override
    public SearchCondition visitFieldTerm(FieldTermContext term) {
        return new SearchCondition.FieldTest(
                Tokens.fieldName(term.name),
                ComparisonOperator.of(term.COMPARISON().getText()),
                Tokens.text(term.value().getStart()));
    }

    @Override
    public SearchCondition visitListTerm(ListTermContext term) {
        return new SearchCondition.FieldIn(Tokens.fieldName(term.name), values(term.values()));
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
        return new SearchCondition.Text(Tokens.text(term.getStart()));
    }

    static List<String> values(ValuesContext list) {
        var values = new ArrayList<String>();
        for (ValueContext value : list.value()) {
            if (value.STRING() != null) values.add(Tokens.text(value.getStart()));
            else values.addAll(List.of(value.getText().split(",", 0)));
        }
        return List.copyOf(values);
    }
}
