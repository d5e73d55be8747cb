package io.lynse.model;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.util.regex.Pattern;

/**
 * Validates database and collection names. Names become directory names, so only safe characters
 * are allowed.
 */
public final class Names {

    private static final int LENGTH_MAX = 128;
    private static final Pattern ALLOWED = Pattern.compile("[A-Za-z0-9._-]+");

    private Names() {}

    /**
     * Returns the trimmed database name.
     *
     * @throws LynseException InvalidArgument if the name is invalid
     */
    public static String database(String name) {
        return checked("database_name", "database name", name);
    }

    /**
     * Returns the trimmed collection name.
     *
     * @throws LynseException InvalidArgument if the name is invalid
     */
    public static String collection(String name) {
        return checked("collection_name", "collection name", name);
    }

    /**
     * Returns the trimmed name of an alias or of its collection.
     *
     * @throws LynseException InvalidArgument for {@code field} if the name is invalid
     */
    static String inAliasAction(String field, String name) {
        return checked(field, field, name);
    }

    private static String checked(String field, String label, String name) {
        String trimmed = name.strip();
        if (trimmed.isEmpty()) throw invalid(field, label + " cannot be empty");
        if (trimmed.length() > LENGTH_MAX) {
            throw invalid(field, label + " cannot exceed 128 characters");
        }
        if (trimmed.contains("..") || trimmed.equals(".")) {
            throw invalid(field, label + " cannot contain relative path components");
        }
        if (!ALLOWED.matcher(trimmed).matches()) {
            throw invalid(
                    field, label + " may only contain ASCII letters, digits, '.', '_' and '-'");
        }
        return trimmed;
    }

    private static LynseException invalid(String field, String reason) {
        return new LynseException(
                new LynseError.InvalidArgument(field, "Invalid argument: " + reason));
    }
}
