package io.lynse.cli.rowfile;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;

/**
 * Selects the CSV columns or JSON keys that have a special role. Letter case and surrounding spaces
 * are ignored.
 *
 * @param id the user's name for the id, or null for the default
 * @param vector the user's name for the vector, or null for the defaults
 * @param ignored names that are not imported
 */
public record ColumnNames(@Nullable String id, @Nullable String vector, List<String> ignored) {

    public static final ColumnNames DEFAULT = new ColumnNames(null, null, List.of());

    public ColumnNames {
        ignored = List.copyOf(ignored);
    }

    public boolean isId(String name) {
        return matches(id == null ? "id" : id, name);
    }

    /** Returns the possible names of the vector, in order of preference. */
    public List<String> vectorNames() {
        return vector == null
                ? List.of("vector", "embedding", "vectors", "embeddings")
                : List.of(vector);
    }

    public boolean isVector(String name) {
        return vectorNames().stream().anyMatch(wanted -> matches(wanted, name));
    }

    public boolean isIgnored(String name) {
        return ignored.stream().anyMatch(wanted -> matches(wanted, name));
    }

    public static boolean matches(String wanted, String name) {
        return wanted.strip()
                .toLowerCase(Locale.ROOT)
                .equals(name.strip().toLowerCase(Locale.ROOT));
    }
}
