package io.lynse.query.command;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Row;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.QueryEnvironment;
import io.lynse.query.syntax.Suggestions;
import io.lynse.query.syntax.Word;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The command {@code foreach}, which runs a template of commands once for each field. A wildcard
 * also matches the fields that only other rows have, so the stage must first keep all rows. Without
 * wildcards, the parser expands the template, and this stage is not used.
 *
 * @param position the opening bracket, for errors
 */
record Foreach(
        List<FieldPattern> fields, String template, Word position, QueryEnvironment environment)
        implements Stage {
    private static final int FIELDS_MAX = 1_000;
    private static final int PARSED_BYTES_PER_CHAR = 16;
    private static final int EXPANDED_CHARS_MAX = 1 << 20;
    private static final Pattern PLACEHOLDER =
            Pattern.compile("<<(FIELD|MATCHSTR|MATCHSEG[123])>>");
    private static final Pattern NESTED = Pattern.compile("(?i)(?:^|\\|)\\s*+foreach\\b");

    /** With one of these characters, a name from an event could add commands to the template. */
    private static final Pattern SYNTAX = Pattern.compile("[\"'|\\\\`\\[\\]]");

    static List<Stage> parse(Arguments arguments) {
        List<FieldPattern> fields = FieldPattern.readList(arguments);
        Word position = arguments.here();
        int start = arguments.mark();
        arguments.bracketed();
        String brackets = arguments.textFrom(start);
        String template = brackets.substring(1, brackets.length() - 1).strip();
        if (NESTED.matcher(template).find())
            throw position.invalid("foreach cannot be nested", "Use one foreach after another.");
        var command =
                new Foreach(
                        fields,
                        template.startsWith("|") ? template : "| " + template,
                        position,
                        arguments.notes().environment());
        // A made-up name for each pattern finds the errors of the template before any row is read.
        List<RowStage> stages =
                command.expand(fields.stream().map(each -> each.text().replace('*', 'x')).toList());
        return FieldPattern.areLiteral(fields) ? List.copyOf(stages) : List.of(command);
    }

    private List<RowStage> expand(Collection<String> names) {
        // An assignment to the alias of a built-in field would create a second field.
        List<String> selected =
                FieldPattern.select(fields, names).stream()
                        .filter(name ->
                                names.contains(name)
                                        || FieldPattern.literals(fields).contains(name))
                        .toList();
        if (selected.size() > FIELDS_MAX)
            throw position.tooLarge(
                    "foreach has more than " + FIELDS_MAX + " fields", "Use a narrower pattern.");
        var stages = new ArrayList<RowStage>();
        long chars = 0;
        for (String name : selected) {
            chars +=
                    template.length()
                            + PLACEHOLDER.matcher(template).results().count() * name.length();
            if (chars > EXPANDED_CHARS_MAX)
                throw position.tooLarge(
                        "foreach expands to more than " + EXPANDED_CHARS_MAX + " characters",
                        "Use fewer fields.");
            QueryWork.allocate((long) PARSED_BYTES_PER_CHAR * (template.length() + name.length()));
            stages.addAll(stagesFor(name));
        }
        return stages;
    }

    private List<RowStage> stagesFor(String name) {
        String subject = "for the field " + Suggestions.quote(name) + ", the template of foreach ";
        if (SYNTAX.matcher(name).find())
            throw position.invalid(
                    subject + "cannot quote the name", "Rename or remove the field first.");
        List<String> segments = segments(name);
        String text =
                PLACEHOLDER
                        .matcher(template)
                        .replaceAll(match ->
                                Matcher.quoteReplacement(valueOf(match.group(1), name, segments)));
        ParsedQuery query;
        try {
            query = QueryParser.parse(text, environment);
        } catch (QueryException invalid) {
            throw position.invalid(
                    subject + "is invalid",
                    invalid.getMessage() + " To read a field with any name, write '<<FIELD>>'.");
        }
        Pipeline body = query.main();
        boolean readsOneRow =
                query.pipelines().size() == 1
                        && body.timeBounds().isEmpty()
                        && body.sources().isEmpty()
                        && body.stages().stream()
                                .allMatch(stage ->
                                        stage instanceof RowStage
                                                && !(stage instanceof FieldFormat));
        if (!readsOneRow)
            throw position.invalid(
                    subject + "does not work on single rows",
                    "Use commands such as eval, rex, rename and where.");
        return body.stages().stream().map(RowStage.class::cast).toList();
    }

    /** Returns what the wildcards of the first matching pattern stand for. */
    private List<String> segments(String name) {
        for (FieldPattern pattern : fields) {
            List<String> captured =
                    pattern.wildcards() == null ? null : pattern.wildcards().capture(name);
            if (captured != null) return captured;
        }
        return List.of();
    }

    private static String valueOf(String placeholder, String name, List<String> segments) {
        if (placeholder.equals("FIELD")) return name;
        if (placeholder.equals("MATCHSTR")) return String.join("", segments);
        int index = placeholder.charAt(placeholder.length() - 1) - '1';
        return index < segments.size() ? segments.get(index) : "";
    }

    @Override
    public @Nullable Collection<String> reads() {
        return null;
    }

    @Override
    public boolean mayWrite(String field) {
        return true;
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        var rows =
                new RowBuffer(
                        new CommandMemory(
                                context.budget(),
                                "foreach",
                                "List the fields without wildcards, so that no rows are kept."));
        return rows.collecting(
                () -> {
                    List<String> columns = context.inputColumns();
                    List<RowStage> stages = expand(rows.fieldNames(columns));
                    if (columns != null) {
                        for (RowStage stage : stages) columns = stage.columnsAfter(columns);
                        context.declareColumns(columns);
                    }
                    List<Predicate<Row>> actions = stages.stream().map(RowStage::compile).toList();
                    var row = new Row();
                    rows.drain(values -> {
                        row.reset(values);
                        return !actions.stream().allMatch(action -> action.test(row))
                                || next.accept(row.toMap());
                    });
                },
                next);
    }
}
