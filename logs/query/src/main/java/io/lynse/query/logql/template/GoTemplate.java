package io.lynse.query.logql.template;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.logql.label.LabeledLine;
import io.lynse.query.logql.template.text.Utf8;
import io.lynse.query.logql.template.time.GoTime;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * A template in the language of Go's package text/template, with the functions of Loki. Immutable
 * and thread-safe.
 *
 * <p>Values keep their Go types, so a template fails, and prints numbers, as it does in Go. All
 * computed text is charged before it is allocated, or directly afterwards if it is no longer than
 * an argument. A template cannot call itself, so only {@code range} repeats work.
 */
public final class GoTemplate {
    private static final Map<String, TemplateFunction> LINE_FUNCTIONS =
            Map.of(
                    "__timestamp__",
                    TemplateFunction.of(
                            call -> GoTime.ofNanos(call.evaluation().line().timeNanos())));

    private final ParsedTemplate parsed;
    private final List<String> variables;

    private GoTemplate(ParsedTemplate parsed, List<String> variables) {
        this.parsed = parsed;
        this.variables = List.copyOf(variables);
    }

    /**
     * Parses a template for values of the caller.
     *
     * @param variables the names that are declared from the start, without {@code $}
     * @param functions are added to those of Go and Loki, and have priority
     * @throws IllegalArgumentException if the text is invalid or not supported
     */
    public static GoTemplate parse(
            String text, List<String> variables, Map<String, TemplateFunction> functions) {
        return new GoTemplate(TemplateParser.parse(text, variables, functions, false), variables);
    }

    /** Parses a template for log lines. Throws IllegalArgumentException to refuse it. */
    public static GoTemplate parseForLines(String text) {
        return new GoTemplate(
                TemplateParser.parse(text, List.of(), LINE_FUNCTIONS, true), List.of());
    }

    /** Returns the fields or labels that the template reads from its root, or null for any. */
    public @Nullable Set<String> rootFields() {
        return parsed.usesWholeRoot() ? null : parsed.rootFields();
    }

    /** Returns whether the output can depend on the current time. */
    public boolean readsClock() {
        // The function date formats the current time if its argument has another type.
        return parsed.functions().contains("now") || parsed.functions().contains("date");
    }

    /**
     * Runs a template from {@link #parse} on a query thread. A value is a String, Boolean, Long,
     * Double, Instant, List, {@link LabelMap} or {@link Struct}.
     *
     * @param values has a value for each declared variable
     * @param charsMax limits the sum of the output and of all intermediate texts
     * @throws TemplateException if an action fails, or if the run exceeds a limit
     */
    public String render(Object root, Map<String, Object> values, Instant now, int charsMax) {
        var run = new Evaluation(parsed, now, null, charsMax);
        for (int index = 0; index < variables.size(); index++) {
            String name = variables.get(index);
            run.set(index + 1, Values.imported(Objects.requireNonNull(values.get(name), name)));
        }
        try {
            return QueryThreads.parse(() -> execute(run, Values.imported(root)));
        } catch (QueryException stopped) {
            throw new TemplateException(String.valueOf(stopped.getMessage()));
        }
    }

    /**
     * Runs a template from {@link #parseForLines}.
     *
     * @throws TemplateException if an action fails
     * @throws QueryException if the run exceeds a limit, or if the query has ended
     */
    public String render(LabeledLine line, Instant now) {
        return execute(
                new Evaluation(parsed, now, line, Integer.MAX_VALUE),
                new LineLabels(line, parsed.rootFields()));
    }

    private String execute(Evaluation run, Object root) {
        run.set(0, root);
        var out = new TextBuffer(run);
        parsed.body().execute(run, root, out);
        return Utf8.toValid(out.toString());
    }
}
