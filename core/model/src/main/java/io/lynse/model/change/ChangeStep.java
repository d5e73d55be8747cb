package io.lynse.model.change;

import java.util.List;

/**
 * One step of a {@link RowChange.Sequence}, without its id and its vectors.
 *
 * @param fields applied in order. A step that writes a complete row applies them to empty fields.
 * @param position the index of the step in the request, which orders new rows
 */
public record ChangeStep(Kind kind, List<FieldChange> fields, int position) {

    /** What a step does. A deleted row counts as absent. */
    public enum Kind {
        /** Writes a complete row. */
        UPSERT,
        /** Writes a complete row if the row is absent. */
        INSERT,
        /** Writes a complete row if the row is present. */
        REPLACE,
        /** Changes parts of the row if it is present. */
        PATCH,
        /** Sets the tombstone of the row if it is present. */
        DELETE;

        /** Returns the kind that writes a complete row under a condition. */
        public static Kind of(Presence presence) {
            return switch (presence) {
                case ANY -> UPSERT;
                case ABSENT -> INSERT;
                case PRESENT -> REPLACE;
            };
        }

        public boolean mayInsert() {
            return this == UPSERT || this == INSERT;
        }

        public boolean writesCompleteRow() {
            return mayInsert() || this == REPLACE;
        }

        boolean appliesTo(boolean present) {
            return this == UPSERT || present != (this == INSERT);
        }
    }

    public ChangeStep {
        fields = List.copyOf(fields);
        if (position < 0) throw new IllegalArgumentException("negative position: " + position);
    }
}
