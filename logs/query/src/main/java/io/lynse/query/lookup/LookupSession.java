package io.lynse.query.lookup;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.CommandMemory;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.syntax.Suggestions;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The lookup tables as one query sees them. It reads each table once, and changes tables only in
 * {@link #commit}, so a query that fails writes nothing. Not thread-safe.
 */
public final class LookupSession {

    /** Changes one table. */
    public interface Write {
        void apply(LookupTables tables, Deadline deadline);
    }

    private record IndexKey(String table, List<Integer> columns) {}

    private final @Nullable LookupTables tables;
    private final Deadline deadline;
    private final CommandMemory memory;
    private final Map<String, Optional<LookupTable>> loaded = new HashMap<>();
    private final Map<IndexKey, LookupIndex> indexes = new HashMap<>();
    private final SortedMap<Integer, Write> writes = new TreeMap<>();

    /**
     * @param tables null if the service stores no tables
     */
    public LookupSession(@Nullable LookupTables tables, QueryBudget budget) {
        this.tables = tables;
        deadline = budget.deadline();
        memory =
                new CommandMemory(
                        budget,
                        "lookup or inputlookup",
                        "Use fewer or smaller lookup tables in one query.");
    }

    /** Returns a table, or null if there is none. */
    public @Nullable LookupTable find(String name) {
        return loaded.computeIfAbsent(name, _ -> Optional.ofNullable(read(name))).orElse(null);
    }

    private @Nullable LookupTable read(String name) {
        try {
            return tables == null ? null : tables.read(name, memory::reserve, deadline);
        } catch (LynseException failed) {
            if (!(failed.error() instanceof LynseError.Unavailable)) throw failed;
            throw new QueryException(
                    QueryException.Code.SHARDS_UNAVAILABLE,
                    "The lookup table "
                            + Suggestions.quote(name)
                            + " cannot be read: "
                            + failed.getMessage(),
                    "Retry later.");
        }
    }

    /** Returns a table, or throws INVALID_QUERY. */
    public LookupTable require(String name) {
        LookupTable table = find(name);
        if (table == null) throw missing(name, "");
        return table;
    }

    /**
     * Returns the error for a table that does not exist.
     *
     * @param more the continuation of its sentence
     */
    public QueryException missing(String name, String more) {
        List<String> names = tables == null ? List.of() : tables.names(deadline);
        return new QueryException(
                QueryException.Code.INVALID_QUERY,
                "There is no lookup table named " + Suggestions.quote(name) + more + ".",
                Suggestions.nearest(name, names)
                        .map(Suggestions::didYouMean)
                        .orElse("Create it with lynse lookup upload, or with outputlookup."));
    }

    /** Returns the number of a column of a table, or throws INVALID_QUERY. */
    public int column(String table, String name) {
        List<String> columns = require(table).columns();
        int column = columns.indexOf(name);
        if (column >= 0) return column;
        throw new QueryException(
                QueryException.Code.INVALID_QUERY,
                "The lookup table "
                        + Suggestions.quote(table)
                        + " has no column "
                        + Suggestions.quote(name)
                        + ".",
                Suggestions.nearest(name, columns)
                        .map(Suggestions::didYouMean)
                        .orElseGet(() -> Suggestions.list(Set.copyOf(columns))));
    }

    public LookupIndex index(String table, List<Integer> keyColumns) {
        return indexes.computeIfAbsent(
                new IndexKey(table, keyColumns),
                _ -> new LookupIndex(require(table), keyColumns, memory));
    }

    /**
     * Records the write of a command. The search for an automatic span runs the earlier commands
     * too, so a later write of the same command replaces the first.
     *
     * @param position the position of the command in the query
     */
    public void schedule(int position, Write write) {
        writes.put(position, write);
    }

    /** Applies the recorded writes, in the order of their commands. */
    public void commit() {
        for (Write write : writes.values()) write.apply(Objects.requireNonNull(tables), deadline);
    }
}
