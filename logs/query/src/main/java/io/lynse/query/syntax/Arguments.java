package io.lynse.query.syntax;

import io.lynse.query.api.QueryException;
import io.lynse.query.syntax.PipelineParser.AssignmentContext;

import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A cursor over the text of a pipeline, from which each command reads its arguments. A method whose
 * name starts with {@code try} or that returns a boolean consumes nothing if the text does not
 * match. The others throw INVALID_QUERY. Not thread-safe.
 */
public final class Arguments {
    private static final String NAME_PART = "[\\p{L}\\p{M}\\p{N}_@.:/\\-]";
    private static final String ARRAY_STEP = "\\{\\d*+}";
    private static final String STRING = "\"(?:[^\"\\\\]|\\\\(?s:.))*+\"";

    private static final Pattern NAME =
            Pattern.compile(
                    "(?!\\d++(?!"
                            + NAME_PART
                            + "))[\\p{L}\\p{N}_@](?:"
                            + NAME_PART
                            + "|"
                            + ARRAY_STEP
                            + ")*+");
    private static final Pattern NAME_PATTERN =
            Pattern.compile("[\\p{L}\\p{N}_@*](?:" + NAME_PART + "|\\*|" + ARRAY_STEP + ")*+");
    private static final Pattern QUOTED = Pattern.compile(STRING + "|'(?:[^']|'')++'");
    private static final Pattern INTEGER = Pattern.compile("\\d++(?!" + NAME_PART + "|\\*)");
    private static final Pattern WORD = Pattern.compile("[^\\s|\"(),\\[\\]]++");
    private static final Pattern OPTION = Pattern.compile("([A-Za-z_]++)\\s*+=(?!=)");
    private static final Pattern OPTION_VALUE = Pattern.compile("[^\\s|\"]++");
    private static final Pattern FORMULA = Pattern.compile("(?i)eval\\s*+\\(");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\w++");
    private static final Pattern ANY = Pattern.compile(STRING + "|" + NAME_PART + "++|(?s:.)");

    /** The options of release 0.2.0. Its grammar fixed their places, and rejects other places. */
    private static final Set<String> FIRST_OPTIONS = Set.of("span", "aligntime", "field", "value");

    private final TextScanner scanner;
    private final QueryNotes notes;
    private final Fragments fragments;
    private final Map<String, Word> options = new HashMap<>();
    private Set<String> optionNames = Set.of();
    private String command = "";
    private String example = "";

    /** An assignment of {@code eval}. */
    public record Assignment(String field, Expr value) {}

    public Arguments(String text, QueryNotes notes) {
        this(new TextScanner(text, 0), notes);
    }

    Arguments(TextScanner scanner, QueryNotes notes) {
        this.scanner = scanner;
        this.notes = notes;
        fragments = new Fragments(scanner, notes, new SyntaxErrors(this::suggestion));
    }

    /** Returns a cursor at the same position, for a pipeline with notes of its own. */
    public Arguments with(QueryNotes other) {
        return new Arguments(scanner, other);
    }

    /** Starts a command. Syntax errors show the example. */
    public void startCommand(String name, String validUse) {
        command = name;
        example = validUse;
        optionNames = Set.of();
        options.clear();
    }

    /** Returns the name of the current command as it is written, in lower case. */
    public String command() {
        return command;
    }

    public QueryNotes notes() {
        return notes;
    }

    /** Returns whether the command ends here. */
    public boolean atEnd() {
        skipOptions();
        return scanner.peek() == -1 || scanner.peek() == '|';
    }

    /** Returns the position, for {@link #reset} and {@link #textFrom}. */
    public int mark() {
        skipOptions();
        return scanner.index();
    }

    public void reset(int mark) {
        scanner.moveTo(mark);
    }

    /** Returns the text that was read since a mark. */
    public String textFrom(int mark) {
        return scanner.text(mark, scanner.index()).strip();
    }

    // Options

    /**
     * Declares the options of the command, in lower case. From here on, {@code name=value} can
     * stand before or after any argument. An undeclared option is a syntax error.
     */
    public void options(String... names) {
        optionNames = Set.of(names);
    }

    /** Returns an option among those up to this position, or null. Call it after the arguments. */
    public @Nullable Word option(String name) {
        skipOptions();
        return options.get(name);
    }

