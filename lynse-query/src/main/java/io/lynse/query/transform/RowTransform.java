package io.lynse.query.transform;

import io.lynse.query.expression.Row;
import io.lynse.query.syntax.Stage;

import java.util.List;
import java.util.Set;

/** A compiled command that processes each row independently. Thread-safe. */
public final class RowTransform {
    private RowTransform() {}

    public static RowTransform of(Stage.RowWise stage) {
        throw new UnsupportedOperationException();
    }

    /** Changes the row in place. Returns false if the command drops the row. */
    public boolean apply(Row row) {
        throw new UnsupportedOperationException();
    }

    /** Returns the fields that the command reads, as written. */
    public Set<String> reads() {
        throw new UnsupportedOperationException();
    }

    /** Returns false only if the command never changes or removes the value of this field. */
    public boolean mayChange(String field) {
        throw new UnsupportedOperationException();
    }

    /**
     * Returns the columns of a table after this command. The keys of a parsed JSON or logfmt text
     * depend on the data, and are not included.
     */
    public List<String> columnsAfter(List<String> columns) {
        throw new UnsupportedOperationException();
    }
}
