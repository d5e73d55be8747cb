package io.lynse.http.scope;

import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.routetable.Access;
import io.lynse.model.request.Deadline;
import io.lynse.query.lookup.LookupTable;
import io.lynse.query.lookup.LookupTables;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The lookup tables of the current caller. Other tables appear not to exist, and cannot be written.
 * Changes are audited.
 */
public record ScopedLookupTables(LookupTables all, boolean auditing) implements LookupTables {
    private static final Logger log = LoggerFactory.getLogger(ScopedLookupTables.class);

    @Override
    public List<String> names(Deadline deadline) {
        return all.names(deadline).stream().filter(ScopedLookupTables::isVisible).toList();
    }

    @Override
    public @Nullable LookupTable read(String name, LongConsumer reserve, Deadline deadline) {
        return isVisible(name) ? all.read(name, reserve, deadline) : null;
    }

    @Override
    public void put(String name, LookupTable table, Deadline deadline) {
        change(
                "put_lookup",
                name,
                () -> {
                    all.put(name, table, deadline);
                    return true;
                });
    }

    @Override
    public void update(
            String name, Function<@Nullable LookupTable, LookupTable> change, Deadline deadline) {
        change(
                "update_lookup",
                name,
                () -> {
                    all.update(name, change, deadline);
                    return true;
                });
    }

    @Override
    public boolean delete(String name, Deadline deadline) {
        return change("delete_lookup", name, () -> all.delete(name, deadline));
    }

    private static boolean isVisible(String name) {
        return Caller.scope().allows(KeyScope.Kind.LOOKUP, name);
    }

    private boolean change(String action, String name, BooleanSupplier write) {
        Caller.scope(Access.WRITE).require(KeyScope.Kind.LOOKUP, name);
        boolean done = false;
        try {
            done = write.getAsBoolean();
            return done;
        } finally {
            if (auditing) {
                Caller.attribute(log.atInfo().addKeyValue("action", action))
                        .addKeyValue("lookup", name)
                        .addKeyValue("outcome", done ? "done" : "failed")
                        .log("audit");
            }
        }
    }
}
