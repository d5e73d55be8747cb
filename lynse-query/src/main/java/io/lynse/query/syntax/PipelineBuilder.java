package io.lynse.query.syntax;

import io.lynse.query.event.LogEvent;
import io.lynse.query.syntax.PipelineParser.AggregatesContext;
import io.lynse.query.syntax.PipelineParser.AliasContext;
import io.lynse.query.syntax.PipelineParser.AssignmentContext;
import io.lynse.query.syntax.PipelineParser.BinCommandContext;
import io.lynse.query.syntax.PipelineParser.CommandContext;
import io.lynse.query.syntax.PipelineParser.DedupCommandContext;
import io.lynse.query.syntax.PipelineParser.EvalCommandContext;
import io.lynse.query.syntax.PipelineParser.FieldContext;
import io.lynse.query.syntax.PipelineParser.FieldsCommandContext;
import io.lynse.query.syntax.PipelineParser.FieldsContext;
import io.lynse.query.syntax.PipelineParser.FillnullCommandContext;
import io.lynse.query.syntax.PipelineParser.GroupsContext;
import io.lynse.query.syntax.PipelineParser.LimitCommandContext;
import io.lynse.query.syntax.PipelineParser.ParseCommandContext;
import io.lynse.query.syntax.PipelineParser.PlainFieldContext;
import io.lynse.query.syntax.PipelineParser.QueryContext;
import io.lynse.query.syntax.PipelineParser.RenameCommandContext;
import io.lynse.query.syntax.PipelineParser.RexCommandContext;
import io.lynse.query.syntax.PipelineParser.SearchCommandContext;
import io.lynse.query.syntax.PipelineParser.SearchContext;
import io.lynse.query.syntax.PipelineParser.SortCommandContext;
import io.lynse.query.syntax.PipelineParser.StatsCommandContext;
import io.lynse.query.syntax.PipelineParser.TableCommandContext;
import io.lynse.query.syntax.PipelineParser.TimechartCommandContext;
import io.lynse.query.syntax.PipelineParser.TopCommandContext;
import io.lynse.query.syntax.PipelineParser.WhereCommandContext;

import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.tree.TerminalNode;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Converts the parse tree of a query to a {@link Pipeline}, and validates the commands. */
final class PipelineBuilder extends PipelineParserBaseVisitor<Stage> {
    static final int STAGES_MAX = 100;

    private static final int DEFAULT_COUNT = 10;
    private static final Map<String, Stage.Parse.Format> FORMATS =
            Tokens.byName(Stage.Parse.Format.values());

    private final QueryNotes notes;
    private final ExprBuilder expressions;
    private final List<Stage> stages = new ArrayList<>();
    private @Nullable SearchCondition firstSearch;

    private PipelineBuilder(QueryNotes notes) {
        this.notes = notes;
        expressions = new ExprBuilder(notes);
    }

    static Pipeline build(QueryContext query, QueryNotes notes) {
        return new PipelineBuilder(notes).pipeline(query);
    }

    private Pipeline pipeline(QueryContext query) {
        var sources = new SourceBuilder(notes);
        if (query.values() != null) sources.addList(query.values()).forEach(this::add);
        if (query.search() != null) addSearch(query.search());
        for (CommandContext command : query.command()) {
            requireComputedColumns(command);
            switch (command) {
                case RenameCommandContext rename -> renames(rename).forEach(this::add);
                case SearchCommandContext search -> addSearch(search.search());
                default -> add(visit(command));
            }
            if (stages.size() > STAGES_MAX) {
                throw SyntaxErrors.tooLarge(
                        command.getStart(),
                        "the query has more than " + STAGES_MAX + " commands",
                        "Combine commands. One eval can assign several fields.");
            }
        }
        if (query.values() == null && firstSearch != null) sources.addTested(firstSearch);
        return notes.toPipeline(sources.names(), stages);
    }

    private void add(Stage stage) {
        stages.add(stage);
        notes.passed(stage);
    }

