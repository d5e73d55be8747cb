package io.lynse.query.syntax;

import org.antlr.v4.runtime.Token;
import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the syntax of other query languages in a search, where the grammar would accept nearly all
 * of it as words. Text that log lines rarely have is rejected. Text that they often have stays a
 * word, and gets a hint. Quoted text is never examined, so quoting always gives the literal search.
 */
final class ForeignSyntax {
    /** The role of an unquoted word. */
    private enum Role {
        /** The word that starts the query, or follows its sources. It also has the role TERM. */
        FIRST,
        TERM,
        FIELD,
        VALUE,
        /** The value after an ordering comparison. It also has the role VALUE. */
        BOUND,
        /** The value after LIKE. */
        PATTERN
    }

    /**
     * @param pattern matches the text from the start of the word
     * @param name the syntax, as a plural noun
     */
    private record Rule(
            boolean rejects, Set<Role> roles, Pattern pattern, String name, String advice) {}

    private static final String END = "(?=[\\s|()\"]|$)";
    private static final String NAME = "[\\p{L}_@][\\w.@-]*+";
    private static final String PIPE = "Put | before the command.";
    private static final String REGEX = "Write | where match(FIELD, \"REGEX\").";
    private static final String SQL =
            "Write from app status>=500 | stats count by host | sort -count | head 10.";
    private static final String NULLS = "Write FIELD=* or NOT FIELD=*.";
    private static final String RANGE = "Write FIELD>=1 FIELD<=5.";
    private static final String LOGIC = "Write AND, OR or NOT.";
    private static final String COMMENT = "Remove the comment, or put it between ``` and ```.";
    private static final String QUOTES = "Use double quotes.";
    private static final String FUNCTIONS =
            "(?i:is(?:not)?null|match|like|contains|startswith|endswith|cidrmatch|searchmatch|lower|upper|tonumber|tostring|relative_time|strptime)\\(";

    private static final Pattern NEGATION = Pattern.compile("(?is)!=|not(?:\\s.*)?");
    private static final Pattern COMMENT_START = Pattern.compile("--(?:\\s|$)|//|/\\*|```|#\\s");
    private static final Pattern OPERAND_END =
            Pattern.compile("(?is)(?!(?:where|and|or|not|like)$).*[\\w\"')]");

    private static final Set<Role> FIRST = EnumSet.of(Role.FIRST);
    private static final Set<Role> TERM = EnumSet.of(Role.TERM);
    private static final Set<Role> FIELD = EnumSet.of(Role.FIELD);
    private static final Set<Role> VALUE = EnumSet.of(Role.VALUE);
    private static final Set<Role> BOUND = EnumSet.of(Role.BOUND);
    private static final Set<Role> PATTERN = EnumSet.of(Role.PATTERN);
    private static final Set<Role> ANY = EnumSet.allOf(Role.class);

