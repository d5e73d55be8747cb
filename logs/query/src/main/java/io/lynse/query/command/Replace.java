package io.lynse.query.command;

import io.lynse.query.expression.MultivalueFields;
import io.lynse.query.expression.Multivalues;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.expression.WildcardPattern;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/** The command {@code replace}. The first rule that matches the whole text of a value applies. */
record Replace(List<Rule> rules, List<FieldPattern> fields) implements RowStage {
    record Rule(WildcardPattern from, WildcardPattern to) {}

    static List<Stage> parse(Arguments arguments) {
        var rules = new ArrayList<Rule>();
        do {
            WildcardPattern from = WildcardPattern.withEscapes(arguments.word().text());
            arguments.expectKeyword("with");
            Word replacement = arguments.word();
            WildcardPattern to = WildcardPattern.withEscapes(replacement.text());
            if (to.wildcards() != 0 && to.wildcards() != from.wildcards())
                throw replacement.invalid(
                        "a replacement must have no wildcards, or as many as its pattern",
                        "Write \\* for an asterisk.");
            rules.add(new Rule(from, to));
        } while (arguments.symbol(",") || !(arguments.atEnd() || arguments.atKeyword("in")));
        return List.of(
                new Replace(
                        List.copyOf(rules),
                        arguments.keyword("in")
                                ? FieldPattern.readList(arguments)
                                : List.of(FieldPattern.ALL)));
    }

    @Override
    public @Nullable Collection<String> reads() {
        return FieldPattern.reads(fields);
    }

    @Override
    public boolean mayChange(String field) {
        return !FieldPattern.areLiteral(fields)
                || new Projection.Remove(FieldPattern.literals(fields)).mayChange(field);
    }

    @Override
    public Predicate<Row> compile() {
        return RowStage.changing(row ->
                FieldPattern.select(fields, row, false)
                        .forEach((name, value) -> {
                            List<Object> elements = Multivalues.elements(value);
                            var replaced = new MultivalueFields();
                            elements.forEach(element -> replaced.add(name, replace(element)));
                            Object result = replaced.get(name);
                            if (!Multivalues.elements(result).equals(elements))
                                row.replace(name, result);
                        }));
    }

    private Object replace(Object value) {
        String text = Values.text(value);
        for (Rule rule : rules) {
            List<String> captured = rule.from.capture(text);
            if (captured != null) return rule.to.fill(captured);
        }
        return value;
    }
}
