package io.lynse.model.change;

/** The state that a row must have for a write to apply. A deleted row counts as absent. */
public enum Presence {
    /** Inserts or replaces the row. */
    ANY,
    /** Inserts the row only if it is absent. */
    ABSENT,
    /** Replaces the row only if it is present. */
    PRESENT
}