    public String option(String name, String defaultValue) {
        Word value = option(name);
        return value == null ? defaultValue : value.text();
    }

    public int option(String name, int defaultValue) {
        Word value = option(name);
        return value == null ? defaultValue : value.count();
    }

    public boolean option(String name, boolean defaultValue) {
        Word value = option(name);
        return value == null ? defaultValue : value.bool();
    }

    private void skipOptions() {
        while (!optionNames.isEmpty()) {
            MatchResult match = scanner.peek(OPTION);
            if (match == null) return;
            String name = match.group(1).toLowerCase(Locale.ROOT);
            if (!optionNames.contains(name)) return;
            if (!FIRST_OPTIONS.contains(name)) notes.requireThirdVersion();
            scanner.take(OPTION);
            // The value of fillnull has always been able to start with a single quote.
            Word value = name.equals("value") && scanner.peek() == '\'' ? null : takeQuoted();
            if (value == null) value = take(OPTION_VALUE, PipelineLexer.WORD);
            if (value == null) throw unexpected();
            Word earlier = options.put(name, value);
            if (earlier != null && earlier.position() != value.position())
                throw value.invalid("the option " + name + " is given twice", "Remove one.");
        }
    }

    // Words and symbols

    /** Consumes the next word if it is one of these, ignoring case. */
    public boolean keyword(String... words) {
        boolean found = atKeyword(words);
        if (found) scanner.take(NAME_PATTERN);
        return found;
    }

    public boolean atKeyword(String... words) {
        skipOptions();
        MatchResult name = scanner.peek(NAME_PATTERN);
        return name != null && Stream.of(words).anyMatch(name.group()::equalsIgnoreCase);
    }

    public void expectKeyword(String word) {
        if (!keyword(word)) throw unexpected();
    }

    public boolean symbol(String symbol) {
        skipOptions();
        return scanner.take(symbol);
    }

    public boolean atSymbol(char symbol) {
        skipOptions();
        return scanner.peek() == symbol;
    }

    public void expectSymbol(String symbol) {
        if (!symbol(symbol)) throw unexpected();
    }

    /** Consumes a match of the pattern. */
    public @Nullable Word tryMatch(Pattern pattern) {
        skipOptions();
        return take(pattern, PipelineLexer.WORD);
    }

    /** Returns whether the pattern matches here, and consumes nothing. */
    public boolean at(Pattern pattern) {
        skipOptions();
        return scanner.peek(pattern) != null;
    }

    private @Nullable Word take(Pattern pattern, int type) {
        MatchResult match = scanner.take(pattern);
        return match == null ? null : new Word(scanner.token(type, match.start(), match.end()));
    }

    private @Nullable Word takeQuoted() {
        boolean isString = scanner.peek() == '"';
        return take(QUOTED, isString ? PipelineLexer.STRING : PipelineLexer.QUOTED_NAME);
    }

    /** Reads text in quotes, or up to a blank or one of {@code | " ( ) , [ ]}. */
    public Word word() {
        skipOptions();
        Word quoted = takeQuoted();
        return require(quoted != null ? quoted : take(WORD, PipelineLexer.WORD));
    }

    /** Reads text in double quotes. */
    public Word string() {
        return require(atSymbol('"') ? takeQuoted() : null);
    }

    /** Reads a whole number without a sign. */
    public @Nullable Integer tryCount() {
        Word digits = tryMatch(INTEGER);
        return digits == null ? null : digits.count();
    }

    public int count() {
        return require(tryMatch(INTEGER)).count();
    }

    public int count(int defaultValue) {
        return Objects.requireNonNullElse(tryCount(), defaultValue);
    }

    private Word require(@Nullable Word word) {
        if (word == null) throw unexpected();
        return word;
    }

    // Fields

    /** Reads a name without quotes. */
    public Word name() {
        return require(tryMatch(NAME));
    }

    /** Reads the name of a field, or the default name of an aggregate, such as {@code avg(x)}. */
    public String field() {
        return field(NAME, true);
    }

    /** Reads a name that a command gives to a field. */
    public String newField() {
        return field(NAME, false);
    }

    /** Reads the name of a field, which can contain asterisks without quotes. */
    public String fieldPattern() {
        return field(NAME_PATTERN, true);
    }

    /** Reads {@code as NAME}, or returns the default. */
    public String alias(String defaultName) {
        return keyword("as") ? newField() : defaultName;
    }

