package io.lynse.events.model;

import java.util.List;

/**
 * The two fields that record which fields of an event were sent to Loki's push API as labels, and
 * which as structured metadata. Each holds sorted, comma-separated names, and is absent if there
 * are none. The label {@code index} is not listed. No name is in both lists.
 */
public final class PushedLabels {
    public static final String LABELS = "_labels";
    public static final String METADATA = "_metadata";
    public static final String SEPARATOR = ",";

    private PushedLabels() {}

    /** Returns whether the field is one of the two lists. */
    public static boolean isNameList(String field) {
        return field.equals(LABELS) || field.equals(METADATA);
    }

    /** Returns the names in the value of either field. */
    public static List<String> names(String list) {
        return list.isEmpty() ? List.of() : List.of(list.split(SEPARATOR, -1));
    }
}
