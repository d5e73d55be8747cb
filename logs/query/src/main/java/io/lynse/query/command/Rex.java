package io.lynse.query.command;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;

import io.lynse.events.model.LogEvent;
import io.lynse.query.budget.Regexes;
import io.lynse.query.expression.MultivalueFields;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.SedScript;
import io.lynse.query.expression.Values;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.ScalarFunction;
import io.lynse.query.syntax.Word;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The command {@code rex}, which sets a field for each named group.
 *
 * @param matchesMax how many matches are used in each element of the field
 */
public record Rex(String field, Pattern pattern, int matchesMax) implements RowStage {
    private static final java.util.regex.Pattern UNQUOTED =
            java.util.regex.Pattern.compile("(?=[sy]/|[^\\s|\"]*?\\(\\?)[^\\s|\"]++");

    static List<Stage> parse(Arguments arguments) {
        arguments.options("field", "max_match", "mode");
        Word text = arguments.tryMatch(UNQUOTED);
        if (text == null) text = arguments.string();
        else arguments.notes().requireThirdVersion();
        Word option = arguments.option("field");
        String field = option == null ? LogEvent.RAW : option.field();
        int matchesMax = arguments.option("max_match", 1);
        Word mode = arguments.option("mode");
        if (mode == null)
            return List.of(of(field, text, matchesMax == 0 ? Integer.MAX_VALUE : matchesMax));
        if (!mode.text().equalsIgnoreCase("sed") || arguments.option("max_match") != null)
            throw mode.invalid(
                    "the only mode is sed, which has no max_match",
                    "Example: rex mode=sed \"s/\\d/#/g\"");
        try {
            return List.of(new UpdateField(field, new SedScript(text.text(), text::regex)::apply));
        } catch (IllegalArgumentException invalid) {
            throw text.invalid(
                    String.valueOf(invalid.getMessage()), "Example: rex mode=sed \"s/\\d/#/g\"");
        }
    }

    static Rex of(String field, Word regex, int matchesMax) {
        Pattern pattern = regex.regex();
        if (pattern.namedGroups().isEmpty()) {
            throw regex.invalid(
                    "the regular expression has no named group",
                    "Name the text to extract, as in (?<user>\\w+). To filter, use where"
                            + " match(...).");
        }
        return new Rex(field, pattern, matchesMax);
    }

    /** Parses the command {@code regex}. The operator {@code !=} also keeps rows with a null. */
    static List<Stage> parseRegex(Arguments arguments) {
        String field = LogEvent.RAW;
        boolean negated = false;
        int start = arguments.mark();
        if (arguments.atSymbol('"')) arguments.string();
        boolean hasField = arguments.mark() == start || !arguments.atEnd();
        arguments.reset(start);
        if (hasField) {
            field = arguments.field();
            negated = arguments.symbol("!=");
            if (!negated) arguments.expectSymbol("=");
        }
        Expr match =
                new Expr.Call(
                        ScalarFunction.MATCH,
                        List.of(
                                new Expr.Field(field),
                                new Expr.Literal(arguments.string().regex().pattern())));
        if (!negated) return List.of(new Where(match));
        return List.of(
                new Where(
                        new Expr.Not(
                                new Expr.Call(
                                        ScalarFunction.COALESCE,
                                        List.of(match, new Expr.Literal(false))))));
    }

    @Override
    public Collection<String> reads() {
        return List.of(field);
    }

    @Override
    public List<String> writes() {
        Map<String, Integer> groups = pattern.namedGroups();
        return groups.keySet().stream().sorted(Comparator.comparing(groups::get)).toList();
    }

    @Override
    public Predicate<Row> compile() {
        List<String> names = writes();
        return RowStage.changing(row -> {
            Object value = row.get(field);
            if (value instanceof List || (value != null && matchesMax > 1))
                extractAll(value, names, row);
            else if (value != null) extractFirst(Values.text(value), names, row);
        });
    }

    private void extractFirst(String text, List<String> names, Row row) {
        Matcher match = Regexes.matcher(pattern, text);
        if (!match.find()) return;
        for (String name : names) {
            String group = match.group(name);
            if (group != null) row.set(name, group);
        }
    }

    private void extractAll(Object value, List<String> names, Row row) {
        var found = new MultivalueFields();
        for (Object element : Multivalues.elements(value)) {
            Matcher match = Regexes.repeatedMatcher(pattern, Values.text(element));
            for (int count = 0; count < matchesMax && match.find(); count++) {
                for (String name : names) found.add(name, match.group(name));
            }
        }
        found.forEach(row::set);
    }
}
