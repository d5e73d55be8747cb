package io.lynse.query.command;

import io.lynse.query.api.QueryException;
import io.lynse.query.stage.RowOperator;
import io.lynse.query.stage.Stage;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Arguments;

import java.util.Collection;
import java.util.List;

/**
 * The command {@code delete}. It only marks a query as a deletion. An ordinary run refuses it, so
 * only a caller that has checked the permission can delete events.
 */
public record Delete() implements Stage {
    static List<Stage> parse(Arguments arguments) {
        if (!arguments.atEnd())
            throw arguments.unexpected("delete takes no arguments. Write the filters before it.");
        return List.of(new Delete());
    }

    /** Returns whether a pipeline of the query has the command. */
    public static boolean isIn(ParsedQuery query) {
        return query.pipelines().values().stream()
                .anyMatch(each -> each.stages().contains(new Delete()));
    }

    /** Throws UNSUPPORTED_COMMAND if the query has the command. */
    public static void requireAbsent(ParsedQuery query) {
        if (isIn(query)) throw misplaced();
    }

    /** Throws unless the query consists of streams, filters and a final {@code delete}. */
    public static void requireDeletion(ParsedQuery query) {
        Pipeline main = query.main();
        List<Stage> stages = main.stages();
        long count =
                query.pipelines().values().stream()
                        .flatMap(each -> each.stages().stream())
                        .filter(Delete.class::isInstance)
                        .count();
        if (count != 1 || stages.isEmpty() || !(stages.getLast() instanceof Delete))
            throw misplaced();
        for (int i = 0; i < stages.size() - 1; i++) {
            if (stages.get(i) instanceof Filter) continue;
            throw new QueryException(
                    QueryException.Code.INVALID_QUERY,
                    "The command '" + main.commands().get(i) + "' cannot precede delete.",
                    "Select the events with search and where only.");
        }
        if (stages.size() == 1 && main.sources().isEmpty() && main.timeBounds().isEmpty()) {
            throw new QueryException(
                    QueryException.Code.INVALID_QUERY,
                    "delete needs a stream name, a filter or a time range.",
                    "To delete all events of the default stream, write index=main | delete.");
        }
    }

    /**
     * Throws if a comment precedes the last command. Pasted text that is read as a comment would
     * widen the deletion.
     *
     * @param code the text without its comments
     */
    static void requireNoComment(String text, String code) {
        if (text.regionMatches(0, code, 0, code.lastIndexOf('|'))) return;
        throw new QueryException(
                QueryException.Code.INVALID_QUERY,
                "A comment cannot precede delete.",
                "Remove the comment. If it is text to search for, put it in double quotes.");
    }

    private static QueryException misplaced() {
        return new QueryException(
                QueryException.Code.UNSUPPORTED_COMMAND,
                "The command 'delete' runs only at the end of a query that is sent with POST"
                        + " /api/v1/query.",
                "Send the query to that route, or run lynse delete-events.");
    }

    @Override
    public Collection<String> reads() {
        return List.of();
    }

    @Override
    public RowOperator operator(StageContext context, RowOperator next) {
        throw misplaced();
    }
}