    private String field(Pattern pattern, boolean isRead) {
        skipOptions();
        Word quoted = takeQuoted();
        if (quoted != null) {
            notes.checkField(quoted.field());
            return quoted.field();
        }
        Word name = require(take(pattern, PipelineLexer.WORD));
        if (name.text().contains("{") || name.text().contains("*")) notes.requireThirdVersion();
        if (!scanner.take("(")) return name.text();
        Word argument = require(take(pattern, PipelineLexer.WORD));
        expectSymbol(")");
        String call = name.text() + "(" + argument.text() + ")";
        if (!isRead || call.contains("*") || notes.isCreated(call)) return call;
        throw name.invalid(
                SyntaxErrors.quote(call) + " is not a column of an earlier command",
                "A function cannot be called here. Compute the value first, as in stats avg(x) as"
                        + " mean by f | sort -mean, or with eval. If a stored field has this name,"
                        + " put it in single quotes.");
    }

    /** Returns whether a field starts here that is not an option, {@code as} or {@code by}. */
    public boolean atField() {
        return (at(NAME) || at(QUOTED) || atSymbol('*')) && !at(OPTION) && !atKeyword("as", "by");
    }

    /**
     * Reads one or more fields, with or without commas, and drops repeated ones.
     *
     * @param stopWords words that end the list, besides {@code as} and {@code by}
     */
    public List<String> fields(String... stopWords) {
        return list(this::field, stopWords).stream().distinct().toList();
    }

    /** Reads one or more elements that each start like a field, with or without commas. */
    public <T> List<T> list(Supplier<T> element, String... stopWords) {
        var elements = new ArrayList<T>();
        do {
            // Splunk accepts a comma after the last element.
            if (!elements.isEmpty() && atEnd()) {
                notes.requireThirdVersion();
                break;
            }
            elements.add(element.get());
        } while (symbol(",") || (atField() && !atKeyword(stopWords)));
        return List.copyOf(elements);
    }

    /** Reads {@code by FIELDS}, or returns an empty list. */
    public List<String> groups() {
        return keyword("by") ? fields() : List.of();
    }

    /** Rejects a result with two columns of the same name. */
    public void requireDistinct(Word position, List<String> first, List<String> second) {
        var seen = new HashSet<String>();
        for (String column : Stream.concat(first.stream(), second.stream()).toList()) {
            if (seen.add(column)) continue;
            throw position.invalid(
                    "the result would have two columns named " + SyntaxErrors.quote(column),
                    "Give one of them another name, with 'as' or with a rename command.");
        }
    }

    // Expressions and searches

    /** Reads the longest expression that starts here. */
    public Expr expression() {
        skipOptions();
        return new ExprBuilder(notes).visit(fragments.expression(PipelineParser::expression));
    }

    /** Reads an expression that is not a number or a string. */
    public Expr condition() {
        skipOptions();
        return new ExprBuilder(notes).condition(fragments.expression(PipelineParser::expression));
    }

    /** Reads {@code NAME = EXPRESSION}. */
    public Assignment assignment() {
        AssignmentContext tree = fragments.expression(PipelineParser::assignment);
        notes.checkField(tree.getStart().getText());
        return new Assignment(
                Tokens.fieldName(tree.getStart()), new ExprBuilder(notes).visit(tree.expression()));
    }

    /** Reads one aggregate, with its alias. */
    public AggregateCall aggregate() {
        return AggregateBuilder.build(this);
    }

    /**
     * Reads {@code eval(EXPRESSION) as NAME}, an expression over aggregates.
     *
     * @param operands receives the aggregates that the expression reads
     */
    public @Nullable Assignment tryFormula(List<AggregateCall> operands) {
        if (tryMatch(FORMULA) == null) return null;
        notes.requireThirdVersion();
        int start = scanner.index();
        Expr value =
                new FormulaBuilder(notes, this::aggregateOf, operands)
                        .visit(fragments.expression(PipelineParser::expression));
        String name = "eval(" + textFrom(start) + ")";
        expectSymbol(")");
        return new Assignment(alias(name), value);
    }

    private AggregateCall aggregateOf(ParserRuleContext rule) {
        int end = scanner.indexOf(rule.getStop()) + rule.getStop().getText().length();
        var part = new Arguments(scanner.part(scanner.indexOf(rule.getStart()), end), notes);
        part.startCommand(command, example);
        return part.aggregate();
    }

