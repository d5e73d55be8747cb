package io.lynse.objectstore.store;

import java.util.Arrays;

/** The rules for keys. All stores accept the same keys, so objects can be copied between them. */
final class ObjectKeys {

    /** The name that a directory store reserves for incomplete uploads. */
    static final String STAGING = ".staging";

    private ObjectKeys() {}

    /** Returns whether a key is a relative path that stays below the root of the store. */
    static boolean isValid(String key) {
        return key.chars().noneMatch(c -> c == '\\' || Character.isISOControl(c))
                && Arrays.stream(key.split("/", -1)).allMatch(ObjectKeys::isValidSegment);
    }

    private static boolean isValidSegment(String segment) {
        return switch (segment) {
            case "", ".", "..", STAGING -> false;
            default -> true;
        };
    }

    static String checkKey(String key) {
        if (isValid(key)) return key;
        throw new IllegalArgumentException("invalid object key: '" + key + "'");
    }

    /** Checks the start of a key, which may be empty or end within a segment. */
    static String checkPrefix(String prefix) {
        if (isValid(prefix + "x")) return prefix;
        throw new IllegalArgumentException("invalid object key prefix: '" + prefix + "'");
    }

    static String checkDirectory(String prefix) {
        if (prefix.isEmpty() || prefix.endsWith("/")) return checkPrefix(prefix);
        throw new IllegalArgumentException("the prefix must end with a slash: '" + prefix + "'");
    }
}
