package io.lynse.events.query;

/**
 * Builds the text of a log query, as a prepared statement builds SQL. The syntax is a constant in
 * the code, and each {@code ?} in it stands for a {@link QueryArgument}. Immutable.
 *
 * {@snippet :
 * QueryBuilder.from(stream).pipe("top ? ?", number(limit), field(name)).text()
 * }
 */
public final class QueryBuilder {
    private final String text;

    private QueryBuilder(String text) {
        this.text = text;
    }

    /** Starts a query that reads one stream. An asterisk in the name matches any text. */
    public static QueryBuilder from(String stream) {
        return new QueryBuilder(fill("from ?", QueryArgument.string(stream)));
    }

    /** Starts a query, or the commands for {@link #pipe(QueryBuilder)}, with a command. */
    public static QueryBuilder command(String syntax, QueryArgument... arguments) {
        return new QueryBuilder("| " + fill(syntax, arguments));
    }

    /** Adds a command. */
    public QueryBuilder pipe(String syntax, QueryArgument... arguments) {
        return pipe(command(syntax, arguments));
    }

    /**
     * Adds commands.
     *
     * @throws IllegalArgumentException if they do not start with {@link #command}
     */
    public QueryBuilder pipe(QueryBuilder commands) {
        if (!commands.text.startsWith("|"))
            throw new IllegalArgumentException("only commands can follow a pipe: " + commands.text);
        return new QueryBuilder(text + " " + commands.text);
    }

    /** Extends the last command, for example with an optional {@code by} clause. */
    public QueryBuilder clause(String syntax, QueryArgument... arguments) {
        return new QueryBuilder(text + " " + fill(syntax, arguments));
    }

    public String text() {
        return text;
    }

    private static String fill(String syntax, QueryArgument... arguments) {
        String[] parts = syntax.split("\\?", -1);
        if (parts.length != arguments.length + 1) {
            throw new IllegalArgumentException(
                    "%d arguments do not match the placeholders of: %s"
                            .formatted(arguments.length, syntax));
        }
        var filled = new StringBuilder(parts[0]);
        for (int i = 0; i < arguments.length; i++)
            filled.append(arguments[i].text()).append(parts[i + 1]);
        return filled.toString();
    }
}