    /** The first matching rule applies. */
    private static final List<Rule> RULES =
            List.of(
                    reject(
                            ANY,
                            "[^\\s\\[\"=<>]*" + KeywordLexer.SUBSEARCH_START,
                            "subsearches in a value or a word",
                            "Write FIELD IN [search ...], or put a space before the bracket."),
                    reject(
                            FIELD,
                            "\\{",
                            "label selectors",
                            "Write app=\"x\" level=error, without braces."),
                    reject(
                            FIELD,
                            "[^\\s=<>]*(?:(?<!\\[)\\*|\\*(?!]))",
                            "wildcards in field names",
                            "Name each field, or search for the value as a word."),
                    reject(
                            FIELD,
                            "[!+-]",
                            "the prefixes !, - and +",
                            "Write NOT FIELD=VALUE, or FIELD=VALUE."),
                    reject(FIELD, "'", "single-quoted field names in a search", QUOTES),
                    reject(PATTERN, "'", "single-quoted strings", QUOTES),
                    reject(FIELD, "\\[", "square brackets around a test", "Use parentheses."),
                    reject(
                            FIELD,
                            "\\$\\w+\\s*=",
                            "definitions inside a pipeline",
                            "Start the query with $name = ...; and use from $name or [$name]."),
                    reject(
                            FIELD,
                            "_index_(?:earliest|latest)\\b",
                            "ranges of the arrival time",
                            "Use earliest and latest."),
                    reject(FIELD, "[^\\s=<>]+\\s*<>", "comparisons with <>", "Write FIELD!=VALUE."),
                    reject(
                            FIELD,
                            "[^\\s=<>]+\\s*=~[\\s\"]",
                            "regular expressions in a search",
                            REGEX),
                    reject(
                            TERM,
                            "(?:"
                                    + NAME
                                    + ")?!~\\s*[^\\s|]|(?:"
                                    + NAME
                                    + ")?~\\s*\"|(?:REGEXP|RLIKE|MATCHES)\\s+[\"']",
                            "regular expressions in a search",
                            REGEX),
                    reject(
                            TERM,
                            "(?:CONTAINS|ILIKE|STARTSWITH|ENDSWITH)\\s+[\"']",
                            "these operators",
                            "Use wildcards, as in FIELD=\"*text*\"."),
                    reject(
                            TERM,
                            "(?:&&|XOR)" + END + "|!\\s*\\(",
                            "the operators &&, ! and XOR",
                            LOGIC),
                    reject(
                            TERM,
                            "(?:--|//)(?:\\s|$)|```|/\\*.*\\*/",
                            "comments in this form",
                            COMMENT),
                    reject(
                            TERM,
                            "`\\w+(?:\\(|`" + END + ")",
                            "macros",
                            "Write the text of the macro."),
                    reject(
                            TERM,
                            "IS\\s+(?:NOT\\s+)?NULL" + END,
                            "IS NULL tests in a search",
                            NULLS),
                    reject(TERM, "BETWEEN\\s+\\S+\\s+(?i:and)\\s", "BETWEEN tests", RANGE),
                    reject(
                            TERM,
                            "IN\\s*\\[(?!\\s*(?i:search)\\s)",
                            "lists in square brackets",
                            "Write FIELD IN (1, 2)."),
                    reject(
                            EnumSet.of(Role.TERM, Role.VALUE),
                            FUNCTIONS,
                            "functions in a search",
                            "Call the function in a where command."),
                    reject(
                            FIRST,
                            "(?s)SELECT\\s.*\\s(?i:from)\\s|(?i:select\\s+(?:\\*\\s|count\\().*from\\s)",
                            "SQL statements",
                            SQL),
                    reject(
                            TERM,
                            "(?:ORDER|GROUP|SORT)\\s+BY\\s|LIMIT\\s+\\d+\\s*(?:\\||$)",
                            "SQL clauses",
                            SQL),
                    reject(
                            TERM,
                            "WHERE\\s+" + NAME + "\\s*(?:!?=|[<>])",
                            "WHERE clauses after search terms",
                            PIPE),
                    reject(
                            TERM,
                            "(?i)stats\\s+(?:count\\s*(?:$|[|,(]|\\s(?:by|as)\\s)|\\w+\\()|timechart\\s+(?:span|count)|eval\\s+\\w+\\s*=|rex\\s+(?:\"|field=)",
                            "commands without a pipe",
                            PIPE),
                    reject(
                            FIRST,
                            "INDEX\\s+[\\w*\"]",
                            "words and strings after INDEX",
                            "Write from NAME, or index=NAME."),
                    reject(
                            TERM,
                            "\\[(?:-\\d+[a-z]+|@[a-z]+)[\\w@.+-]*]",
                            "time ranges apart from the source",
                            "Write from app[-1h], or earliest=-1h."),
                    hint(TERM, NAME + ":(?![/:\\\\])", "a field test", "Write FIELD=VALUE."),
                    hint(TERM, "[!-][\\p{L}\"(]", "a negation", "Write NOT WORD."),
                    hint(TERM, "\\+[\\p{L}\"(]|&" + END + "|[^\\s\"]*&&", "an operator", LOGIC),
                    hint(TERM, "--|#\\s", "a comment", COMMENT),
                    hint(EnumSet.of(Role.TERM, Role.VALUE), "['‘“„]", "a string", QUOTES),
                    hint(TERM, "(?i)is\\s+(?:not\\s+)?null" + END, "a null test", NULLS),
                    hint(TERM, "(?i)between\\s+\\S+\\s+and\\s", "a range", RANGE),
                    hint(
                            TERM,
                            "(?i)(?:like|contains|matches)\\s+[\"']",
                            "an operator",
                            "Write FIELD=\"*text*\"."),
                    hint(
                            TERM,
                            "(?i)(?:order|group)\\s+by\\s|limit\\s+\\d|select\\s.*\\sfrom\\s",
                            "SQL",
                            SQL),
                    hint(
                            TERM,
                            "(?i)(?:head|tail|top|rare)\\s+\\d|sort\\s+[+-]|where\\s+"
                                    + NAME
                                    + "\\s*(?:!?=|[<>])",
                            "a command",
                            PIPE),
                    hint(
                            FIRST,
                            "(?i)(?:search|where|stats|top|rare|sort|dedup|table|fields|rename|fillnull|bin|parse)\\s+[^\\s|]",
                            "a command",
                            PIPE),
                    hint(
                            FIRST,
                            "(?i)index\\s+[^\\s|]",
                            "a source",
                            "Write from NAME, or index=NAME."),
                    hint(
                            TERM,
                            "(?i)last\\s+\\d+\\s*[smhdw]",
                            "a time range",
                            "Write earliest=-1h."),
                    hint(
                            TERM,
                            "/[^\\s/]*[\\\\*+\\[^$][^\\s/]*/" + END,
                            "a regular expression",
                            REGEX),
                    hint(
                            VALUE,
                            "~|/[^\\s/]*[\\\\*+\\[^$][^\\s/]*/" + END,
                            "a regular expression",
                            REGEX),
                    hint(VALUE, "(?i)null" + END, "a null test", NULLS),
                    hint(VALUE, "\\d+\\.\\.\\d|\\[\\S+\\s+TO\\s", "a range", RANGE),
                    hint(
                            BOUND,
                            "[\\d.]+(?:\\p{L}{1,3}|[*%])" + END,
                            "a number",
                            "Remove the unit or the wildcard."),
                    hint(
                            VALUE,
                            "[^\\s|()\"]*(?:&&|[,;]" + END + ")",
                            "several terms",
                            "Separate terms with spaces."),
                    hint(VALUE, "[\\w.-]+,\\w", "a list", "Write FIELD IN (1, 2)."),
                    hint(VALUE, "[^\\s|()\"]*[%?]" + END, "a pattern", "The only wildcard is *."));