    /** Reads one or more aggregates, with or without commas. */
    public List<AggregateCall> aggregates(String... stopWords) {
        return aggregates(this::aggregate, stopWords);
    }

    /** Reads one or more elements that each stand in the place of an aggregate. */
    public <T> List<T> aggregates(Supplier<T> element, String... stopWords) {
        var calls = new ArrayList<T>();
        do {
            // Splunk accepts a comma after the last aggregate.
            if (!calls.isEmpty() && atKeyword("by")) {
                notes.requireThirdVersion();
                break;
            }
            calls.add(element.get());
        } while (symbol(",") || (atField() && !atKeyword(stopWords)));
        return List.copyOf(calls);
    }

    /** Reads a search that extends to the end of the command. */
    public SearchCondition search() {
        return fragments.search();
    }

    /** Parses the text of a word as a search, without a time range and without subsearches. */
    public SearchCondition search(Word word) {
        return SearchBuilder.parse(word.text(), word.token(), notes);
    }

    /** Reads the start of a pipeline. */
    public Origin origin() {
        return fragments.origin();
    }

    // Subqueries

    public boolean atSubquery() {
        return atSymbol('[') || at(VARIABLE);
    }

    /** Reads {@code [PIPELINE]} or {@code $name}. */
    public Subquery subquery() {
        Word name = tryMatch(VARIABLE);
        if (name != null) return notes.subqueries().named(name);
        return notes.subqueries().parse(bracketed());
    }

    /** Reads the name of a stream, as a subquery for its events. */
    public Subquery stream() {
        Word name = word();
        if (!name.text().matches("[\\w.*-]+"))
            throw name.invalid(name.quoted() + " is not the name of a stream", "Example: web");
        return notes.subqueries().stream(name);
    }

    /** Returns whether this command has no sources and no commands before it. */
    public boolean startsPipeline() {
        return !notes.isInBrackets() && notes.subqueries().isAtStart();
    }

    /** Reads text in square brackets, and returns a cursor over it. */
    public Arguments bracketed() {
        Word open = here();
        expectSymbol("[");
        return upTo(']', open);
    }

    /**
     * Reads up to and including a character, and returns a cursor over the text before it.
     *
     * @param start the position to report if the character is missing
     */
    public Arguments upTo(char end, Word start) {
        int from = scanner.index();
        int to = scanner.find(end, from);
        if (to < 0) throw start.invalid("the closing " + end + " is missing", "Add " + end + ".");
        scanner.moveTo(to + 1);
        return new Arguments(scanner.part(from, to), notes);
    }

    /**
     * Returns the columns of {@link Subqueries#range} for the input of this command. The result is
     * empty until the range is known, and if no row has a number or a time in the field.
     */
    public Map<String, Object> range(String field) {
        if (notes.isInBrackets()) throw invalid("span is required here", "Example: span=5m");
        List<Map<String, Object>> rows =
                notes.resultOf(notes.subqueries().range(field, -here().position()));
        return rows.isEmpty() ? Map.of() : rows.getFirst();
    }

    // Errors

    /** Returns the next word or character, for the position of an error. Consumes nothing. */
    public Word here() {
        MatchResult next = scanner.peek(ANY);
        int start = scanner.index();
        return new Word(
                next == null
                        ? scanner.token(Token.EOF, start, start)
                        : scanner.token(PipelineLexer.WORD, start, next.end()));
    }

    /** Returns an error at this position. */
    public QueryException invalid(String reason, String suggestion) {
        return here().invalid(reason, suggestion);
    }

    /** Returns the error for text that the command does not accept here. */
    public QueryException unexpected() {
        return unexpected(suggestion(scanner.previous(), here().token()));
    }

    public QueryException unexpected(String suggestion) {
        Token token = here().token();
        ForeignSyntax.rejectComment(token);
        return SyntaxErrors.unexpected(token, suggestion);
    }

    private String suggestion(String previous, Token offending) {
        if (example.isEmpty()) {
            return "Put special characters and keywords in double quotes."
                    + " Example: from app, web \"a=(b)\" level=error | head 5";
        }
        return CommandAdvice.forError(command, previous, offending) + "Example: " + example;
    }
}
