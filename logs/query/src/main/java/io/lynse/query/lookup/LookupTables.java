package io.lynse.query.lookup;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** The stored lookup tables. Failures are thrown as {@code LynseException}. */
public interface LookupTables {

    /**
     * Returns the name under which a table is stored. The suffix {@code .csv} is not part of it.
     *
     * @throws LynseException InvalidArgument if the name is invalid
     */
    static String checkedName(String given) {
        String name = given.replaceFirst("(?i)(\\.csv)+$", "");
        if (name.matches("[A-Za-z0-9_][A-Za-z0-9._-]{0,127}")) return name;
        throw new LynseException(
                LynseError.invalid(
                        "name",
                        "the name of a lookup table must have 1 to 128 ASCII letters, digits, '_',"
                                + " '.' or '-', and must not start with '.' or '-'"));
    }

    /** Returns the names of all tables, sorted. */
    List<String> names(Deadline deadline);

    /**
     * Returns a table, or null if there is none.
     *
     * @param reserve receives the size of the table before it is loaded
     */
    @Nullable LookupTable read(String name, LongConsumer reserve, Deadline deadline);

    /** Creates or replaces a table. */
    void put(String name, LookupTable table, Deadline deadline);

    /**
     * Replaces a table, as if no other change ran at the same time.
     *
     * @param change receives the stored table or null, and can run more than once
     */
    void update(
            String name, Function<@Nullable LookupTable, LookupTable> change, Deadline deadline);

    /** Deletes a table, and returns whether it existed. */
    boolean delete(String name, Deadline deadline);
}