    private ForeignSyntax() {}

    private static Rule reject(Set<Role> roles, String regex, String name, String advice) {
        return new Rule(true, roles, Pattern.compile(regex), name, advice);
    }

    private static Rule hint(Set<Role> roles, String regex, String name, String advice) {
        return new Rule(false, roles, Pattern.compile(regex), name, advice);
    }

    /**
     * Throws INVALID_QUERY for rejected syntax, and adds the hints to the notes.
     *
     * @param tokens a search, and the token that ends it
     */
    static void check(List<Token> tokens, boolean isOrigin, QueryNotes notes) {
        int start = afterSources(tokens);
        boolean hasKeyword = tokens.get(start).getType() == PipelineLexer.SEARCH;
        checkSearch(
                tokens,
                hasKeyword ? start + 1 : start,
                tokens.size() - 1,
                isOrigin && !hasKeyword,
                notes);
    }

    private static int afterSources(List<Token> tokens) {
        int type = tokens.getFirst().getType();
        if (type != PipelineLexer.FROM && type != PipelineLexer.INDEX) return 0;
        int at = type == PipelineLexer.FROM ? 1 : 2;
        while (at + 2 < tokens.size() && tokens.get(at + 1).getType() == PipelineLexer.COMMA)
            at += 2;
        if (at >= tokens.size() - 1) return tokens.size() - 1;
        return tokens.get(at).getType() == PipelineLexer.PIPE ? at : at + 1;
    }