    private void addSearch(SearchContext search) {
        SearchCondition condition = new SearchBuilder(notes).visit(search);
        if (stages.isEmpty()) firstSearch = condition;
        if (!condition.equals(SearchBuilder.ALWAYS)) add(new Stage.Search(condition));
    }

    /** Rejects a call in place of a field, unless an earlier command has a column of that name. */
    private void requireComputedColumns(ParserRuleContext rule) {
        if (rule instanceof AliasContext || rule instanceof SearchContext) return;
        if (rule instanceof PlainFieldContext field
                && field.OPEN() != null
                && !notes.isCreated(field.getText())) {
            throw SyntaxErrors.invalid(
                    field.getStart(),
                    SyntaxErrors.quote(field.getText()) + " is not a column of an earlier command",
                    "A function cannot be called here. Compute the value first, as in stats avg(x)"
                            + " as mean by f | sort -mean, or with eval. If a stored field has this"
                            + " name, put it in single quotes.");
        }
        rule.getRuleContexts(ParserRuleContext.class).forEach(this::requireComputedColumns);
    }

    /** Rejects what Splunk reads as a pattern. A name in single quotes is always literal. */
    private static void requireNoWildcards(ParserRuleContext rule) {
        Token token = rule.getStart();
        if (rule instanceof PlainFieldContext
                && token.getType() == PipelineLexer.STRING
                && token.getText().contains("*")) {
            throw SyntaxErrors.invalid(
                    token,
                    "wildcards in field names are not supported",
                    "List each field. If the asterisk is part of the name, use single quotes.");
        }
        rule.getRuleContexts(ParserRuleContext.class).forEach(PipelineBuilder::requireNoWildcards);
    }

    private static List<Stage.Rename> renames(RenameCommandContext command) {
        requireNoWildcards(command);
        var renames = new ArrayList<Stage.Rename>();
        List<FieldContext> fields = command.field();
        List<AliasContext> aliases = command.alias();
        for (int i = 0; i < fields.size(); i++)
            renames.add(new Stage.Rename(field(fields.get(i)), field(aliases.get(i).field())));
        return renames;
    }

    @Override
    public Stage visitWhereCommand(WhereCommandContext command) {
        return new Stage.Where(expressions.condition(command.expression()));
    }

    @Override
    public Stage visitEvalCommand(EvalCommandContext command) {
        return new Stage.Eval(command.assignment().stream().map(this::assignment).toList());
    }

    private Stage.Assignment assignment(AssignmentContext assignment) {
        return new Stage.Assignment(
                Tokens.fieldName(assignment.getStart()),
                expressions.visit(assignment.expression()));
    }

    @Override
    public Stage visitStatsCommand(StatsCommandContext command) {
        List<String> by = groups(command.groups());
        return new Stage.Stats(aggregates(command.aggregates(), by), by);
    }

    @Override
    public Stage visitTimechartCommand(TimechartCommandContext command) {
        List<String> by = groups(command.groups());
        List<String> keys = Stream.concat(Stream.of(LogEvent.TIME), by.stream()).toList();
        long spanNanos = Tokens.durationNanos(command.span().getStop());
        TerminalNode alignTime = command.STRING();
        return new Stage.Timechart(
                spanNanos,
                alignTime == null
                        ? 0
                        : Math.floorMod(Tokens.timeNanos(alignTime.getSymbol()), spanNanos),
                aggregates(command.aggregates(), keys),
                by);
    }

    private List<AggregateCall> aggregates(AggregatesContext list, List<String> keys) {
        List<AggregateCall> calls =
                list.aggregate().stream()
                        .map(each -> AggregateBuilder.build(each, expressions))
                        .toList();
        requireDistinct(
                list.getStart(),
                Stream.concat(keys.stream(), calls.stream().map(AggregateCall::name)));
        return calls;
    }

