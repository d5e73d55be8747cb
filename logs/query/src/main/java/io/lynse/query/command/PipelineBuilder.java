package io.lynse.query.command;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.LevelField;
import io.lynse.query.logql.LogQlOrigin;
import io.lynse.query.stage.SourceStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.AggregateCall;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Comments;
import io.lynse.query.syntax.Expr;
import io.lynse.query.syntax.Origin;
import io.lynse.query.syntax.QueryEnvironment;
import io.lynse.query.syntax.QueryNotes;
import io.lynse.query.syntax.SourceBuilder;
import io.lynse.query.syntax.Subqueries;
import io.lynse.query.syntax.Subquery;
import io.lynse.query.syntax.Suggestions;
import io.lynse.query.syntax.Word;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses one pipeline: its sources, and then each command with the command's own parser. */
final class PipelineBuilder implements Subqueries {
    static final int COMMANDS_MAX = 100;
    static final int SUBQUERIES_MAX = 30;
    private static final int STAGES_MAX = 400;
    private static final int COMMAND_STEPS = 8192;

    private static final Pattern DEFINITION = Pattern.compile("\\$\\w++(?=\\s*+=)");
    private static final Pattern COMMAND = Pattern.compile("\\w++");
    private static final Pattern OPERATOR = Pattern.compile("(?<=\\|)[|=~]");

    /** The text is searched, because a string can also name a field, as in {@code searchmatch}. */
    private static final Pattern LEVEL = Pattern.compile("\\b" + LevelField.NAME + "\\b");

    private static final Pattern PIPE_BEFORE_FROM =
            Pattern.compile("(?i)\\|(?=\\s*+from\\s++[\\w*$\"])");

    /** A literal is required, because {@code level=error} would compare two fields. */
    private static final Pattern CONDITION =
            Pattern.compile("[\\p{L}_@][\\w.@]*+\\s*+(?:[=<>!]=|[=<>])\\s*+(?:\"|-?\\.?\\d)");

    /** What all pipelines of a query have in common. */
    private static final class Shared {
        final Map<Integer, Pipeline> pipelines = new HashMap<>();
        final Map<String, Subquery> definitions = new HashMap<>();
        int subqueries;
    }

    private final Shared shared;
    private final QueryNotes notes;
    private final List<String> sources = new ArrayList<>();
    private final List<Stage> stages = new ArrayList<>();
    private final List<String> commands = new ArrayList<>();
    private final List<Arguments.Assignment> formats = new ArrayList<>();

    private PipelineBuilder(Shared shared, Function<Subqueries, QueryNotes> newNotes) {
        this.shared = shared;
        notes = newNotes.apply(this);
    }

    static ParsedQuery build(String text, QueryEnvironment environment) {
        var builder = new PipelineBuilder(new Shared(), self -> new QueryNotes(environment, self));
        QueryNotes notes = builder.notes;
        String code = Comments.blank(text);
        if (!code.equals(text)) notes.requireThirdVersion();
        var arguments = new Arguments(code, notes);
        boolean isNative = !builder.readLogQl(arguments);
        if (isNative) {
            builder.readDefinitions(arguments);
            builder.readOrigin(arguments);
        }
        builder.readCommands(arguments);
        if (builder.stages.contains(new Delete())) Delete.requireNoComment(text, code);
        if (!builder.formats.isEmpty())
            builder.add("fieldformat", new FieldFormat(List.copyOf(builder.formats)));
        builder.shared.pipelines.put(Subquery.MAIN, builder.pipeline());
        if (isNative && environment.derivesLevel() && LEVEL.matcher(code).find()) {
            notes.requireFifthVersion();
            builder.shared.pipelines.replaceAll((_, each) -> each.withLevel());
        }
        return new ParsedQuery(
                Map.copyOf(builder.shared.pipelines),
                notes.doubts(),
                notes.version(),
                notes.usesNow());
    }

    /**
     * Parses {@code [COMMAND | ...]} for a command that applies these stages to rows of its own.
     * Such stages cannot have an automatic span.
     */
    static List<Stage> stagesInBrackets(Arguments arguments) {
        Word start = arguments.here();
        Arguments text = arguments.bracketed();
        arguments.notes().passed(List.of(), false);
        arguments.notes().enterBrackets(start);
        text.symbol("|");
        var stages = new ArrayList<Stage>();
        do {
            stages.addAll(readCommand(text));
            if (stages.size() > COMMANDS_MAX) throw tooManyCommands(start);
        } while (text.symbol("|"));
        if (stages.stream().anyMatch(SourceStage.class::isInstance))
            throw start.invalid("these commands must read rows", "Use append for new rows.");
        OutputLookup.requireAbsent(stages, start);
        arguments.notes().leaveBrackets();
        return List.copyOf(stages);
    }

