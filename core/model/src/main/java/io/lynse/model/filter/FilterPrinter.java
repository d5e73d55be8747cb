package io.lynse.model.filter;

import io.lynse.model.filter.FilterTerm.And;
import io.lynse.model.filter.FilterTerm.Call;
import io.lynse.model.filter.FilterTerm.Compare;
import io.lynse.model.filter.FilterTerm.Constant;
import io.lynse.model.filter.FilterTerm.IsNull;
import io.lynse.model.filter.FilterTerm.Not;
import io.lynse.model.filter.FilterTerm.OneOf;
import io.lynse.model.filter.FilterTerm.Or;
import io.lynse.model.filter.FilterTerm.Verbatim;

import java.util.List;
import java.util.Locale;

/**
 * Prints a {@link FilterTerm} into one buffer, in time linear in the length of the text. The stack
 * grows with the nesting of the term, but not with the length of its lists.
 *
 * <p>Nodes of older releases parse this text during a rolling upgrade, so new syntax needs a format
 * level.
 */
final class FilterPrinter {
    private final StringBuilder out = new StringBuilder();

    private FilterPrinter() {}

    static String print(FilterTerm term) {
        var printer = new FilterPrinter();
        printer.append(term);
        return printer.out.toString();
    }

    private void append(FilterTerm term) {
        switch (term) {
            case Constant(boolean value) -> out.append(value);
            case Call call -> appendCall(call, List.of());
            case OneOf(Call head, List<Operand> options) -> appendCall(head, options);
            case Compare(Operand left, var comparison, Operand right) ->
                    out.append(left.text())
                            .append(' ')
                            .append(comparison.symbol)
                            .append(' ')
                            .append(right.text());
            case IsNull(Operand value) -> out.append(value.text()).append(" IS NULL");
            case Not(IsNull(Operand value)) -> out.append(value.text()).append(" IS NOT NULL");
            case Verbatim(String filter) -> out.append(filter);
            case Not(FilterTerm inner) -> {
                out.append("NOT ");
                appendOperand(inner);
            }
            case And(List<FilterTerm> terms) -> appendAll(" AND ", terms);
            case Or(List<FilterTerm> terms) -> appendAll(" OR ", terms);
        }
    }

    private void appendCall(Call call, List<Operand> options) {
        out.append(call.operator().name().toLowerCase(Locale.ROOT)).append('(');
        int start = out.length();
        for (Operand argument : call.arguments()) out.append(argument.text()).append(',');
        for (Operand option : options) out.append(option.text()).append(',');
        for (FilterTerm condition : call.conditions()) {
            appendOperand(condition);
            out.append(',');
        }
        if (out.length() > start) out.setLength(out.length() - 1);
        out.append(')');
    }

    private void appendAll(String operator, List<FilterTerm> terms) {
        String separator = "";
        for (FilterTerm term : terms) {
            out.append(separator);
            separator = operator;
            // These terms have a higher precedence than AND and OR.
            if (term instanceof Not || term instanceof Compare || term instanceof IsNull) {
                append(term);
            } else {
                appendOperand(term);
            }
        }
    }

    /** Appends a term that is valid wherever the grammar expects a single value. */
    private void appendOperand(FilterTerm term) {
        if (term instanceof Constant || term instanceof Call || term instanceof OneOf) {
            append(term);
        } else {
            out.append('(');
            append(term);
            out.append(')');
        }
    }
}
