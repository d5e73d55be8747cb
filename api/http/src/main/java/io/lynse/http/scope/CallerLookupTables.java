package io.lynse.http.scope;

import io.lynse.model.request.Deadline;
import io.lynse.query.lookup.LookupTable;
import io.lynse.query.lookup.LookupTables;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Runs each operation as one caller, because a query reads its tables on another thread than that
 * of its request.
 */
public record CallerLookupTables(LookupTables tables, ScopedValue.Carrier caller)
        implements LookupTables {
    @Override
    public List<String> names(Deadline deadline) {
        return caller.call(() -> tables.names(deadline));
    }

    @Override
    public @Nullable LookupTable read(String name, LongConsumer reserve, Deadline deadline) {
        return caller.call(() -> tables.read(name, reserve, deadline));
    }

    @Override
    public void put(String name, LookupTable table, Deadline deadline) {
        caller.run(() -> tables.put(name, table, deadline));
    }

    @Override
    public void update(
            String name, Function<@Nullable LookupTable, LookupTable> change, Deadline deadline) {
        caller.run(() -> tables.update(name, change, deadline));
    }

    @Override
    public boolean delete(String name, Deadline deadline) {
        return caller.call(() -> tables.delete(name, deadline));
    }
}