    private boolean readLogQl(Arguments text) {
        LogQlOrigin origin = LogQlOrigin.tryParse(text, this::registerLogQl);
        if (origin == null) return false;
        sources.addAll(origin.sources());
        origin.stages().forEach(stage -> add(LogQlOrigin.NAME, stage));
        return true;
    }

    /**
     * The subqueries of LogQL are numbered from 1. Those positions are inside its own text, so they
     * are free.
     */
    private Subquery registerLogQl(LogQlOrigin scan) {
        List<String> names = Collections.nCopies(scan.stages().size(), LogQlOrigin.NAME);
        return register(
                ++shared.subqueries,
                new Pipeline(scan.sources(), scan.stages(), names, scan.timeBounds(), List.of()));
    }

    private void readDefinitions(Arguments text) {
        for (Word name = text.tryMatch(DEFINITION);
                name != null;
                name = text.tryMatch(DEFINITION)) {
            text.expectSymbol("=");
            if (shared.definitions.put(name.text(), parse(text.upTo(';', name))) != null)
                throw name.invalid(name.quoted() + " is defined twice", "Use another name.");
        }
    }

    @Override
    public Subquery parse(Arguments text) {
        Word start = text.here();
        if (text.atEnd() && !text.atSymbol('|'))
            throw start.invalid("the subquery is empty", "Example: [search error | fields host]");
        countSubquery(start);
        var builder = new PipelineBuilder(shared, notes::forPipeline);
        Arguments arguments = text.with(builder.notes);
        if (arguments.atSymbol('$') && arguments.atSubquery()) {
            Subquery named = arguments.subquery();
            if (arguments.atEnd() && !arguments.atSymbol('|')) return named;
            if (!arguments.atEnd()) throw arguments.unexpected();
            builder.notes.passed(named.columns(), false);
            builder.add("from", new NamedSource(named));
        } else if (startsWithSourceCommand(arguments)) {
            builder.addCommand(arguments);
        } else {
            builder.readOrigin(arguments);
        }
        builder.readCommands(arguments);
        OutputLookup.requireAbsent(builder.stages, start);
        return register(start.position(), builder.pipeline());
    }

    private void countSubquery(Word start) {
        if (++shared.subqueries <= SUBQUERIES_MAX) return;
        throw start.tooLarge(
                "the query has more than " + SUBQUERIES_MAX + " subqueries",
                "Split it into several queries.");
    }

    @Override
    public Subquery stream(Word name) {
        countSubquery(name);
        return register(
                name.position(),
                new Pipeline(List.of(name.text()), List.of(), List.of(), List.of(), List.of()));
    }

    @Override
    public boolean isAtStart() {
        return stages.isEmpty() && sources.isEmpty() && notes.timeBounds().isEmpty();
    }

    /** In brackets, a command that supplies rows needs no pipe before it. */
    private static boolean startsWithSourceCommand(Arguments text) {
        return text.atKeyword("inputlookup", "makeresults", "multisearch", "union", "tstats");
    }

    private Subquery register(int position, Pipeline pipeline) {
        shared.pipelines.put(position, pipeline);
        return new Subquery(position, pipeline.columns(), pipeline.type());
    }

    @Override
    public Subquery named(Word name) {
        Subquery subquery = shared.definitions.get(name.text());
        if (subquery != null) return subquery;
        throw name.invalid(
                name.quoted() + " is not defined",
                "Start the query with " + name.text() + " = from app | stats count;");
    }

    @Override
    public Subquery range(String field, int position) {
        var value = new Expr.Field(field);
        var extremes =
                List.of(
                        new AggregateCall(AggregateCall.Kind.MIN, value, 0, MIN),
                        new AggregateCall(AggregateCall.Kind.MAX, value, 0, MAX));
        return registerProbe(position, List.of(new Stats(extremes, List.of())));
    }

