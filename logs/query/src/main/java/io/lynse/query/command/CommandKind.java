package io.lynse.query.command;

import io.lynse.query.api.QueryOutcome;
import io.lynse.query.stage.RowStage;

import java.util.Set;

/** What a command does with rows. A client needs this to extend a query, as the console does. */
public enum CommandKind {
    /** Each row is still one event, with its time. */
    EVENT,
    /** Rows keep their order, but may no longer be single events with their times. */
    ROW,
    /** The result is a table of groups. */
    AGGREGATE,
    /** The command can start a query with rows of its own. */
    SOURCE,
    /** The command changes stored data. */
    WRITE,
    OTHER;

    // The stages of these commands do not show their kind.
    private static final Set<String> WRITES = Set.of("delete", "outputlookup");
    private static final Set<String> ROWS =
            Set.of(
                    "bin",
                    "bucket",
                    "dedup",
                    "enrich",
                    "eventstats",
                    "fields",
                    "keep",
                    "lookup",
                    "mvexpand",
                    "omit",
                    "rename",
                    "running",
                    "select",
                    "streamstats",
                    "table");

    /** Derives the kind from the stages of the command's example. */
    public static CommandKind of(Commands.Command command) {
        if (WRITES.contains(command.name())) return WRITE;
        if (ROWS.contains(command.name())) return ROW;
        Pipeline example = QueryParser.parse("| " + command.example()).main();
        if (!example.readsStreams()) return SOURCE;
        if (example.type() != QueryOutcome.Type.EVENTS) return AGGREGATE;
        return example.stages().stream().allMatch(RowStage.class::isInstance) ? EVENT : OTHER;
    }

    /** Returns whether a valid query, or one of its subqueries, changes stored data. */
    public static boolean writes(String query) {
        return QueryParser.parse(query).pipelines().values().stream()
                .flatMap(pipeline -> pipeline.commands().stream())
                .anyMatch(WRITES::contains);
    }
}
