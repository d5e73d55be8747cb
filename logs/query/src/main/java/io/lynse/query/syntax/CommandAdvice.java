package io.lynse.query.syntax;

import org.antlr.v4.runtime.Token;

import java.util.List;
import java.util.regex.Pattern;

/** Names the unsupported syntax behind an error in the arguments of a command. */
final class CommandAdvice {
    private static final String EXPRESSIONS = "where|eval|stats|timechart";

    /**
     * @param near matches the token before the error, a line break, and the text from the error
     */
    private record Advice(Pattern commands, Pattern near, String text) {
        Advice(String commands, String before, String at, String text) {
            this(
                    Pattern.compile(commands),
                    Pattern.compile("(?i)(?:" + before + ")\n(?:" + at + ")"),
                    text);
        }
    }

    private static final List<Advice> TABLE =
            List.of(
                    new Advice(
                            "where|eval",
                            ".*",
                            "&|!(?!~)",
                            "The logical operators are and, or and not. "),
                    new Advice(
                            EXPRESSIONS,
                            ".*",
                            "!?~|(?:regexp|rlike)\\b",
                            "For a regular expression, write match(FIELD, \"REGEX\"). "),
                    new Advice(EXPRESSIONS, "<", ">", "Write != for 'not equal'. "),
                    new Advice(
                            ".*",
                            ".*",
                            "(?:order|group)\\s+by\\b|(?:limit|having)\\s",
                            "SQL clauses are not supported. Use | stats, | sort, | where and |"
                                    + " head. "),
                    new Advice(
                            "(?!where|eval|search).*",
                            ".*",
                            "\\*",
                            "Wildcards in field names are not supported here. List each field. "),
                    new Advice(
                            "(?!where|eval|search).*",
                            "\\w+",
                            "=",
                            "This option is not supported. "),
                    new Advice(
                            "(?!where|eval|search).*",
                            ".*",
                            "\\w+=",
                            "This option is not supported here. "),
                    new Advice(
                            ".*",
                            "order|group",
                            "by\\b",
                            "SQL clauses are not supported. Use | sort and | stats. "),
                    new Advice(
                            "stats|timechart|top|rare",
                            ".*",
                            "by\\b",
                            "Write 'by' once, and separate the fields with commas. "));

    private CommandAdvice() {}

    /** Returns sentences that end with a space, or an empty string. */
    static String forError(String command, String previous, Token offending) {
        String rest = offending.getType() == Token.EOF ? "" : Tokens.textFrom(offending);
        String near = previous + "\n" + rest;
        return TABLE.stream()
                .filter(advice -> advice.commands.matcher(command).matches())
                .filter(advice -> advice.near.matcher(near).lookingAt())
                .map(Advice::text)
                .findFirst()
                .orElse("");
    }
}
