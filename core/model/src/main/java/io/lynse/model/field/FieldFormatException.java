package io.lynse.model.field;

/** Thrown for bytes that are not valid LDBF1, or for a value that LDBF1 cannot represent. */
public final class FieldFormatException extends RuntimeException {
    public FieldFormatException(String reason) {
        super(reason, null, false, false);
    }
}
