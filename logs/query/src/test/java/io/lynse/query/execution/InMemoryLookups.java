package io.lynse.query.execution;

import io.lynse.model.request.Deadline;
import io.lynse.query.lookup.LookupTable;
import io.lynse.query.lookup.LookupTables;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** Lookup tables in a map. Not thread-safe. */
final class InMemoryLookups implements LookupTables {

    private final SortedMap<String, LookupTable> tables = new TreeMap<>();

    /** Adds a table. The first row has the names of the columns. */
    InMemoryLookups with(String name, List<List<@Nullable Object>> rows) {
        var table = new LookupTable.Builder(rows.getFirst().stream().map(String::valueOf).toList());
        rows.stream().skip(1).forEach(table::add);
        tables.put(name, table.build(Instant.EPOCH));
        return this;
    }

    @Override
    public List<String> names(Deadline deadline) {
        return List.copyOf(tables.keySet());
    }

    @Override
    public @Nullable LookupTable read(String name, LongConsumer reserve, Deadline deadline) {
        LookupTable table = tables.get(name);
        if (table != null) reserve.accept(table.bytes().length);
        return table;
    }

    @Override
    public void put(String name, LookupTable table, Deadline deadline) {
        tables.put(name, table);
    }

    @Override
    public void update(
            String name, Function<@Nullable LookupTable, LookupTable> change, Deadline deadline) {
        tables.put(name, change.apply(tables.get(name)));
    }

    @Override
    public boolean delete(String name, Deadline deadline) {
        return tables.remove(name) != null;
    }
}