    private static void requireDistinct(Token token, Stream<String> columns) {
        var seen = new HashSet<String>();
        for (String column : columns.toList()) {
            if (seen.add(column)) continue;
            throw SyntaxErrors.invalid(
                    token,
                    "the result would have two columns named " + SyntaxErrors.quote(column),
                    "Give one of them another name, with 'as' or with a rename command.");
        }
    }

    @Override
    public Stage visitBinCommand(BinCommandContext command) {
        String field = field(command.field());
        return new Stage.Bin(
                field,
                Tokens.durationNanos(command.span().getStop()),
                command.alias() == null ? field : field(command.alias().field()));
    }

    @Override
    public Stage visitTopCommand(TopCommandContext command) {
        String field = field(command.field());
        List<String> by = groups(command.groups());
        requireDistinct(
                command.getStart(),
                Stream.concat(by.stream(), Stream.of(field, "count", "percent")));
        return new Stage.Top(command.RARE() != null, count(command.INTEGER()), field, by);
    }

    @Override
    public Stage visitSortCommand(SortCommandContext command) {
        return new Stage.Sort(
                command.sortKey().stream()
                        .map(key -> new Stage.SortKey(field(key.field()), key.MINUS() != null))
                        .toList());
    }

    @Override
    public Stage visitLimitCommand(LimitCommandContext command) {
        int count = count(command.INTEGER());
        return command.HEAD() != null ? new Stage.Head(count) : new Stage.Tail(count);
    }

    @Override
    public Stage visitDedupCommand(DedupCommandContext command) {
        for (PlainFieldContext field : command.fields().plainField()) {
            if (!field.getText().equalsIgnoreCase("sortby")) continue;
            throw SyntaxErrors.invalid(
                    field.getStart(), "sortby is not supported", CommandAdvice.SORT_FIRST.strip());
        }
        return new Stage.Dedup(fields(command.fields()));
    }

    @Override
    public Stage visitTableCommand(TableCommandContext command) {
        requireNoWildcards(command);
        return new Stage.Table(fields(command.fields()));
    }

    @Override
    public Stage visitFieldsCommand(FieldsCommandContext command) {
        requireNoWildcards(command);
        return new Stage.Fields(command.MINUS() != null, fields(command.fields()));
    }

    @Override
    public Stage visitFillnullCommand(FillnullCommandContext command) {
        String text = Tokens.text(command.value().getStart());
        Number number = command.value().WORD() == null ? null : DecimalText.parse(text);
        return new Stage.FillNull(number == null ? text : number, fields(command.fields()));
    }

    @Override
    public Stage visitRexCommand(RexCommandContext command) {
        Token token = command.STRING().getSymbol();
        String regex = Tokens.text(token);
        if (RegexValidator.compile(regex, token).namedGroups().isEmpty()) {
            throw SyntaxErrors.invalid(
                    token,
                    "the regular expression has no named group",
                    "Name the text to extract, as in (?<user>\\w+). To filter, use where"
                            + " match(...).");
        }
        return new Stage.Rex(
                command.field() == null ? LogEvent.RAW : field(command.field()), regex);
    }

    @Override
    public Stage visitParseCommand(ParseCommandContext command) {
        return new Stage.Parse(
                Tokens.lookUp(command.NAME().getSymbol(), "format", FORMATS),
                field(command.field()),
                command.alias() == null ? "" : field(command.alias().field()) + ".");
    }

    private static int count(@Nullable TerminalNode count) {
        return count == null ? DEFAULT_COUNT : Tokens.count(count.getSymbol());
    }

    private static List<String> groups(@Nullable GroupsContext groups) {
        return groups == null ? List.of() : fields(groups.fields());
    }

    private static List<String> fields(FieldsContext list) {
        return list.getRuleContexts(ParserRuleContext.class).stream()
                .map(PipelineBuilder::field)
                .distinct()
                .toList();
    }

    static String field(ParserRuleContext field) {
        Token first = field.getStart();
        return first.getType() == PipelineLexer.NAME ? field.getText() : Tokens.fieldName(first);
    }
}