    /**
     * Returns the result of some stages on the input of the current command, for a command whose
     * own stages depend on it. The result is empty until that subquery has run.
     *
     * @param option the option that needs the result
     */
    static List<Map<String, Object>> probe(Arguments arguments, Word option, List<Stage> more) {
        QueryNotes notes = arguments.notes();
        if (notes.isInBrackets())
            throw option.invalid("this option cannot be used here", "Remove it.");
        var builder = (PipelineBuilder) notes.subqueries();
        return notes.resultOf(builder.registerProbe(-option.position(), more));
    }

    private Subquery registerProbe(int position, List<Stage> more) {
        Pipeline input = pipeline();
        var names = new ArrayList<>(commands);
        names.addAll(Collections.nCopies(more.size(), "stats"));
        List<Stage> all = Stream.concat(stages.stream(), more.stream()).toList();
        return register(
                position,
                new Pipeline(input.sources(), all, names, input.timeBounds(), input.inputs()));
    }

    private void readOrigin(Arguments text) {
        if (text.tryMatch(PIPE_BEFORE_FROM) != null) notes.requireThirdVersion();
        Origin origin = text.origin();
        sources.addAll(origin.streams());
        if (origin.named() != null) add("from", new NamedSource(origin.named()));
        origin.searches().forEach(search -> add("search", new Search(search)));
        if (origin.commandFollows()) addCommand(text);
    }

    private void readCommands(Arguments text) {
        for (int count = 1; text.symbol("|"); count++) {
            Word start = text.here();
            addCommand(text);
            if (count > COMMANDS_MAX || stages.size() > STAGES_MAX) throw tooManyCommands(start);
        }
    }

    private static QueryException tooManyCommands(Word position) {
        return position.tooLarge(
                "the query has more than " + COMMANDS_MAX + " commands",
                "Combine commands. One eval can assign several fields.");
    }

    private void addCommand(Arguments text) {
        Word start = text.here();
        for (Stage stage : readCommand(text)) {
            if (stage instanceof SourceStage && !isAtStart()) {
                throw start.invalid(
                        start.text() + " supplies its own rows, so it must start the query",
                        "Remove the text before its pipe, or write | append [| "
                                + start.text()
                                + " ...].");
            }
            if (stage instanceof FieldFormat format) formats.addAll(format.formats());
            else add(text.command(), stage);
        }
    }

    private static List<Stage> readCommand(Arguments text) {
        if (text.at(CONDITION)) {
            text.notes().requireThirdVersion();
            return readArguments(text, Objects.requireNonNull(Commands.all().get("where")));
        }
        Word word = text.tryMatch(COMMAND);
        if (word == null) throw missingCommand(text);
        String name = word.text().toLowerCase(Locale.ROOT);
        if (!Commands.all().containsKey(name) && Commands.FOREIGN.contains(name)) {
            throw new QueryException(
                    QueryException.Code.UNSUPPORTED_COMMAND,
                    "The command "
                            + word.quoted()
                            + " at position "
                            + word.position()
                            + " is not supported.",
                    Suggestions.list(Commands.all().keySet()));
        }
        Commands.Command command = word.lookUp("command", Commands.all());
        if (!Commands.RELEASED.contains(name)) text.notes().requireThirdVersion();
        return readArguments(text, command);
    }

    private static List<Stage> readArguments(Arguments text, Commands.Command command) {
        QueryWork.count(COMMAND_STEPS);
        text.startCommand(command.name(), command.example());
        List<Stage> parsed = command.parser().apply(text);
        if (!text.atEnd()) throw text.unexpected();
        text.options();
        for (Stage stage : parsed) {
            // A rounded time is still a time, so comparisons with it are read as before.
            boolean roundsTime = stage instanceof Bin bin && bin.roundsEventTime();
            text.notes().passed(roundsTime ? List.of() : stage.writes(), stage instanceof Filter);
        }
        return parsed;
    }

    private static QueryException missingCommand(Arguments text) {
        return text.unexpected(
                text.at(OPERATOR)
                        ? "The operators ||, |= and |~ are not supported. Write a OR b, a \"text\","
                                + " or | where match(_raw, \"REGEX\")."
                        : "A command must follow |. " + Suggestions.list(Commands.all().keySet()));
    }

    private void add(String command, Stage stage) {
        stages.add(stage);
        commands.add(command);
    }

    private Pipeline pipeline() {
        List<String> streams = sources;
        if (streams.isEmpty() && !stages.isEmpty() && stages.getFirst() instanceof Search first)
            streams = SourceBuilder.tested(first.condition(), notes);
        return new Pipeline(streams, stages, commands, notes.timeBounds(), notes.inputs());
    }
}