    /** An expression would read {@code x > 5 -- note} as a subtraction of a negated field. */
    static void rejectComment(Token previous, Token token) {
        if (token.getType() == Token.EOF || token.getStartIndex() <= previous.getStopIndex() + 1)
            return;
        rejectComment(token);
        if (Tokens.textFrom(token).startsWith("--")
                && OPERAND_END.matcher(previous.getText()).matches())
            throw SyntaxErrors.invalid(token, "comments in this form are not supported", COMMENT);
    }

    static void rejectComment(Token token) {
        if (COMMENT_START.matcher(Tokens.textFrom(token)).lookingAt())
            throw SyntaxErrors.invalid(token, "comments in this form are not supported", COMMENT);
    }

    private static void checkSearch(
            List<Token> tokens, int start, int end, boolean isLeading, QueryNotes notes) {
        // Under NOT, OR or !=, a term that matches nothing does not empty the result.
        boolean hasAlternatives =
                tokens.subList(start, end).stream()
                        .anyMatch(each ->
                                each.getType() == PipelineLexer.OR
                                        || NEGATION.matcher(each.getText()).matches());
        boolean inList = false;
        for (int i = start; i < end; i++) {
            Token token = tokens.get(i);
            if (token.getType() == PipelineLexer.IN_OPEN) inList = true;
            if (token.getType() == PipelineLexer.CLOSE) inList = false;
            if (token.getType() != PipelineLexer.WORD
                    || token instanceof KeywordLexer.CaseSensitiveValue) continue;
            Set<Role> roles = inList ? VALUE : roles(tokens, i, isLeading && i == start);
            Rule rule = firstMatch(token, roles, inList);
            if (rule == null) continue;
            if (rule.rejects) {
                throw SyntaxErrors.invalid(
                        token,
                        rule.name + " are not supported",
                        rule.advice + " To search for this text itself, put it in double quotes.");
            }
            notes.doubt(
                    token,
                    hasAlternatives || rule.roles.equals(BOUND),
                    "was read as text, not as " + rule.name,
                    rule.advice);
        }
    }

    private static Set<Role> roles(List<Token> tokens, int at, boolean isFirst) {
        Token previous = tokens.get(Math.max(0, at - 1));
        return switch (previous.getType()) {
            case PipelineLexer.COMPARISON -> {
                if (previous.getText().matches("[<>]=?")) yield EnumSet.of(Role.VALUE, Role.BOUND);
                yield previous.getText().endsWith("=") ? VALUE : PATTERN;
            }
            case PipelineLexer.TERM_OPEN -> Set.of();
            default -> {
                if (isFieldName(tokens, at)) yield FIELD;
                yield isFirst ? EnumSet.of(Role.FIRST, Role.TERM) : TERM;
            }
        };
    }

    private static boolean isFieldName(List<Token> tokens, int at) {
        int next = tokens.get(at + 1).getType();
        return next == PipelineLexer.COMPARISON || next == PipelineLexer.IN_OPEN;
    }

    private static @Nullable Rule firstMatch(Token token, Set<Role> roles, boolean inList) {
        String text = Tokens.textFrom(token);
        // Commas separate the elements of a list, so they are no sign of a mistake there.
        if (inList) text = text.replace(',', ' ');
        for (Rule rule : RULES) {
            if (!Collections.disjoint(rule.roles, roles) && rule.pattern.matcher(text).lookingAt())
                return rule;
        }
        return null;
    }
}
