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
import io.lynse.query.syntax.PipelineParser.QueryContext;
import io.lynse.query.syntax.PipelineParser.RenameCommandContext;
import io.lynse.query.syntax.PipelineParser.RexCommandContext;
import io.lynse.query.syntax.PipelineParser.SearchCommandContext;
import io.lynse.query.syntax.PipelineParser.SortCommandContext;
import io.lynse.query.syntax.PipelineParser.StatsCommandContext;
import io.lynse.query.syntax.PipelineParser.TableCommandContext;
import io.lynse.query.syntax.PipelineParser.TimechartCommandContext;
import io.lynse.query.syntax.PipelineParser.TopCommandContext;
import io.lynse.query.syntax.PipelineParser.ValuesContext;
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

    private final SearchBuilder searches = new SearchBuilder();
    private final ExprBuilder expressions = new ExprBuilder();

    private PipelineBuilder() {}

    static Pipeline build(QueryContext query) {
        var builder = new PipelineBuilder();
        var stages = new ArrayList<Stage>();
        if (query.search() != null)
            stages.add(new Stage.Search(builder.searches.visit(query.search())));
        for (CommandContext command : query.command()) {
            if (command instanceof RenameCommandContext rename) stages.addAll(renames(rename));
            else stages.add(builder.visit(command));
            if (stages.size() > STAGES_MAX) {
                throw SyntaxErrors.tooLarge(
                        command.getStart(),
                        "the query has more than " + STAGES_MAX + " commands",
                        "Combine commands. One eval can assign several fields.");
            }
        }
        return new Pipeline(query.values() == null ? List.of() : sources(query.values()), stages);
    }

    private static List<String> sources(ValuesContext values) {
        List<String> sources = SearchBuilder.values(values);
        if (sources.isEmpty() || sources.contains(""))
            throw SyntaxErrors.invalid(values.getStart(), "a source is empty", "Name a stream.");
        return sources.stream().distinct().toList();
    }

    private static List<Stage.Rename> renames(RenameCommandContext command) {
        var renames = new ArrayList<Stage.Rename>();
        List<FieldContext> fields = command.field();
        List<AliasContext> aliases = command.alias();
        for (int i = 0; i < fields.size(); i++)
            renames.add(new Stage.Rename(field(fields.get(i)), field(aliases.get(i).field())));
        return renames;
    }

    @Override
    public Stage visitSearchCommand(SearchCommandContext command) {
        return new Stage.Search(searches.visit(command.search()));
    }

    @Override
    public Stage visitWhereCommand(WhereCommandContext command) {
        return new Stage.Where(expressions.visit(command.expression()));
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

    private static List<AggregateCall> aggregates(AggregatesContext list, List<String> keys) {
        List<AggregateCall> calls = list.aggregate().stream().map(AggregateBuilder::build).toList();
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
        return new Stage.Dedup(fields(command.fields()));
    }

    @Override
    public Stage visitTableCommand(TableCommandContext command) {
        return new Stage.Table(fields(command.fields()));
    }

    @Override
    public Stage visitFieldsCommand(FieldsCommandContext command) {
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
